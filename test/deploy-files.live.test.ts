/**
 * The files that users deploy Troupe with: the programs that read them accept them, and so does Troupe's command line.
 */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect, nkeys } from 'nats';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { rootCommand } from '../cli/commands.ts';
import { parseCommandLine } from '../cli/dispatch/command-line.ts';
import { findCommand } from '../cli/dispatch/command-tree.ts';
import { findServerProgram } from '../deploy/join/server-process.ts';
import { parseUsers, writeUsers } from '../deploy/nats/users.ts';
import { describeOnEachServer } from '../engine/nats/testing/each-server.ts';
import { NatsServer, startServerCluster, waitUntilHealthy } from '../engine/nats/testing/server.ts';
import { version } from '../engine/process/version.ts';
import { runOnce } from '../lab/runs/trial/run-once.ts';
import { parseStory } from '../story/parse-story.ts';

const deploy = join(import.meta.dirname, '..', 'deploy');
const scratch = mkdtempSync(join(tmpdir(), 'troupe-deploy-'));
afterAll(() => rmSync(scratch, { recursive: true, force: true }));

const isInstalled = (program: string, asks = '--version') => spawnSync(program, [asks]).status === 0;

/** Runs a program, which must succeed without warnings, and returns its output. */
function run(program: string, ...args: string[]): string {
  const { status, stdout, stderr } = spawnSync(program, args, { encoding: 'utf8' });
  expect(status, `${program} ${args.join(' ')}: ${stderr}`).toBe(0);
  return stdout;
}

const filesIn = (folder: string, ending: string) =>
  readdirSync(join(deploy, folder))
    .filter((name) => name.endsWith(ending))
    .map((name) => join(deploy, folder, name));

test.skipIf(!isInstalled('docker-compose', 'version')).each([
  ['compose.yaml', ['control-1', 'control-2', 'control-3', 'nats-1', 'nats-2', 'nats-3', 'nodes']],
  ['lab.yaml', ['nats', 'worker']],
])('docker-compose accepts %s, but not without a password', (file, names) => {
  const config = ['docker-compose', '-f', join(deploy, 'compose', file), 'config'];
  const { services } = parse(run('env', 'NATS_PASSWORD=a', 'NATS_ROUTE_PASSWORD=b', ...config));
  expect(Object.keys(services).sort()).toEqual(names);
  const without = spawnSync('env', ['NATS_PASSWORD=', 'NATS_ROUTE_PASSWORD=b', ...config], { encoding: 'utf8' });
  expect([without.status === 0, without.stderr]).toEqual([false, expect.stringContaining('write it to .env')]);
});

test.skipIf(!isInstalled('systemd-analyze')).each(filesIn('systemd', '.service'))('systemd accepts %s', (file) => {
  const { status, stderr } = spawnSync('systemd-analyze', ['verify', '--man=no', file], { encoding: 'utf8' });
  expect([status, stderr]).toEqual([0, '']);
});

test.skipIf(!isInstalled('nats-server') || !isInstalled('openssl', 'version'))(
  'a NATS server accepts its configuration',
  () => {
    run(join(deploy, 'nats', 'certificates.sh'), scratch, 'server,10.0.0.1,nats.example.com');
    const config = readFileSync(join(deploy, 'nats', 'nats-server.conf'), 'utf8');
    writeFileSync(join(scratch, 'nats-server.conf'), config.replaceAll('/etc/nats', scratch));
    const users = parseUsers(readFileSync(join(deploy, 'nats', 'users.yaml'), 'utf8'));
    expect(users.map(({ name }) => name)).toContain('workers-2');
    writeFileSync(
      join(scratch, 'users.conf'),
      writeUsers(users, () => nkeys.createUser().getPublicKey()),
    );
    writeFileSync(
      join(scratch, 'lab-users.conf'),
      writeUsers(users, () => nkeys.createUser().getPublicKey(), 'labs'),
    );
    run('nats-server', '-t', '-c', join(scratch, 'nats-server.conf'));
  },
);

test.skipIf(!isInstalled('nats-server') || !isInstalled('openssl', 'version'))(
  'a NATS server with that configuration speaks only TLS',
  async () => {
    const folder = mkdtempSync(join(scratch, 'tls-'));
    run(join(deploy, 'nats', 'certificates.sh'), folder, 'server,localhost,127.0.0.1');
    const [block = ''] = /^tls: \{[^}]*\}/m.exec(readFileSync(join(deploy, 'nats', 'nats-server.conf'), 'utf8')) ?? [];
    const server = await NatsServer.start({ config: block.replaceAll('/etc/nats', folder) });
    onTestFinished(() => server.dispose());
    const connection = await connect({ servers: server.url, tls: { caFile: join(folder, 'ca.pem') } });
    expect(connection.info?.tls_required).toBe(true);
    await connection.close();
    await expect(connect({ servers: server.url, tls: null })).rejects.toThrow();
  },
);

