/** The conformance suite for the bus over NATS, on three live engines and a real server. */

import { afterAll, beforeAll, describe } from 'vitest';
import { type BusUnderTest, type Machine, testBusConformance } from '../bus/testing/conformance.ts';
import { TestHost, until } from './testing/hosts.ts';
import { hasNatsServer, NatsServer } from './testing/server.ts';

const machines = ['m1', 'm2', 'm3'] as const;

async function openNatsBus(server: NatsServer): Promise<BusUnderTest> {
  const started = await Promise.all(machines.map((name) => TestHost.start(name, [server.url])));
  const hosts = new Map<Machine, TestHost>(machines.map((name, i) => [name, started[i] as TestHost]));
  const hostOf = (name: string): TestHost => hosts.get(name as Machine) as TestHost;
  /** Waits until every engine has processed its events of the next `ms`, however late it runs. */
  const pass = async (ms: number) => {
    const ends = [...hosts.values()].map(({ engine }) => ({ engine, endMs: engine.now() + ms }));
    const hasPassed = ({ engine, endMs }: (typeof ends)[number]) => {
      engine.catchUp();
      return engine.now() >= endMs;
    };
    await until(() => ends.every(hasPassed), `${ms} ms have passed`);
  };
  return {
    addExternalActor: (machine, name, handler) => hostOf(machine).addExternalActor(name, handler),
    settle: async () => {
      // What an actor has just done takes effect in its engine's next turn, and then reaches the server in order.
      await pass(10);
      await Promise.all([...hosts.values()].map((host) => host.settle()));
    },
    until,
    pass,
    crash: ({ address }) => hostOf(address.split('.')[2] ?? '').engine.crash(address),
    loseNext: (machine, type) =>
      void hostOf(machine).engine.addMessageFault({ from: `c.node.${machine}.>`, type, count: 1 }, 'drop'),
    powerOff: async (machine) => {
      const host = hostOf(machine);
      hosts.delete(machine);
      await host.stop();
    },
    close: async () => {
      await Promise.all([...hosts.values()].map((host) => host.stop()));
    },
  };
}

describe.skipIf(!hasNatsServer)('over a real server', () => {
  let server: NatsServer;
  beforeAll(async () => {
    server = await NatsServer.start();
  });
  afterAll(() => server.dispose());

  testBusConformance('the bus over NATS', () => openNatsBus(server));
});
