/** The mounts of a pod's volumes in one of its containers. */

import { joinPath, pathBelow } from '../../../../kernel/files/mounts.ts';
import { ownField } from '../../../../protocol/copy-object.ts';
import { type ImageMount, type Mount, tokenFolder } from '../../../../protocol/messages/cri.ts';
import type { VolumeContent } from '../../../../protocol/messages/pod-worker.ts';
import type { Container } from '../../../../protocol/objects.ts';
import { expandVariables } from '../container-worker/config/expansion.ts';

/** The files and volumes that are mounted in a container. */
export interface ContainerMounts {
  /** Contents by absolute path. */
  files: Record<string, string>;
  /** Names of writable volumes by mount path. */
  volumes: Record<string, string>;
  /** Images by mount path. */
  images: Record<string, ImageMount>;
  /** What differs from the default, by mount path. */
  options?: Record<string, Mount>;
}

type Variables = Readonly<Record<string, string>>;

/** Returns the mounts of a container. `variables` are for `subPathExpr`. */
export function mountsOf(
  container: Container,
  volumes: Readonly<Record<string, VolumeContent>>,
  variables: Variables = {},
): ContainerMounts {
  const mounts: ContainerMounts = { files: {}, volumes: {}, images: {} };
  for (const given of container.volumeMounts ?? []) {
    const content = ownField(volumes, given.name);
    if (content === undefined) continue;
    const path = given.mountPath === tokenFolder ? tokenFolder : `/${cleanPath(given.mountPath)}`;
    const subPath = cleanPath(given.subPathExpr ? expandVariables(given.subPathExpr, variables) : given.subPath);
    let { mount } = content;
    if ('image' in content) {
      mounts.images[path] = { image: content.image, ...(subPath && { subPath }) };
      mount = { kind: 'shared' };
    } else if ('writable' in content) {
      mounts.volumes[path] = content.writable;
      if (given.readOnly) mount = { ...mount, isReadOnly: true };
    } else {
      for (const [name, text] of Object.entries(content.files)) {
        const rest = pathBelow(subPath, name);
        if (rest !== undefined) mounts.files[joinPath(path, rest)] = text;
      }
      if (path !== tokenFolder || subPath !== '') mount ??= { kind: 'secret' };
    }
    if (subPath !== '') mount = { ...mount, subPath };
    if (mount !== undefined) mounts.options = { ...mounts.options, [path]: mount };
  }
  return mounts;
}

/** Returns a path without `.`, and without slashes that say nothing. */
export function cleanPath(path = ''): string {
  if (!/(^|\/)\.?(\/|$)/.test(path) || path === '') return path;
  return path
    .split('/')
    .filter((name) => name !== '' && name !== '.')
    .join('/');
}

/** Returns why a `subPathExpr` of a container cannot be mounted, in the kubelet's words. */
export function findSubPathError({ volumeMounts = [] }: Container, variables: Variables): string | undefined {
  for (const { subPathExpr } of volumeMounts) {
    if (!subPathExpr) continue;
    const names = [...subPathExpr.matchAll(/\$\$|\$\(([^)]*)\)/g)].flatMap(([, name]) => name ?? []);
    const unset = new Set(names.filter((name) => !ownField(variables, name)).sort());
    if (unset.size > 0) return `missing value for ${[...unset].join(', ')}`;
    const path = expandVariables(subPathExpr, variables);
    if (path.startsWith('/')) return `error SubPath \`${path}\` must not be an absolute path`;
    if (path.split('/').includes('..')) return `unable to provision SubPath \`${path}\`: must not contain '..'`;
  }
  return undefined;
}
