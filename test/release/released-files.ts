/** Writes the files of `test/released` for a new release, with its build. Live clusters need nats-server. */

import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { rootCommand } from '../../cli/commands.ts';
import { completedCommands } from '../../cli/generate/completion/completed-commands.ts';
import { HostFolder } from '../../deploy/hosts/host-folder.ts';
import { storePrivately, storeVersioned } from '../../deploy/join/machine-keys.ts';
import { reservePort } from '../../engine/nats/testing/reserved-port.ts';
import { makeAuthority } from '../../gateway/certificates/authority.ts';
import { builtProgram } from '../built.ts';
import { root } from '../check-all/figures.ts';
import { readSource } from '../tidy/sources.ts';

/** The objects that the tests expect in each data folder. */
const objects = `
{ apiVersion: v1, kind: Namespace, metadata: { name: shop } }
---
{ apiVersion: v1, kind: Secret, metadata: { name: token }, stringData: { a: b } }
---
{ apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }
---
apiVersion: v1
kind: Pod
metadata: { name: web, labels: { app: web } }
spec: { containers: [{ name: web, image: "example/web:1" }] }
`;
/** Of the certificate authorities, so that the tests do not expire. */
const lifetime = { notBeforeMs: Date.UTC(2020, 0), notAfterMs: Date.UTC(2200, 0) };

/** Adds the files of a version to a folder: all of them, or none. Returns how many messages its flight recorder has. */
export async function recordRelease(version: string, folder: string): Promise<number> {
  const work = new Workshop();
  try {
    cpSync(join(root, 'test/released/stories'), work.path(''), { recursive: true });
    work.write('objects.yaml', objects);
    await recordClusters(work, version);
    const taken = work.run('trace record --last 5m --folder single -o taken.troupe');
    recordRuns(work, version);
    recordServices(work, version);
    work.write('kept/spellings.txt', await listSpellings());
    work.write('kept/exported-names.ts', listExports(version));
    cpSync(work.path('kept'), folder, { recursive: true });
    return Number(/: (\d+) messages/.exec(taken)?.[1]);
  } finally {
    await work.close();
  }
}

async function recordClusters(work: Workshop, version: string): Promise<void> {
  const authority = await makeAuthority('kubernetes', lifetime);
  const storeAuthority = (folder: string) => {
    storePrivately(work.path(`${folder}/pki`), 'ca.crt', authority.certificate);
    storePrivately(work.path(`${folder}/pki`), 'ca.key', authority.key);
  };
  const up = 'up --port 0 --kubeconfig kubeconfig --apply objects.yaml';
  await (await work.start(`${up} --nodes 1 --data-dir single --flight-recorder 5m`)).stop();
  storeAuthority('single');
  work.pack(`flight-recorders/${version}`, '-C single flight-recorder');
  work.pack(`data/${version}`, '-C single --exclude flight-recorder .');

  const state = { since: 0, server: '', control: '' };
  new HostFolder(work.path('first'), { cluster: 'c', host: 'a' }, version, state).lock.release();
  storeAuthority('first');
  storeVersioned(work.path('first/nats'), 'ca.json', await makeAuthority('troupe-nats-ca', lifetime));
  const first = await work.start(
    `${up} --nodes 0 --data-dir first --name a --serve-nats 127.0.0.1:${await reservePort()}`,
  );
  const joined = await work.start(`${/cluster join .*/.exec(first.printed)} --name b --nodes 1`, 'joined');
  work.run('trace record --level full --for 12s -o hosts.troupe');
  work.run(`cluster backup ${work.path(`kept/backups/${version}-host.backup`)} --data-dir first`);
  await joined.stop();
  await first.stop();
  work.keep('hosts.troupe', `traces/${version}-hosts.troupe`);
  work.keep('first/placement.json', `documents/${version}.json`);
  work.pack(`served/${version}`, 'first joined');
  work.pack(`data/${version}-host`, '-C first --exclude ./nats .');
}

function recordRuns(work: Workshop, version: string): void {
  const trace = (name: string) => `kept/traces/${version}-${name}.troupe`;
  for (const level of ['inputs', 'messages', 'full'])
    work.run(`run small.yaml --level ${level} --record ${trace(level)}`);
  work.run(`trace whatif ${trace('messages')} --at 9s --fault {"crash":{"node":"node-1"}} --record ${trace('whatif')}`);
  work.run('lab run small.yaml --seeds 1..3 --jobs 1 -o small.jsonl');
  work.run('lab run failing.yaml --seeds 1..2 --jobs 1 --no-shrink -o failing.jsonl', 1);
  work.keep('small.jsonl', `labs/${version}.jsonl`);
  work.keep('failing.jsonl', `labs/${version}-failing.jsonl`);

  work.run('init init');
  mkdirSync(work.path('imported'));
  work.run('import hosts.troupe -o imported/audit.yaml');
  work.run('lab shrink failing.yaml --jobs 1 -o shrunk.yaml');
  // A pod that fits on no node gives the search something to find.
  work.write(
    'pending.yaml',
    readFileSync(work.path('small.yaml'), 'utf8')
      .replace('spec: {', 'spec: { nodeSelector: { a: b },')
      .replace(/^ {2}- (when|crash):.*\n/gm, ''),
  );
  work.run('lab explore pending.yaml --runs 1 --jobs 1 -o explored', 1);
  for (const target of ['production', 'staging'])
    cpSync(join(root, 'examples/shop'), work.path(`checked/shop/${target}`), { recursive: true });
  work.write(
    `kept/output/${version}-check.json`,
    work.run('check shop --target shop/production --json --jobs 1', 1, 'checked'),
  );
  work.pack(`written/${version}`, '--exclude *.html init imported explored shrunk.yaml checked');
}

