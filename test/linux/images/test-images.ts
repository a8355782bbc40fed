/** Archives of real servers for tests, with the scripts in the folders beside this file. Each is built once. */

import { execFileSync } from 'node:child_process';
import { existsSync, globSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { ImageConfig } from '../../../runtimes/linux/images/stored-image.ts';
import { ociLayout, type TarContent, tarOf } from '../../../runtimes/linux/images/testing/archives.ts';
import { hashOfContent } from '../../../runtimes/modules/program-cache.ts';
import { layerOf, pathsOf, usrLinks } from './debian-layers.ts';

const root = join(import.meta.dirname, '..', '..', '..');
const cache = join(root, 'node_modules', '.cache', 'linux-images');
const guestbook = join(root, 'examples', 'guestbook');

interface Recipe {
  readonly layers: () => Uint8Array[];
  readonly config: ImageConfig;
}

const link = (linkpath: string) => ({ type: 'SymbolicLink', linkpath }) as const;
const accounts = { root: 0, 'www-data': 33, postgres: 997, mysql: 998, redis: 999 };
const linesOf = (line: (name: string, id: number) => string) =>
  Object.entries(accounts)
    .map(([name, id]) => `${line(name, id)}\n`)
    .join('');

const skeleton: TarContent = {
  ...usrLinks,
  'etc/group': linesOf((name, id) => `${name}:x:${id}:`),
  'etc/localtime': link('/usr/share/zoneinfo/Etc/UTC'),
  'etc/nsswitch.conf': 'passwd: files\ngroup: files\nhosts: files dns\n',
  'etc/passwd': linesOf((name, id) => `${name}:x:${id}:${id}::/:/bin/sh`),
  'run/': '',
  'tmp/': { mode: 0o1777 },
  'var/run': link('/run'),
};

/** Returns the scripts of a folder beside this file, in `/usr/local/bin`. */
function scriptsOf(name: string): TarContent {
  const folder = join(import.meta.dirname, name);
  const entryOf = (file: string) => [`usr/local/bin/${file}`, { mode: 0o755, body: readFileSync(join(folder, file)) }];
  return Object.fromEntries(readdirSync(folder).map(entryOf));
}

/** Returns a layer with a shell, which all images share, and one with these packages. */
function onDebian(packages: readonly string[], own: TarContent, patterns: readonly string[] = []): Uint8Array[] {
  const tools = ['bash', 'coreutils', 'dash', 'findutils', 'gosu', 'grep', 'hostname', 'libc-bin', 'sed', 'tzdata'];
  const base = pathsOf(tools, ['/bin/sh']);
  const layers = [layerOf(base, { ...skeleton, ...scriptsOf('base') })];
  return [...layers, layerOf(pathsOf(packages, patterns).difference(base), own)];
}

/** Returns the installed packages whose names match. Those of PostgreSQL and PHP have their versions in them. */
function installed(...patterns: string[]): string[] {
  const table = execFileSync('dpkg-query', ['--list', ...patterns], { encoding: 'utf8' });
  return [...table.matchAll(/^ii +(\S+)/gm)].map(([, name = '']) => name);
}

function muslProgram(): Buffer {
  const program = join(cache, `counter-${process.pid}`);
  const source = join(import.meta.dirname, 'musl', 'counter.c');
  // By default it calls Debian's own compiler, which may be too old for C23.
  execFileSync('musl-gcc', ['-std=gnu23', '-O2', '-o', program, source], { env: { ...process.env, REALGCC: 'gcc' } });
  const body = readFileSync(program);
  rmSync(program);
  return body;
}

const postgresPath = globSync('/usr/lib/postgresql/*/bin').sort().at(-1);

const recipes = {
  postgres: {
    layers: () => onDebian(installed('postgresql-[0-9][0-9]', 'postgresql-client-[0-9][0-9]'), scriptsOf('postgres')),
    config: {
      Entrypoint: ['start'],
      Cmd: ['postgres'],
      Env: [`PATH=${postgresPath}:/usr/local/bin:/usr/sbin:/usr/bin`, 'PGDATA=/data/postgres'],
      StopSignal: 'SIGINT',
    },
  },
  redis: {
    layers: () => onDebian(['redis-server', 'redis-tools'], { ...scriptsOf('redis'), 'data/': '' }),
    config: { Entrypoint: ['start'], Cmd: ['redis-server'], WorkingDir: '/data' },
  },
  mariadb: {
    layers: () =>
      onDebian(
        ['mariadb-server-core', 'mariadb-client-core'],
        {
          ...scriptsOf('mariadb'),
          'etc/mysql/my.cnf': '[mariadbd]\ndatadir=/var/lib/mysql\nskip-name-resolve\ninnodb-log-file-size=8M\n',
        },
        ['/usr/bin/my_print_defaults', '/usr/bin/resolveip'],
      ),
    config: { Entrypoint: ['start'], Cmd: ['mariadbd'] },
  },
  nginx: {
    layers: () => onDebian(['nginx'], scriptsOf('nginx')),
    config: { Entrypoint: ['start'], Cmd: ['nginx'], StopSignal: 'SIGQUIT' },
  },
  nats: {
    layers: () => onDebian(['nats-server'], scriptsOf('nats')),
    config: { Entrypoint: ['start'], Cmd: ['nats-server'] },
  },
  // As the example's Dockerfile builds it.
  guestbook: {
    layers: () => {
      const files = globSync('*.php', { cwd: guestbook }).map((name) => [
        `app/${name}`,
        readFileSync(join(guestbook, name)),
      ]);
      const packages = installed('php?.*-cli', 'php?.*-common', 'php?.*-mysql');
      const settings = ['mysqlnd', 'pdo', 'pdo_mysql'].map((name) => `/etc/php/*/cli/conf.d/*-${name}.ini`);
      return onDebian(packages, Object.fromEntries(files), ['/usr/bin/php', ...settings]);
    },
    config: { Cmd: ['php', '-S', '0.0.0.0:8080'], User: 'www-data', WorkingDir: '/app' },
  },
  node: {
    layers: () => {
      const files = globSync('node_modules/xstate/{package.json,dist/*.{cjs.js,cjs.mjs}}', { cwd: root });
      const xstate = Object.fromEntries(files.map((path) => [`usr/local/${path}`, readFileSync(join(root, path))]));
      const own = { ...scriptsOf('node'), ...xstate, 'usr/bin/node': link(process.execPath) };
      return onDebian(['libstdc++6'], own, [process.execPath]);
    },
    config: { WorkingDir: '/app' },
  },
  musl: {
    layers: () => [layerOf(pathsOf(['musl']), { ...usrLinks, counter: { mode: 0o755, body: muslProgram() } })],
    config: { Cmd: ['/counter'] },
  },
} satisfies Record<string, Recipe>;

export type TestImageName = keyof typeof recipes;

/** Returns the path of an image's archive. It is built again when a package or a file that it is made from changes. */
export function testImage(name: TestImageName): string {
  const inputs = globSync([`${import.meta.dirname}/{*-{images,layers}.ts,*/*}`, `${guestbook}/*.php`]).sort();
  const hash = hashOfContent(Buffer.concat([...inputs, '/var/lib/dpkg/status'].map((file) => readFileSync(file))));
  const archive = join(cache, `${name}-${hash}.tar`);
  if (existsSync(archive)) return archive;
  mkdirSync(dirname(archive), { recursive: true });
  for (const old of globSync(`${cache}/${name}-*.tar`)) if (old !== archive) rmSync(old, { force: true });
  const { layers, config }: Recipe = recipes[name];
  writeFileSync(`${archive}.${process.pid}`, tarOf(ociLayout([{ name, layers: layers(), config }])));
  renameSync(`${archive}.${process.pid}`, archive);
  return archive;
}
