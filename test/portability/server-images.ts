/** Small images of Redis, PostgreSQL and a Node.js server for either architecture, each with its client. */

import { globSync, readFileSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { ImageConfig } from '../../runtimes/linux/images/stored-image.ts';
import { ociLayout, type TarContent, tarOf } from '../../runtimes/linux/images/testing/archives.ts';
import {
  type ArchitectureName,
  debianNames,
  debianRoot,
  type FileSources,
  folderLinks,
  nodeProgram,
  withLibraries,
} from './debian.ts';

const scripts = join(import.meta.dirname, '..', 'linux', 'images');

/** Returns the files under a root folder that match, each at its own path. */
function filesIn(root: string, pattern: string): FileSources {
  const paths = globSync(pattern, { cwd: root }).filter((path) => statSync(join(root, path)).isFile());
  return Object.fromEntries(paths.map((path) => [path, join(root, path)]));
}

function scriptsIn(folder: string): FileSources {
  return Object.fromEntries(globSync(`${folder}/*`).map((file) => [`usr/local/bin/${basename(file)}`, file]));
}

interface ServerRecipe {
  readonly programs: (root: string, architecture: ArchitectureName) => FileSources;
  readonly otherFiles: (root: string) => FileSources;
  readonly config: (root: string) => ImageConfig;
}

const recipes = {
  redis: {
    programs: (root) => filesIn(root, 'usr/bin/redis-{server,cli}'),
    otherFiles: () => scriptsIn(join(scripts, 'redis')),
    config: () => ({
      Cmd: 'start redis-server --protected-mode no --appendonly yes --appendfsync always'.split(' '),
      WorkingDir: '/data',
    }),
  },
  node: {
    programs: (_root, architecture) => ({ 'usr/bin/node': nodeProgram(architecture) }),
    otherFiles: () => ({}),
    config: () => ({ Cmd: ['node', '/usr/local/bin/server.mjs'], WorkingDir: '/data' }),
  },
  postgres: {
    programs: (root) =>
      filesIn(root, 'usr/lib/postgresql/*/{bin/{initdb,postgres,psql},lib/{dict_snowball,plpgsql}.so}'),
    otherFiles: (root) => ({
      ...scriptsIn(join(scripts, 'postgres')),
      ...filesIn(root, 'usr/share/postgresql/*/{*,extension/plpgsql*,timezonesets/Default,tsearch_data/*.stop}'),
      ...filesIn(root, 'usr/share/zoneinfo/UTC'),
    }),
    config: (root) => ({
      Cmd: ['start', 'postgres'],
      Env: [
        `PATH=/${globSync('usr/lib/postgresql/*/bin', { cwd: root })[0]}:/usr/local/bin:/usr/sbin:/usr/bin`,
        'PGDATA=/data/postgres',
      ],
    }),
  },
} satisfies Record<string, ServerRecipe>;

export type ServerName = keyof typeof recipes;
export const serverNames = Object.keys(recipes) as ServerName[];

const skeleton: TarContent = {
  ...Object.fromEntries(
    Object.entries(folderLinks).map(([path, linkpath]) => [path, { type: 'SymbolicLink', linkpath }]),
  ),
  'data/': '',
  'etc/group': 'root:x:0:\npostgres:x:997:\nredis:x:999:\n',
  'etc/nsswitch.conf': 'passwd: files\ngroup: files\nhosts: files dns\n',
  'etc/passwd': 'root:x:0:0::/:/bin/sh\npostgres:x:997:997::/:/bin/sh\nredis:x:999:999::/:/bin/sh\n',
  'run/': '',
  'tmp/': { mode: 0o1777 },
  'var/run': { type: 'SymbolicLink', linkpath: '/run' },
};

/** Returns the archive of a server's image. */
export function serverImage(name: ServerName, architecture: ArchitectureName): Buffer {
  const root = debianRoot(architecture);
  const { programs, otherFiles, config }: ServerRecipe = recipes[name];
  const tools = filesIn(root, 'usr/{bin/{bash,chown,id,mkdir,sh,sleep,timeout},sbin/gosu}');
  const files = {
    ...withLibraries(root, { ...tools, ...programs(root, architecture) }),
    ...scriptsIn(join(scripts, 'base')),
    ...otherFiles(root),
    ...scriptsIn(join(import.meta.dirname, name)),
  };
  const entries = Object.entries(files).map(([path, source]) => [path, { mode: 0o755, body: readFileSync(source) }]);
  const layers = [tarOf({ ...skeleton, ...Object.fromEntries(entries.sort()) })];
  return tarOf(ociLayout([{ name, layers, config: config(root), architecture: debianNames[architecture] }]));
}