// `nats-server -t` leaves out the checks that a server makes only when it starts in a cluster.
describeOnEachServer('the settings for JetStream', () => {
  const files = ['compose/nats.conf', 'kubernetes/nats.yaml', 'nats/nats-server.conf', 'nats/single-server.conf'];

  test.each(files)('in %s start three servers, which sync each write if their version can', async (file) => {
    const [, settings = ''] = /^ *jetstream: \{([^}]*)\}/m.exec(readFileSync(join(deploy, file), 'utf8')) ?? [];
    const config = `jetstream: {${settings}\nstore_dir: "$FOLDER"\nmax_file_store: 1GB\n}`;
    const servers = await startServerCluster(3, { config });
    onTestFinished(async () => void (await Promise.all(servers.map((server) => server.dispose()))));
    await waitUntilHealthy(servers);
    for (const server of servers) expect(await server.syncsWrites()).toBe(findServerProgram().syncsWrites);
  });
});

/** Each drain ends only after the disruption budgets have allowed it. */
const maintenance = `
name: the machines of a Troupe are drained one after the other
cluster: { nodes: 3 }
# The programs do not run here. This is about their manifests.
assume: [calls, commands, probes]
manifests:
  - kubernetes
  - apiVersion: v1
    kind: Secret
    metadata: { name: troupe-nats, namespace: troupe }
    stringData: { NATS_USER: troupe, NATS_PASSWORD: secret }
  - apiVersion: v1
    kind: Secret
    metadata: { name: troupe-nats-routes, namespace: troupe }
    stringData: { password: another }
story:
  - when: { ready: all }
  - drain: node-1
  - uncordon: node-1
  - drain: node-2
  - uncordon: node-2
  - drain: node-3
  - uncordon: node-3
always:
  - pods: { matching: app.kubernetes.io/name=nats, ready: true, count: ">= 2" }
  - pods: { matching: app.kubernetes.io/name=troupe-control, ready: true, count: ">= 2" }
expect:
  - ready: all
    within: 1m
`;

test.skipIf(!isInstalled('kubectl', 'help'))(
  'the manifests become ready under the restricted Pod Security Standard, and keep their quorum during maintenance',
  () => {
    const silent = { begin: () => {}, line: () => {}, table: () => {}, end: () => {} };
    const { outcome } = runOnce(parseStory(maintenance, { file: 'maintenance', folder: deploy }), silent);
    expect(outcome?.verdicts.filter(({ holds }) => !holds)).toEqual([]);
    expect(outcome).toMatchObject({ stop: undefined, passed: true });
  },
);

test('the manifests have the image of this version', () => {
  const images = filesIn('kubernetes', '.yaml')
    .concat(filesIn(join('kubernetes', 'lab'), '.yaml'))
    .flatMap((file) => [...readFileSync(file, 'utf8').matchAll(/(?:image: troupe:|newTag: |NAME:)(\S+)/g)]);
  expect(images.length).toBeGreaterThan(2);
  expect(new Set(images.map(([, tag]) => tag))).toEqual(new Set([version()]));
});

/** Returns every command line of Troupe in these files, split into arguments. */
function commandLines(): [where: string, words: string[]][] {
  const found: [string, string[]][] = [];
  for (const [service, { entrypoint = ['troupe'], command, image }] of filesIn('compose', '.yaml').flatMap(
    servicesOf,
  )) {
    if (image.includes('troupe')) found.push([`compose ${service}`, [...entrypoint.slice(1), ...command]]);
  }
  for (const file of filesIn('systemd', '.env')) {
    const [, line = ''] = /^TROUPE=(.*)$/m.exec(readFileSync(file, 'utf8')) ?? [];
    found.push([file, line.split(' ')]);
  }
  const manifests = [...filesIn('kubernetes', '.yaml'), ...filesIn(join('kubernetes', 'lab'), '.yaml')];
  for (const document of manifests.flatMap((file) => parseAllDocuments(readFileSync(file, 'utf8')))) {
    const { kind, metadata, spec } = document.toJS();
    if (kind !== 'StatefulSet' && kind !== 'Job') continue;
    const [{ image, args }] = spec.template.spec.containers;
    if (image.startsWith('troupe')) found.push([`kubernetes ${metadata.name ?? metadata.generateName}`, args]);
  }
  return found;
}

interface ComposeService {
  readonly entrypoint?: string[];
  readonly command: string[];
  readonly image: string;
}

function servicesOf(file: string): [name: string, service: ComposeService][] {
  return Object.entries(parse(readFileSync(file, 'utf8'), { merge: true }).services);
}

test('the files have command lines of each kind', () => {
  expect(commandLines().map(([where]) => where.replace(/.*\//, ''))).toEqual([
    ...['compose control-1', 'compose control-2', 'compose control-3', 'compose nodes', 'compose worker'],
    ...['control.env', 'lab-worker.env', 'workers.env'],
    ...['kubernetes troupe-control', 'kubernetes troupe-workers', 'kubernetes troupe-lab-'],
  ]);
});

test.each(commandLines())('%s has only options that troupe knows', async (_where, commandLine) => {
  const { path, command, rest } = await findCommand(rootCommand, commandLine);
  expect(['up', 'cluster join', 'lab worker']).toContain(path);
  if ('args' in command) await parseCommandLine(rootCommand, path, command, rest);
});
