/** A container's files: mounted files, files in the pod's volumes, and files that the container has written. */

import { ownField } from '../../../../protocol/copy-object.ts';
import type { ContainerInput, VolumeContents } from '../../../../protocol/messages/container.ts';
import type { ContainerConfig } from '../../../../protocol/messages/cri.ts';
import { writeHostsFile } from '../../../client/resolver/hosts-file.ts';
import { writeResolvConf } from '../../../client/resolver/resolv-conf.ts';
import type { FileEffect } from './command/command-run.ts';
import { dnsSettingsOf } from './name-lookups.ts';
import { programOf } from './process-plan.ts';

/** A path in one of the pod's volumes. */
export interface VolumePath {
  volume: string;
  path: string;
}

/** Returns the volume of a path, found by the longest mount path, or undefined for the container's own file system. */
export function volumePathOf({ volumes }: ContainerConfig, path: string): VolumePath | undefined {
  let best: string | undefined;
  for (const mount in volumes) {
    if (isBelow(path, mount) && mount.length > (best?.length ?? 0)) best = mount;
  }
  const volume = best === undefined ? undefined : volumes?.[best];
  return volume === undefined ? undefined : { volume, path: path.slice(best?.length).replace(/^\/*/, '') };
}

function isBelow(path: string, mount: string): boolean {
  return path === mount || path.startsWith(mount.endsWith('/') ? mount : `${mount}/`);
}

/** Returns whether a command mentions a path in a volume, so that it needs the volume's contents. */
export function mentionsVolume({ volumes }: ContainerConfig, argv: readonly string[]): boolean {
  for (const mount in volumes) if (argv.some((word) => word.includes(mount))) return true;
  return false;
}

/**
 * Returns a function that reads files: first those that the container wrote, then mounted files, then volumes. Mounted
 * files change over time, counted from the start of the container.
 */
export function fileReader(
  config: ContainerConfig,
  written: ReadonlyMap<string, string | undefined> | undefined,
  volumes: VolumeContents,
  surrounded?: ContainerIdentity & Pick<ContainerInput, 'workload'>,
  changes?: readonly FileEffect[],
): (path: string, atMs: number) => string | undefined {
  return (path, atMs) => {
    if (written?.has(path)) return written.get(path);
    const change = changes?.findLast((one) => one.path === path && one.atMs <= atMs);
    const mounted = change === undefined ? config.files?.[path] : change.content;
    if (mounted !== undefined) return mounted;
    const volumePath = volumePathOf(config, path);
    if (volumePath !== undefined) return ownField(ownField(volumes, volumePath.volume), volumePath.path);
    if (surrounded === undefined) return undefined;
    const system = path.startsWith('/etc/') ? systemFiles(surrounded)[path] : undefined;
    return system ?? programOf(config, surrounded.workload).files?.[path];
  };
}

/** Returns the paths of all files. */
export function filePaths(
  input: ContainerIdentity & Pick<ContainerInput, 'config' | 'workload'>,
  written: ReadonlyMap<string, string | undefined> | undefined,
  volumes: VolumeContents,
  changes: readonly FileEffect[] = [],
): string[] {
  const paths = new Set(
    [systemFiles(input), programOf(input.config, input.workload).files ?? {}, input.config.files ?? {}].flatMap(
      (files) => Object.keys(files),
    ),
  );
  for (const { path, content } of changes) {
    if (content === undefined) paths.delete(path);
    else paths.add(path);
  }
  for (const [mount, volume] of Object.entries(input.config.volumes ?? {})) {
    for (const path of Object.keys(volumes[volume] ?? {})) paths.add(`${mount.replace(/\/$/, '')}/${path}`);
  }
  for (const [path, content] of written ?? []) {
    if (content === undefined) paths.delete(path);
    else paths.add(path);
  }
  return [...paths];
}

/** Returns the files that the kubelet and the runtime add to every container, and those that every image has. */
export function systemFiles(identity: ContainerIdentity): Record<string, string> {
  const { hostname, ip, names } = identity;
  return {
    '/etc/hosts': writeHostsFile(hostname, ip, names),
    '/etc/hostname': `${hostname}\n`,
    '/etc/resolv.conf': writeResolvConf(dnsSettingsOf(identity)),
    '/etc/passwd': 'root:x:0:0:root:/root:/bin/sh\nnobody:x:65534:65534:nobody:/home:/bin/false\n',
    '/etc/group': 'root:x:0:\nnobody:x:65534:\n',
  };
}

/** The part of a container's input that its system files show. */
type ContainerIdentity = Pick<ContainerInput, 'hostname' | 'ip' | 'namespace' | 'names'>;
