/** The npm package as users install it: the examples of `docs/guides/testing.md` compile, and behave as the page says. */

import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { builtProgram } from './built.ts';
import { install, installedCommand as troupe } from './installed.ts';

const root = join(import.meta.dirname, '..');
const folder = mkdtempSync(join(tmpdir(), 'troupe-packed-'));
const modules = join(folder, 'node_modules');
afterAll(() => rmSync(folder, { recursive: true }));

/** Runs a program in the folder and returns its exit code and all its output. */
function run(program: string, ...args: string[]): { status: number | null; printed: string } {
  const env = {
    ...process.env,
    FORCE_COLOR: undefined,
    TMPDIR: folder,
    VITEST: undefined,
    VITEST_POOL_ID: undefined,
    VITEST_WORKER_ID: undefined,
  };
  const { status, stdout, stderr } = spawnSync(program, args, { cwd: folder, encoding: 'utf8', env });
  return { status, printed: stdout + stderr };
}

/** Returns the path of a program that is installed with this project's packages. */
function program(name: string): string {
  return join(root, 'node_modules', '.bin', name);
}

/** Returns the page's code blocks in a language. */
function blocksOf(language: string, path = 'guides/testing.md'): string[] {
  const page = readFileSync(join(root, 'docs', path), 'utf8');
  return [...page.matchAll(new RegExp(`^\`\`\`${language}\\n(.*?)^\`\`\``, 'gms'))].map(([, block = '']) => block);
}

beforeAll(() => {
  install(folder);
  cpSync(join(root, 'experiments', 'manifests'), join(folder, 'manifests'), { recursive: true });
});

test('what troupe proposes works as typed, and the page that its help names is there', () => {
  const { printed } = run('env', '-u', 'NO_COLOR', process.execPath, troupe, 'run', '--help');
  const [, name = ''] = /^Try: .*troupe run (\S+)$/m.exec(run(process.execPath, troupe).printed) ?? [];
  const [, file = ''] = /troupe run (\S+\.yaml) --seed/.exec(printed) ?? [];
  for (const story of [name, file]) {
    const checked = run(process.execPath, troupe, 'run', story, '--check');
    expect(checked).toEqual({ status: 0, printed: expect.stringMatching(/guestbook\.yaml is valid\n$/) });
  }
  const [page = ''] = /[\w./-]+\/invariants\.md/.exec(printed) ?? [];
  expect(existsSync(join(folder, page)), page).toBe(true);
  // A pipe gets no colours.
  expect(printed).not.toContain('\x1b');
});

test('examples are found from a folder that has none, and --fix does not change them', () => {
  expect(existsSync(join(folder, 'examples'))).toBe(false);
  expect(run(process.execPath, troupe, 'run', 'examples/counter/story.yaml', '--check')).toEqual({
    status: 0,
    printed: 'node_modules/troupe/examples/counter/story.yaml is valid\n',
  });
  expect(run(process.execPath, troupe, 'check', 'examples/shop/', '--fix')).toEqual({
    status: 2,
    printed: expect.stringContaining('cp -r node_modules/troupe/examples/shop . && troupe check shop/ --fix'),
  });
});

test('the package has the files to deploy with, one build, and the licences of what is bundled', () => {
  const packed = readdirSync(join(modules, 'troupe'), { recursive: true, encoding: 'utf8' });
  const inCheckout = ['nats', 'systemd', 'compose', 'kubernetes', 'dashboard'].flatMap((name) =>
    readdirSync(join(root, 'deploy', name), { recursive: true, encoding: 'utf8' })
      .filter((file) => /\.(yaml|json|conf|sh|env|service)$/.test(file))
      .map((file) => join('deploy', name, file)),
  );
  expect(inCheckout.length).toBeGreaterThan(10);
  expect(packed).toEqual(expect.arrayContaining(inCheckout));
  const sources = packed.filter((path) => path.endsWith('.ts') && !path.endsWith('.d.ts'));
  expect(sources.filter((path) => !path.startsWith('examples/'))).toEqual([]);

  const builds = packed.filter((path) => /^dist\/builds\/[^/]+$/.test(path));
  expect(builds).toEqual([join('dist', 'builds', basename(builtProgram()))]);
  // An installed package keeps no list of its processes.
  expect(packed.filter((path) => path.split('/').slice(0, 4).includes('processes'))).toEqual([]);

  const licences = readFileSync(join(modules, 'troupe', builds[0] ?? '', 'LICENCES.txt'), 'utf8');
  for (const name of ['preact', '@preact/signals', '@preact/signals-core', 'source-sans-3', 'hyperlegible-mono'])
    expect(licences).toContain(`${name} `);
  expect(licences).toContain('Copyright (c) 2015-present Jason Miller');
  expect(licences).toContain('SIL OPEN FONT LICENSE');
});

