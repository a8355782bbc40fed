/** Tests of faults on several hosts over a real NATS server: every host gets the command, and ends the fault itself. */

import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { connectNats, type NatsClient } from '../../engine/nats/nats-client.ts';
import { TestHost } from '../../engine/nats/testing/hosts.ts';
import { hasNatsServer, NatsServer } from '../../engine/nats/testing/server.ts';
import { doer } from '../../engine/testing/actors.ts';
import type { ClusterInventory } from '../../faults/cluster-inventory.ts';
import { askAllHosts, type FaultClient, mergeFaults } from '../../faults/commands/fault-client.ts';
import type { FaultCommand } from '../../faults/commands/fault-command.ts';
import { HostFaults } from '../../faults/commands/host-faults.ts';
import { componentTableOf } from '../../faults/component-table.ts';
import { faultsSubject, natsFaultClient, type ServedFaults, serveFaults } from './nats-faults.ts';

const all = ['a', 'b', 'late'];
const machines = new Map(all.map((host) => [host, { zone: '', hosts: [host] }]));
const inventory: ClusterInventory = { cluster: 'c', machines, hosts: [], components: componentTableOf() };

/** A host with one machine of the same name. */
class FaultHost {
  readonly faults: HostFaults;
  readonly served: ServedFaults;
  readonly host: TestHost;

  constructor(host: TestHost) {
    this.host = host;
    this.faults = new HostFaults({ engine: host.engine, host: host.name, inventory: () => inventory });
    this.served = serveFaults(
      host.link.nats,
      'c',
      this.faults,
      async () => joined,
      async () => refresh(),
    );
  }

  static async start(name: string, server: NatsServer): Promise<FaultHost> {
    const options = { engine: { definitions: [doer] }, wire: { ownSubjects: [`c.node.${name}.>`] } };
    const host = await TestHost.start(name, [server.url], options);
    host.engine.spawn(`c.node.${name}.agent`, 'doer', {}, { machine: name });
    return new FaultHost(host);
  }

  get inForce(): string[] {
    return this.faults.inForce().map(({ id }) => id);
  }

  async stop(): Promise<void> {
    this.served.stop();
    this.faults.stop();
    await this.host.stop();
  }
}

/** The live hosts, as every host knows them. */
let joined: string[] = [];
/** What a host does to update its list of hosts. */
let refresh = (): void => {};

