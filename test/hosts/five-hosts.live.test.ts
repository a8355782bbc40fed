/**
 * Goal: a cluster on five hosts keeps working while hosts, the network and NATS fail. Three hosts have a control plane,
 * two have 10 nodes each, and there are three NATS servers.
 *
 * Method: everything runs in containers with addresses of their own. After each fault the cluster must converge again.
 * Meanwhile clients use the API of all three control hosts. Their calls must be linearizable, and no acknowledged write
 * is lost.
 */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { checkLinearizability } from '../../protocol/linearizability.ts';
import type { TestContainer } from './container.ts';
import { type NatsServer, useContainers } from './container-set.ts';
import { eventually } from './eventually.ts';
import { KubeClient, RegisterClients, registerModel } from './register-clients.ts';

const nodesPerHost = 10;
const containers = useContainers();
let nats: NatsServer[] = [];
const control: TestContainer[] = [];
const workers: TestContainer[] = [];
/** Records the messages of all hosts, from the moment when all are there. */
let recorder: TestContainer | undefined;
const file = '/data/run.troupe';
const apiClients = new Map<TestContainer, KubeClient>();
const registerClients = new RegisterClients(() => [...apiClients.values()]);

const urls = () => nats.map(({ container }) => `nats://${container.name}:4222`).join(',');
const started = /Ctrl-C ends it/;

/** Returns an API client for a control host that runs. */
function anyApiClient(): KubeClient {
  const [open] = control.filter(({ isRunning }) => isRunning).map((box) => apiClients.get(box));
  if (open === undefined) throw new Error('no door is open');
  return open;
}

async function startControl(n: number): Promise<void> {
  const name = `control-${n}`;
  const all = ['--nats', urls(), '--allow-open-nats', '--name', name, '--listen', '0.0.0.0', '--port', '6443'];
  const args =
    n === 1
      ? ['up', ...all, '--control-plane', '3', '--nodes', '0']
      : ['cluster', 'join', ...all, '--role', 'control-plane'];
  // The first host waits for a majority of the etcd members, while the others join.
  const home = { '/home/troupe/.local/state': containers.volume(`${name}-state`) };
  control[n - 1] = await containers.troupe(name, args, n === 1 ? /joined/ : started, { volumes: home });
}

/** Waits until all nodes are ready, and the expected number of guestbook pods. */
async function untilConverged(situation: string): Promise<void> {
  await eventually(`${situation}: all nodes are ready`, async () => {
    const { items } = await anyApiClient().get('/api/v1/nodes');
    return items.length === 2 * nodesPerHost && items.every((node: WithConditions) => readyStatusOf(node) === 'True')
      ? true
      : undefined;
  });
  await eventually(`${situation}: all replicas are ready`, async () => {
    const { items } = await anyApiClient().get('/api/v1/namespaces/default/replicationcontrollers');
    const isWhole = ({ spec, status }: WithReplicas) => status?.readyReplicas === spec.replicas;
    return items.length > 0 && items.every(isWhole) ? true : undefined;
  });
}

interface WithConditions {
  status: { conditions: { type: string; status: string }[] };
}

/** Returns the status of the condition Ready. */
function readyStatusOf({ status }: WithConditions): string | undefined {
  return status.conditions.find(({ type }) => type === 'Ready')?.status;
}

interface WithReplicas {
  metadata: { name: string };
  spec: { replicas: number };
  status?: { readyReplicas?: number };
}

/** Adds replicas to a workload, which gives work to the whole control plane. */
async function scale(name: string, by: number): Promise<void> {
  const path = `/api/v1/namespaces/default/replicationcontrollers/${name}/scale`;
  await eventually(`${name} is scaled`, async () => {
    const { spec } = await anyApiClient().get(path);
    const patch = { spec: { replicas: spec.replicas + by } };
    const { code } = await anyApiClient().call('PATCH', path, patch, 'application/merge-patch+json');
    return code === 200 ? true : undefined;
  });
}

async function applyGuestbook(): Promise<void> {
  const folder = join(import.meta.dirname, '..', '..', 'experiments', 'manifests', 'guestbook');
  for (const file of readdirSync(folder)) {
    const documents = parseAllDocuments(readFileSync(join(folder, file), 'utf8')).map((document) => document.toJS());
    for (const object of documents.flatMap((one) => one.items ?? [one])) {
      const resource = object.kind === 'Service' ? 'services' : 'replicationcontrollers';
      await anyApiClient().ensure(`/api/v1/namespaces/default/${resource}`, object);
    }
  }
}