test('troupe generate files writes them where they can be changed, and replaces none that was', () => {
  expect(run(process.execPath, troupe, 'generate', 'files').printed).toMatch(/^deploy\/compose +a cluster/);
  const users = join(folder, 'deploy', 'nats', 'users.yaml');
  expect(run(process.execPath, troupe, 'generate', 'nats-users', users, 'users').printed).toContain(
    'for the NATS servers',
  );
  writeFileSync(users, 'hosts: { mine: {} }');
  const { status, printed } = run(process.execPath, troupe, 'generate', 'files');
  expect([status, printed]).toEqual([
    1,
    expect.stringMatching(/users\.yaml: already exists with different content\n {4}fix: /),
  ]);
  expect(readFileSync(users, 'utf8')).toContain('mine');
});

test('troupe generate systemd writes a unit that runs the installed program, and its options', () => {
  const write = (...words: string[]) =>
    run(process.execPath, troupe, 'generate', 'systemd', ...words, '--root', 'machine');
  const mistaken = write('host', '--nats', 'nats://10.0.0.1', '--nodes', 'ten');
  expect(mistaken).toEqual({ status: 2, printed: expect.stringContaining('--nodes must be a whole number') });
  const host = ['host', '--nats=nats://10.0.0.1', '--nats-user', 'a', '--nats-password', '$1 "2"', '--name', 'b'];
  // Nobody else can reach a temporary folder, and so neither could the user of the service.
  expect(write(...host)).toEqual({
    status: 1,
    printed: expect.stringMatching(/is not accessible to the user troupe, .*\n {4}fix/),
  });
  chmodSync(folder, 0o755);
  expect(write(...host, '--labels', 'a=b', '--nodes=5').printed).toContain('systemctl enable --now troupe-host@b\n');

  const unit = join(folder, 'machine', 'etc', 'systemd', 'system', 'troupe-host@.service');
  const program = join(modules, 'troupe', 'dist', 'cli', 'main.js');
  expect(readFileSync(unit, 'utf8')).toContain(`ExecStart=${process.execPath} ${program} $TROUPE --name %i`);
  const options = join(folder, 'machine', 'etc', 'troupe', 'b.env');
  expect(statSync(options).mode & 0o777).toBe(0o600);
  expect(readFileSync(options, 'utf8').split('\n').slice(1)).toEqual([
    'NATS_URL=nats://10.0.0.1',
    'NATS_USER=a',
    'NATS_PASSWORD="\\$1 \\"2\\""',
    'TROUPE=cluster join --labels a=b --nodes=5',
    '',
  ]);
  expect(write(...host, '--nodes=6').printed).toMatch(
    /b\.env: already exists with different content\n {4}fix: .*--overwrite/,
  );
});