describe.skipIf(!hasNatsServer)('faults over NATS', () => {
  let server: NatsServer;
  let commander: NatsClient;
  let hosts: FaultClient;
  let a: FaultHost;
  let b: FaultHost;

  beforeAll(async () => {
    server = await NatsServer.start();
    joined = ['a', 'b'];
    a = await FaultHost.start('a', server);
    b = await FaultHost.start('b', server);
    commander = await connectNats({ servers: [server.url], name: 'commander' });
    hosts = natsFaultClient(commander.nats, 'c', async () => joined, 500);
    await Promise.all([a.host.settle(), b.host.settle()]);
  });
  afterEach(async () => {
    await askAllHosts(hosts, { do: 'heal', all: true });
    joined = ['a', 'b'];
  });
  afterAll(async () => {
    await Promise.all([a, b].map((one) => one?.stop()));
    await commander?.close();
    await server?.dispose();
  });

  const cut: FaultCommand = { id: 'cut', fault: { kind: 'cut', a: 'a', b: 'b' }, by: 'test', at: 1, isForever: true };

  /** Waits until a condition holds. */
  async function waitUntil(isSo: () => boolean): Promise<void> {
    while (!isSo()) await new Promise((resolve) => setTimeout(resolve, 5));
  }

  test('both sides keep a cut, their counts are added up, and both heal it', async () => {
    const from = a.host.addExternalActor('from');
    const to = b.host.addExternalActor('to');
    const told = await askAllHosts(hosts, { do: 'fault', command: cut });
    expect(told).toMatchObject({
      answers: [
        { host: 'a', did: 'begun' },
        { host: 'b', did: 'begun' },
      ],
      unansweredHosts: [],
    });
    from.send(to.address, 'thing.said', 'cut');
    to.send(from.address, 'thing.said', 'cut');
    const { answers } = await askAllHosts(hosts, { do: 'faults' });
    const [sum] = mergeFaults(answers.filter((answer) => answer.did === 'faults'));
    expect(sum).toMatchObject({ id: 'cut', touched: 2, hosts: ['a', 'b'] });
    await askAllHosts(hosts, { do: 'heal', ids: ['cut'] });
    from.send(to.address, 'thing.said', 'through');
    await waitUntil(() => to.received.length > 0);
    expect(to.received.map(({ body }) => body)).toEqual(['through']);
    expect(from.received).toEqual([]);
  });

  test('a command that NATS delivers twice is carried out once', async () => {
    const crash = JSON.stringify({
      do: 'fault',
      command: { id: 'crash', fault: { kind: 'crash', whom: 'node.b.agent' } },
    });
    const ask = () => commander.nats.request(faultsSubject('c', 'b'), crash).then((answer) => answer.json());
    expect(await ask()).toMatchObject({ did: 'done', met: ['c.node.b.agent'] });
    b.host.engine.restart('c.node.b.agent');
    expect(await ask()).toMatchObject({ did: 'done', met: ['c.node.b.agent'] });
    expect(b.host.engine.inspectActor('c.node.b.agent')).toMatchObject({ isAlive: true, incarnation: 2 });
  });

  test('a fault can name a machine that has just joined, before the other hosts know it', async () => {
    refresh = () => void machines.set('new', { zone: '', hosts: [] });
    const command: FaultCommand = { ...cut, id: 'new', fault: { kind: 'cut', a: 'a', b: 'new' } };
    const { answers } = await askAllHosts(hosts, { do: 'fault', command });
    refresh = () => {};
    machines.delete('new');
    expect(answers.map(({ did }) => did)).toEqual(['begun', 'begun']);
  });

  test('an invalid request is refused in words that a user of the nats tool can read', async () => {
    const answer = await commander.nats.request(faultsSubject('c', 'a'), 'cut node-3');
    expect(answer.json()).toMatchObject({
      host: 'a',
      did: 'refused',
      field: 'do',
      fix: 'ask for "fault", "heal", "faults" or "find"',
    });
  });

  test('a host that does not answer is named, and the others carry out the command', async () => {
    joined = ['a', 'b', 'gone'];
    expect(await askAllHosts(hosts, { do: 'fault', command: { ...cut, id: 'partly' } })).toMatchObject({
      answers: [{ host: 'a' }, { host: 'b' }],
      unansweredHosts: ['gone'],
    });
  });

  test('a host that joins later gets the faults in force from the others, and one that missed an end learns it from them', async () => {
    await askAllHosts(hosts, { do: 'fault', command: { ...cut, id: 'f1', forMs: 60_000, isForever: false } });
    await askAllHosts(hosts, { do: 'fault', command: { ...cut, id: 'f2' } });
    const late = await FaultHost.start('late', server);
    joined = ['a', 'b', 'late'];
    await late.served.catchUp();
    expect(late.inForce).toEqual(['f1', 'f2']);
    expect(late.faults.inForce()[0]?.leftMs).toBeLessThanOrEqual(60_000);
    joined = ['a', 'b'];
    await askAllHosts(hosts, { do: 'heal', ids: ['f2'] });
    expect(late.inForce).toEqual(['f1', 'f2']);
    joined = ['a', 'b', 'late'];
    await late.served.catchUp();
    expect(late.inForce).toEqual(['f1']);
    await late.stop();
  });

  test('a fault ends in time on every host while NATS is gone, and commands work when it is back', async () => {
    await askAllHosts(hosts, { do: 'fault', command: { ...cut, id: 'timed', forMs: 300, isForever: false } });
    await server.kill();
    await waitUntil(() => a.inForce.length + b.inForce.length === 0);
    expect(await askAllHosts(hosts, { do: 'faults' })).toEqual({ answers: [], unansweredHosts: ['a', 'b'] });
    await server.start();
    await waitUntil(() => [commander, a.host.link, b.host.link].every(({ isConnected }) => isConnected));
    await Promise.all([a.host.settle(), b.host.settle()]);
    expect((await askAllHosts(hosts, { do: 'faults' })).unansweredHosts).toEqual([]);
  });
});
