/** A container's files: mounted files, files in the pod's volumes, and files that the container has written. */

import { joinPath, mountAt, pathsInContainer, volumePathOf } from '../../../../kernel/files/mounts.ts';
import { addName } from '../../../../kernel/files/page-cache.ts';
import { accountFiles } from '../../../../kernel/files/users.ts';
import { ownField } from '../../../../protocol/copy-object.ts';
import { attributesKey } from '../../../../protocol/files/changes.ts';
import type { FileContent } from '../../../../protocol/files/file-content.ts';
import { memoizeByObject } from '../../../../protocol/memoize.ts';
import type { ContainerInput } from '../../../../protocol/messages/container.ts';
import type { ContainerConfig } from '../../../../protocol/messages/cri.ts';
import { writeHostsFile } from '../../../network/resolver/hosts-file.ts';
import { writeResolvConf } from '../../../network/resolver/resolv-conf.ts';
import { dnsSettingsOf } from './name-lookups.ts';
import type { AppContainerState } from './state.ts';

/** The parts of a container's state that have files. */
type ContainerFiles = Pick<AppContainerState, 'input' | 'written' | 'volumes' | 'fileChanges'>;

/** Returns a file's content: first of those that the container wrote, then of mounted files, volumes and the image. */
export function readContainerFile(
  { input, written, volumes, fileChanges }: ContainerFiles,
  path: string,
): FileContent | undefined {
  const { config } = input;
  const key = written === undefined ? path : firstPathOf(config, path);
  if (written?.has(key)) return written.get(key);
  const change = fileChanges?.findLast((one) => one.path === path);
  const mounted = change === undefined ? config.files?.[path] : change.content;
  if (mounted !== undefined) return mounted;
  const volumePath = volumePathOf(config, path);
  if (volumePath !== undefined) return ownField(ownField(volumes, volumePath.volume), volumePath.path);
  const system = /^\/etc\/(host|resolv)/.test(path) ? systemFiles(input)[path] : undefined;
  const ofImage = (config.workload?.files ?? input.workload.files)?.[path] ?? accountFiles[path];
  return system ?? (ofImage === undefined || isHidden(config, path) ? undefined : ofImage);
}

/** Returns the files of the image, unless a mount hides them at a path. */
export function imageFilesOf({ config, workload }: ContainerInput, path: string) {
  return isHidden(config, path) ? undefined : (config.workload?.files ?? workload.files);
}

function isHidden(config: ContainerConfig, path: string): boolean {
  const { kind, volume } = mountAt(config, path);
  return (kind ?? volume) !== undefined;
}

const mountsVolumeTwice = memoizeByObject(
  ({ volumes = {} }: ContainerConfig) => new Set(Object.values(volumes)).size < Object.keys(volumes).length,
);

/** Returns the path under which `written` has a file. A container may see a file of a volume at several. */
export function firstPathOf(config: ContainerConfig, key: string): string {
  if (!mountsVolumeTwice(config)) return key;
  const isAttributes = key.endsWith('/\0');
  const inVolume = volumePathOf(config, isAttributes ? key.slice(0, -2) : key);
  const path = inVolume && pathsInContainer(config, inVolume.volume, inVolume.path)[0];
  return path === undefined ? key : isAttributes ? attributesKey(path) : path;
}

/** Returns the paths of all files, and the keys of their attributes. */
export function fileKeys({ input, written, volumes, fileChanges = [] }: ContainerFiles): string[] {
  const { config } = input;
  const own = Object.keys({ ...systemFiles(input), ...accountFiles, ...imageFilesOf(input, '/') });
  const keys = new Set([...own.filter((path) => !isHidden(config, path)), ...Object.keys(config.files ?? {})]);
  for (const volume of new Set(Object.values(config.volumes ?? {})))
    for (const path of Object.keys(ownField(volumes, volume) ?? {}))
      for (const key of pathsInContainer(config, volume, path)) keys.add(key);
  for (const [path, content] of [...fileChanges.map((one) => [one.path, one.content] as const), ...(written ?? [])]) {
    const inVolume = volumePathOf(config, path);
    for (const key of inVolume === undefined ? [path] : pathsInContainer(config, inVolume.volume, inVolume.path)) {
      if (content === undefined) keys.delete(key);
      else keys.add(key);
    }
  }
  return [...keys];
}

/** Returns the names in each directory of a table of files. Its paths begin at its root. */
const namesByDirectory = memoizeByObject((files: Readonly<Record<string, unknown>>) => {
  const names = new Map<string, Set<string>>();
  for (const key of Object.keys(files)) addName(names, key.startsWith('/') ? key : `/${key}`);
  return names;
});

/** Returns a path for each name in a directory, and maybe for some that are gone. It costs no more than they are many. */
export function pathsIn(
  { input, volumes, fileChanges = [], scriptFiles }: AppContainerState,
  directory: string,
): string[] {
  const { config } = input;
  const inVolume = volumePathOf(config, directory);
  const namesIn = (files: Readonly<Record<string, unknown>> | undefined, path = directory) =>
    (files && namesByDirectory(files).get(path)) ?? [];
  const names = [
    ...(scriptFiles?.names?.get(firstPathOf(config, directory)) ?? []),
    ...namesIn(config.files),
    ...namesIn(imageFilesOf(input, directory)),
    ...(inVolume ? namesIn(ownField(volumes, inVolume.volume), `/${inVolume.path}`) : []),
  ];
  const others = [...Object.keys(accountFiles), ...fileChanges.map(({ path }) => path)];
  return [...names.map((name) => joinPath(directory, name)), ...others];
}

/** Returns the files that the kubelet and the runtime add to every container. */
function systemFiles(identity: ContainerIdentity): Record<string, string> {
  const { hostname, ip, names } = identity;
  return {
    '/etc/hosts': writeHostsFile(hostname, ip, names),
    '/etc/hostname': `${hostname}\n`,
    '/etc/resolv.conf': writeResolvConf(dnsSettingsOf(identity)),
  };
}

/** The part of a container's input that its system files show. */
type ContainerIdentity = Pick<ContainerInput, 'hostname' | 'ip' | 'namespace' | 'names'>;
