/**
 * Goal: no NATS server that a shipped file starts lets in a client or a peer without credentials. Each configuration
 * runs on loopback, with the variables that its platform would give it.
 */

import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect, type NodeConnectionOptions, nkeyAuthenticator, nkeys } from 'nats';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { parseUsers, writeUsers } from '../deploy/nats/users.ts';
import { describeOnEachServer } from '../engine/nats/testing/each-server.ts';
import { reservePort } from '../engine/nats/testing/reserved-port.ts';
import { NatsServer, type ServerOptions, waitUntilHealthy } from '../engine/nats/testing/server.ts';

const deploy = join(import.meta.dirname, '..', 'deploy');
const read = (file: string) => readFileSync(join(deploy, file), 'utf8');
const scratch = mkdtempSync(join(tmpdir(), 'troupe-credentials-'));
afterAll(() => rmSync(scratch, { recursive: true }));

/** Without quotes, NATS would take these for numbers. */
const password = '12e4567';
const routePassword = '76e5432';

/** A NATS server as a shipped file starts it. */
interface Deployment extends Pick<ServerOptions, 'files' | 'env'> {
  readonly config: string;
  /** How a client gets in. */
  readonly client: NodeConnectionOptions;
  /** For servers with TLS: a certificate that another authority has signed. */
  readonly strangerTls?: string;
}

function ofKubernetes(): Deployment {
  const [configMap, , server] = parseAllDocuments(read('kubernetes/nats.yaml')).map((one) => one.toJS());
  const secrets: Record<string, string> = { NATS_USER: 'troupe', NATS_PASSWORD: password, password: routePassword };
  const env: Record<string, string> = {};
  for (const { name, value, valueFrom } of server.spec.template.spec.containers[0].env)
    env[name] =
      value?.replace(/\$\((\w+)\)/g, (_: string, one: string) => env[one]) ??
      secrets[valueFrom.secretKeyRef?.key] ??
      '';
  return { config: configMap.data['nats-server.conf'], env, client: { user: 'troupe', pass: password } };
}