/** Keeps the command lines of services, with which a machine starts whichever release is installed later. */
function recordServices(work: Workshop, version: string): void {
  const nats = '--nats nats://10.0.0.1:4222 --root machine';
  work.run(`generate systemd up ${nats} --name control --config /etc/troupe/cluster.yaml --control-plane 3`);
  work.run(`generate systemd host ${nats} --name workers --nodes 5 --release-on-exit`);
  cpSync(work.path('machine/etc/troupe'), work.path(`kept/services/${version}`), { recursive: true });
}

async function listSpellings(): Promise<string> {
  const lines = (await completedCommands(rootCommand)).flatMap(({ path, options, hasParts }) => {
    const words = options
      .filter(({ name }) => name !== '--help')
      .map(({ name, letters, value }) => ` ${[...letters, name].join('/')}${value === undefined ? '' : '='}`);
    return hasParts ? [] : `${path}:${words.join('')}\n`;
  });
  return lines.join('');
}

function listExports(version: string): string {
  const modules = ['cluster/addons/actors-api.ts', 'cli/testing-api.ts'];
  const taken = new Set<string>();
  const lines = modules.map((path) => {
    const names = [...new Set(exportsOf(path))];
    const list = names.map((name) => (taken.has(name) ? `${name} as ${name}OfTesting` : name)).join(', ');
    for (const name of names) taken.add(name);
    return `export type { ${list} } from '../../${path}';\n`;
  });
  return `/** Every name that ${version} exports. The check of types fails if one of them is gone. */\n\n${lines.join('')}`;
}

function exportsOf(path: string): string[] {
  const { code, text } = readSource(path, readFileSync(join(root, path), 'utf8'));
  const all = (of: string, pattern: RegExp) => [...of.matchAll(pattern)].map(([, found = '']) => found);
  return [
    ...all(code, /^export (?:async |abstract )?(?:const|function|class|interface|type) (\w+)/gm),
    ...all(code, /^export (?:type )?\{([^{}]*)\}/gm).flatMap((list) => all(`${list.trim()},`, /\b(\w+),/g)),
    ...all(text, /^export (?:type )?\* from '(.*)'/gm).flatMap((from) => exportsOf(join(dirname(path), from))),
  ];
}

/** A temporary folder in which the built program runs. What is to be kept goes to `kept/`. */
class Workshop {
  readonly #program = join(builtProgram(), 'cli', 'main.js');
  readonly #folder = mkdtempSync(join(tmpdir(), 'troupe-release-'));
  readonly #stops: (() => Promise<unknown>)[] = [];

  /** Returns a path whose folder exists. */
  path(name: string): string {
    const path = join(this.#folder, name);
    mkdirSync(dirname(path), { recursive: true });
    return path;
  }

  write(name: string, text: string): void {
    writeFileSync(this.path(name), text);
  }

  keep(name: string, as: string): void {
    cpSync(this.path(name), this.path(`kept/${as}`));
  }

  pack(as: string, words: string): void {
    execFileSync('tar', ['-czf', this.path(`kept/${as}.tar.gz`), ...words.split(' ')], { cwd: this.#folder });
  }

  /** Returns what a command prints. @throws Error for another exit code */
  run(line: string, code = 0, folder = ''): string {
    const { status, stdout, stderr } = spawnSync(...this.#command(line, 'home', folder));
    if (status !== code) throw new Error(`troupe ${line} has ended with ${status}:\n${stdout}${stderr}`);
    return String(stdout);
  }

  /** Starts a cluster or a host, and waits until it is ready. */
  async start(line: string, home = 'home') {
    const child = spawn(...this.#command(line, home, ''));
    const closed = once(child, 'close');
    const stop = () => Promise.all([child.kill(), closed]);
    this.#stops.unshift(stop);
    let printed = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (printed += text));
    while (!printed.includes('Ctrl-C')) {
      if ((child.exitCode ?? child.signalCode) !== null) throw new Error(`troupe ${line} has ended:\n${printed}`);
      await Promise.race([once(child.stdout, 'data'), closed]);
    }
    return { printed, stop };
  }

  async close(): Promise<void> {
    for (const stop of this.#stops) await stop();
    rmSync(this.#folder, { recursive: true });
  }

  #command(line: string, home: string, folder: string) {
    console.log(`troupe ${line.replace(/--token \S+/, '--token …')}`);
    const options = { cwd: this.path(folder), env: { PATH: process.env.PATH, HOME: this.path(home) } };
    return [process.execPath, [this.#program, ...line.split(' ')], options] as const;
  }
}