beforeAll(async () => {
  nats = await containers.natsCluster(3);
  for (const server of nats)
    await eventually(`${server.container.name} knows a leader`, () => server.jetStreamLeader());
  await startControl(1);
  await Promise.all([startControl(2), startControl(3)]);
  await control[0]?.until(started);
  for (const box of control) apiClients.set(box, await KubeClient.forHost(box));
  const joinWords = ['cluster', 'join', '--nats', urls(), '--allow-open-nats'];
  const args = (name: string) => [...joinWords, '--name', name, '--nodes', String(nodesPerHost)];
  const both = ['workers-1', 'workers-2'].map((name) => containers.troupe(name, args(name), started));
  workers.push(...(await Promise.all(both)));
  recorder = await containers.troupe('recorder', ['trace', 'record', '--nats', urls(), '-o', file], /host \S+ records/);
  // The hosts begin in any order, with a warning between them when one is slow to answer.
  for (const { name } of [...control, ...workers]) await recorder.until(new RegExp(`host ${name} records`));
  await applyGuestbook();
  await registerClients.start();
});

afterAll(() => {
  for (const one of apiClients.values()) one.close();
});

test('the guestbook runs on five hosts', async () => {
  await untilConverged('at first');
});

test.each([1, 2, 3])('control host %i is killed: the others continue, and it returns with its data', async (n) => {
  const host = control[n - 1] as TestContainer;
  await host.kill();
  await scale('frontend', 2);
  await host.start();
  await untilConverged(`control host ${n} was killed`);
});

test('a host with nodes is cut off for a minute, and the cluster recovers', async () => {
  const [host] = workers as [TestContainer];
  const cutAt = performance.now();
  await host.disconnect();
  const areGivenUp = async () => {
    const { items } = await anyApiClient().get('/api/v1/nodes');
    return items.filter((node: WithConditions) => readyStatusOf(node) === 'Unknown').length === nodesPerHost
      ? true
      : undefined;
  };
  // A new leader of the controller-manager waits the full 40 s from its start before it marks a node.
  await eventually('its nodes are given up', areGivenUp);
  await eventually('a minute is over', () => (performance.now() - cutAt > 60_000 ? true : undefined));
  await host.connect();
  await scale('frontend', 1);
  await untilConverged('it is plugged in again');
  expect(host.said).toMatch(/cut off from the other hosts/);
});

test('the cluster survives the restart of one NATS server and the death of another', async () => {
  const [first, second] = nats as [NatsServer, NatsServer];
  await first.container.stop();
  await first.container.start();
  for (const server of nats)
    await eventually(`${server.container.name} has caught up`, async () => (await server.isHealthy()) || undefined);
  await scale('frontend', 1);
  await untilConverged('a NATS server was restarted');
  await second.container.kill();
  await scale('frontend', 1);
  await untilConverged('a NATS server was killed');
});

test('one recording has the messages of every host, from before and after it was killed', async () => {
  expect(await recorder?.stop()).not.toBe(undefined);
  expect(recorder?.said).toMatch(/messages of 5 hosts/);
  const volumes = { '/data': containers.volume('recorder') };
  const reader = await containers.troupe('reader', ['trace', 'info', file], /^MESSAGES/m, { volumes });
  await reader.ended();
  const [, begun] = /host\.begun +(\d+)/.exec(reader.said) ?? [];
  // Once for each of the five hosts, and again for three of them.
  expect(Number(begun)).toBeGreaterThanOrEqual(8);
  expect(reader.said).toMatch(/raft\.append/);
  expect(reader.said).not.toMatch(/damage/i);
});

test('all client calls are linearizable, and no acknowledged write is lost', async () => {
  await registerClients.stop();
  const { verdict } = checkLinearizability(registerClients.calls, registerModel);
  expect(verdict).toBe('linearizable');
  const { items } = await anyApiClient().get('/api/v1/namespaces/default/configmaps?labelSelector=note%3Dyes');
  const kept = new Set(items.map(({ metadata }: WithReplicas) => metadata.name));
  expect(registerClients.notes.filter((name) => !kept.has(name))).toEqual([]);
  expect(registerClients.calls.length).toBeGreaterThan(50);
});
