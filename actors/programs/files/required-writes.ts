/** What a described program has to write when it starts. If its user or its mounts do not allow that, it ends. */

import { type FileSystem, missing } from '../../../kernel/files/file-system.ts';
import { mountAt } from '../../../kernel/files/mounts.ts';
import type { ContainerProgram } from '../../../protocol/container-program.ts';
import { originalRepository } from '../mirrors.ts';

/** Returns the error with which a program ends at its start, if there is one. */
export function findWriteError(files: FileSystem, { writes = [] }: ContainerProgram): string | undefined {
  for (const { to } of writes) {
    if (!to.startsWith('/')) continue;
    const { parent } = files.find(to);
    // The image may have the directory, with any owner.
    const isOfImage = parent !== undefined && files.mountOf(to).volume === undefined;
    const error = files.accessError(parent?.path ?? to, 'w');
    if (error !== undefined && error !== missing && !(isOfImage && error === 'Permission denied'))
      return `error: write ${to}: ${error.toLowerCase()}`;
  }
  return findNginxError(files);
}

/** The official image of nginx keeps temporary files and its pid in directories of root, unless it is configured otherwise. */
function findNginxError({ store: { config, image }, user }: FileSystem): string | undefined {
  if (image.user !== '0' || (config.command ?? config.args ?? config.workload) !== undefined) return undefined;
  if (originalRepository(config.image) !== 'docker.io/library/nginx') return undefined;
  const mounts = (path: string) => mountAt(config, path);
  if (mounts('/etc/nginx/nginx.conf').path !== '/' || mounts('/docker-entrypoint.d').path !== '/') return undefined;
  if (Object.values(config.files ?? {}).some((text) => text.includes('temp_path'))) return undefined;
  const refusal = (path: string) => {
    if (mounts(path).isReadOnly) return '30: Read-only file system';
    return mounts(path).path === '/' && user.uid !== 0 ? '13: Permission denied' : undefined;
  };
  const cache = '/var/cache/nginx/client_temp';
  const failed = (call: string, error: string | undefined) => error && `nginx: [emerg] ${call} failed (${error})`;
  const mayChown = user.uid !== 0 || user.capabilities.includes('CHOWN');
  return (
    failed(`mkdir() "${cache}"`, refusal(cache)) ??
    failed(`chown("${cache}", 101)`, mayChown ? undefined : '1: Operation not permitted') ??
    // /var/run is a link to /run.
    failed('open() "/run/nginx.pid"', refusal('/var/run/nginx.pid') && refusal('/run/nginx.pid'))
  );
}
