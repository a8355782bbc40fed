/** Hosts after a night's sleep, in virtual time: they skip it together, and none leaves another behind. */

import { expect, test } from 'vitest';
import { Engine } from '../../engine/engine.ts';
import type { TimeRequest } from '../live/time-control.ts';
import { type ClockLink, controlHostsTime } from './control-clock.ts';
import { HostClock } from './host-clock.ts';
import { HostPacer } from './host-pacer.ts';
import { hostsWatchedBy } from './host-watch.ts';
import { skippableMsOf } from './nats-pacing.ts';
import { joinRequest } from './testing/example.ts';
import { type VirtualHost, VirtualHosts } from './testing/virtual-hosts.ts';

const nightMs = 8 * 3_600_000;

interface RunningHost {
  readonly host: VirtualHost;
  readonly engine: Engine;
  readonly clock: HostClock;
  readonly pacer: HostPacer;
  readonly skips: number[];
}

/** Starts the control host `a`, and the node hosts `b` and `c`. */
async function startHosts() {
  const nats = new VirtualHosts();
  const members = [await nats.found()];
  for (const name of ['b', 'c']) members.push(await nats.join(name, { request: joinRequest('', 1) }));
  const hosts = new Map<string, RunningHost>();
  for (const host of members) {
    const { name, membership } = host;
    const real = host.clock;
    await nats.time.run(membership.refresh());
    const time = { now: () => real.now(), wait: real.wait.bind(real), yield: (go: () => void) => real.wait(0, go) };
    const engine = new Engine({ seed: 1, epochMs: real.wall(), definitions: [], wall: { time } });
    const skips: number[] = [];
    engine.time.afterSkip.add((ms) => skips.push(ms));
    const pacer = new HostPacer({
      host: name,
      clock: real,
      engine,
      sent: () => ({ bytes: 0, hasPackets: false }),
      hostClock: (): HostClock => clock,
      setResting: () => {},
      send: (to, report) => hosts.get(to)?.host.clock.wait(1, () => hosts.get(to)?.pacer.handleReport(report)),
      isGone: async () => false,
    });
    const skippableMs = () => skippableMsOf(pacer, membership);
    const clock = new HostClock({ engine, membership, skippableMs, sentCount: async () => 0, print: () => {} });
    pacer.setPeers(hostsWatchedBy(membership.document, name), 2);
    host.onChange = () => clock.update();
    void engine.start();
    clock.start();
    hosts.set(name, { host, engine, clock, pacer, skips });
  }
  await nats.time.pass(1_000);
  const all = [...hosts.values()];
  const control = (request: TimeRequest) => {
    const ask: ClockLink['ask'] = async (name, asked) => hosts.get(name)?.clock.answer(asked);
    return nats.time.run(controlHostsTime({ store: nats.start('commander').store, cluster: 'c', ask }, request));
  };
  return { time: nats.time, all, control };
}

/** Lets the wall clocks of some hosts jump by a night, which is what a process on Linux sees of a sleep. */
function sleepThroughNight(hosts: readonly RunningHost[]): void {
  for (const { host } of hosts) host.clock.wallOffsetMs += nightMs;
}

function skippedHours(hosts: readonly RunningHost[]): number[][] {
  return hosts.map(({ skips }) => skips.map((ms) => Math.round(ms / 3_600_000)));
}

test('the hosts of one machine have the real time again within seconds', async () => {
  const { time, all } = await startHosts();
  sleepThroughNight(all);
  await time.pass(3_000);
  expect(skippedHours(all)).toEqual([[8], [8], [8]]);
  for (const { clock } of all) expect(clock.behindMs()).toBeLessThan(1_000);
});

test('a host whose wall clock alone is set ahead stays with the others', async () => {
  const { time, all } = await startHosts();
  sleepThroughNight(all.slice(0, 1));
  await time.pass(3_000);
  expect(skippedHours(all)).toEqual([[], [], []]);
});

test('a cluster that is paused during the night goes on where it was', async () => {
  const { time, all, control } = await startHosts();
  const { now } = await control({ do: 'pause' });
  sleepThroughNight(all);
  await time.pass(1_000);
  await control({ do: 'resume' });
  await time.pass(2_000);
  for (const { engine } of all) expect(engine.now() - now).toBeCloseTo(2_000, -3);
});