function ofCompose(file: string, service: string): Deployment {
  const { entrypoint, environment } = parse(read(`compose/${file}`), { merge: true }).services[service];
  const given: Record<string, string> = { NATS_PASSWORD: password, NATS_ROUTE_PASSWORD: routePassword };
  const fillIn = (text: string) => text.replace(/\$\{(\w+)[^}]*\}/g, (_, name) => given[name] ?? '');
  expect(entrypoint).toEqual(['nats-server', expect.stringMatching(/^--config=\//)]);
  return {
    config: read(`compose/${entrypoint[1].split('/')[1]}`).replace('include "nats.conf"', () =>
      read('compose/nats.conf'),
    ),
    env: Object.fromEntries(Object.entries<string>(environment).map(([name, text]) => [name, fillIn(text)])),
    client: { user: 'troupe', pass: password },
  };
}

function ofNatsFolder(file: string): Deployment {
  const [own = '', other = ''] = ['own-', 'other-'].map((name) => mkdtempSync(join(scratch, name)));
  for (const folder of [own, other])
    execFileSync(join(deploy, 'nats/certificates.sh'), [folder, 'server,localhost,127.0.0.1']);
  const users = parseUsers(read('nats/users.yaml'));
  const lab = nkeys.createUser();
  const keyOf = (name: string) => (name === 'lab' ? lab : nkeys.createUser()).getPublicKey();
  return {
    config: read(`nats/${file}`).replaceAll('"/etc/nats', `"${own}`),
    files: { 'users.conf': writeUsers(users, keyOf), 'lab-users.conf': writeUsers(users, keyOf, 'labs') },
    client: { authenticator: nkeyAuthenticator(lab.getSeed()), tls: { caFile: join(own, 'ca.pem') } },
    strangerTls: `tls { cert_file: "${other}/server.pem", key_file: "${other}/server-key.pem", ca_file: "${own}/ca.pem" }`,
  };
}

const deployments: Readonly<Record<string, () => Deployment>> = {
  'compose/nats-cluster.conf': () => ofCompose('compose.yaml', 'nats-1'),
  'compose/nats.conf': () => ofCompose('lab.yaml', 'nats'),
  'kubernetes/nats.yaml': ofKubernetes,
  // The unit for systemd starts this one too.
  'nats/nats-server.conf': () => ofNatsFolder('nats-server.conf'),
  'nats/single-server.conf': () => ofNatsFolder('single-server.conf'),
};

async function start(options: ServerOptions): Promise<NatsServer> {
  const server = await NatsServer.start(options);
  onTestFinished(() => server.dispose());
  return server;
}

/** Starts the servers of a deployment. Only their addresses and folders differ from the shipped ones. */
async function startOnLoopback({ config, env = {}, files = {} }: Deployment) {
  const routePorts = config.includes('port: 6222') ? await Promise.all([1, 2, 3].map(reservePort)) : [];
  const local = (text: string) =>
    text.replace(/nats-(\d)(\.nats)?:6222/g, (_, number) => `127.0.0.1:${routePorts[number % 3]}`);
  const servers = await Promise.all(
    (routePorts.length > 0 ? routePorts : [0]).map((port, i) =>
      start({
        config: `server_name: s${i}\n${local(config)}`
          .replace('port: 6222', `listen: "127.0.0.1:${port}"`)
          .replace(/^http: .*$/m, '')
          .replace(/"\/(data|var\/lib\/nats)/g, '"$FOLDER')
          .replace(/max_file_store: .*/, 'max_file_store: 1GB'),
        env: Object.fromEntries(Object.entries(env).map(([name, text]) => [name, local(text)])),
        files,
      }),
    ),
  );
  // JetStream is healthy only when the servers have let each other in.
  await waitUntilHealthy(servers);
  return { server: servers[0] as NatsServer, routePort: routePorts[0] };
}

test('every shipped configuration of a NATS server is tried, and none has another kind of port', () => {
  const shipped = readdirSync(deploy, { recursive: true, encoding: 'utf8' }).filter(
    (file) => /\.(conf|yaml)$/.test(file) && /^ *(jetstream|cluster): \{/m.test(read(file)),
  );
  expect(shipped.sort()).toEqual(Object.keys(deployments));
  expect(shipped.filter((file) => /^ *(leafnodes|gateway|websocket|mqtt|no_auth_user)\b/m.test(read(file)))).toEqual(
    [],
  );
});

describeOnEachServer('a NATS server', () => {
  test.each(Object.entries(deployments))('of %s refuses clients and peers without credentials', async (_, load) => {
    const deployment = load();
    const { server, routePort } = await startOnLoopback(deployment);
    const { tls, user } = deployment.client;
    const anybody = { servers: server.url, ...(tls && { tls }) };
    await (await connect({ ...anybody, ...deployment.client })).close();
    await expect(connect(anybody)).rejects.toThrow(/authorization violation/i);
    await expect(connect({ ...anybody, user: user ?? 'lab', pass: '' })).rejects.toThrow(/authorization violation/i);
    if (routePort === undefined) return;

    const refusal = /rid:\d+ - (authentication error|TLS route handshake error)/i;
    const strangers = [
      { credentials: '', settings: '' },
      { credentials: `troupe:${password}@`, settings: deployment.strangerTls ?? '' },
    ];
    for (const { credentials, settings } of strangers) {
      const before = server.log.length;
      const cluster = `name: troupe, listen: "127.0.0.1:${await reservePort()}", routes: ["nats://${credentials}127.0.0.1:${routePort}"]`;
      const stranger = await start({ config: `server_name: stranger\ncluster { ${cluster}\n${settings} }` });
      await expect.poll(() => server.log.slice(before), { timeout: 20_000 }).toMatch(refusal);
      await stranger.dispose();
    }
    await expect.poll(() => server.peerCount()).toBe(2);
  });
});