test('every link on the packed pages leads to a packed file', () => {
  const docs = join(modules, 'troupe', 'docs');
  const pages = readdirSync(docs, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.md'));
  const missing = pages.flatMap((page) => {
    const links = readFileSync(join(docs, page), 'utf8').matchAll(/\]\((?!https?:)([^)#]+)/g);
    return [...links].map(([, link = '']) => join(docs, dirname(page), link)).filter((path) => !existsSync(path));
  });
  expect(missing).toEqual([]);
});

test('the tests on the page compile and pass, and one that fails prints what the page shows', () => {
  const blocks = [...blocksOf('ts'), ...blocksOf('ts', 'reference/testing.md').filter((one) => /^test\(/m.test(one))];
  for (const [i, block] of blocks.entries()) writeFileSync(join(folder, `page-${i}.test.ts`), block);
  writeFileSync(join(folder, 'namespaces.yaml'), blocksOf('yaml', 'reference/testing.md').at(-1) ?? '');
  writeFileSync(join(folder, 'late.test.ts'), (blocks[0] ?? '').replace("'8m'", "'4m'"));
  const options = ['--noEmit', '--strict', '--module', 'nodenext', '--target', 'es2025', '--types', 'node'];
  const tests = readdirSync(folder).filter((name) => name.endsWith('.test.ts'));
  expect(run(program('tsc'), ...options, ...tests)).toEqual({ status: 0, printed: '' });
  const { status, printed } = run(program('vitest'), 'run', '--no-isolate', '--testTimeout', '60000');
  expect(status).toBe(1);
  expect(printed).toContain(` Test Files  1 failed | ${blocks.length} passed`);
  expect(printed).toMatch(/FAIL {2}late\.test\.ts/);
  // The events in the output change with every component. The awaited condition and the observed state do not.
  const [shown = ''] = blocksOf('text');
  expect(printed).toContain(shown.split('\n').slice(0, 2).join('\n'));

  const [, file = ''] = /npx troupe run (\S+)/.exec(printed) ?? [];
  const again = run(process.execPath, troupe, 'run', file, '--quiet', '--no-invariants');
  expect(again.status).toBe(1);
  expect(again.printed).toContain('waited 4m for this and timed out: everything applied is ready');
});

test('the declarations compile under --strict with nothing but the dependencies of the package', () => {
  // A project of its own: the other one has all packages of the checkout, also the types of Node.
  const project = mkdtempSync(join(tmpdir(), 'troupe-bare-'));
  onTestFinished(() => rmSync(project, { recursive: true }));
  cpSync(join(modules, 'troupe'), join(project, 'node_modules', 'troupe'), { recursive: true });
  const { dependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  for (const name of Object.keys(dependencies)) {
    const link = join(project, 'node_modules', name);
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(join(root, 'node_modules', name), link);
  }
  const source = join(project, 'both.mts');
  writeFileSync(source, "export * as actors from 'troupe/actors';\nexport * as testing from 'troupe/testing';\n");
  const options = ['--noEmit', '--strict', '--module', 'nodenext', '--preserveSymlinks', source];
  expect(spawnSync(program('tsc'), options, { cwd: project, encoding: 'utf8' })).toMatchObject({
    status: 0,
    stdout: '',
  });
});

test('the test for another test runner passes there', () => {
  for (const block of blocksOf('js', 'reference/testing.md')) writeFileSync(join(folder, 'page.js'), block);
  const { status, printed } = run(process.execPath, '--test', 'page.js');
  expect(status, printed).toBe(0);
});

test('the actor of the tutorial and its tests compile and pass', () => {
  const files = ['reaper.ts', 'reaper.test.ts'];
  for (const file of files) writeFileSync(join(folder, file), blocksOf(`ts file=${file}`, 'guides/actors.md').join(''));
  const options = ['--noEmit', '--strict', '--module', 'nodenext', '--allowImportingTsExtensions', '--types', 'node'];
  expect(run(program('tsc'), ...options, ...files)).toEqual({ status: 0, printed: '' });
  const { status, printed } = run(program('vitest'), 'run', 'reaper', '--testTimeout', '60000');
  expect(status, printed).toBe(0);
});

test('the add-ons and programs of the reference compile', () => {
  const files = ['addons', 'invariants', 'simulated-programs'].flatMap((page) =>
    blocksOf('ts', `reference/${page}.md`)
      .filter((block) => block.startsWith('import '))
      .map((block, i) => {
        writeFileSync(join(folder, `${page}-${i}.ts`), block);
        return `${page}-${i}.ts`;
      }),
  );
  expect(files.length).toBeGreaterThan(3);
  const options = ['--noEmit', '--strict', '--module', 'nodenext', '--target', 'es2025', '--types', 'node'];
  expect(run(program('tsc'), ...options, ...files)).toEqual({ status: 0, printed: '' });
});

test('the examples compile against the installed types, and run from the installed package', () => {
  const examples = join('node_modules', 'troupe', 'examples');
  cpSync(join(folder, examples), join(folder, 'examples'), { recursive: true });
  const sources = ['scheduler/bin-packer.ts', 'counter/counter.ts'].map((name) => join('examples', name));
  const options = ['--noEmit', '--strict', '--module', 'nodenext', '--target', 'es2025', '--types', 'node'];
  expect(run(program('tsc'), ...options, ...sources)).toEqual({ status: 0, printed: '' });
  const played = run(process.execPath, troupe, 'run', join(examples, 'scheduler', 'story.yaml'));
  expect(played).toEqual({ status: 0, printed: expect.stringContaining('bin-packer') });
});
