/**
 * Goal: no two processes are ever valid with the same claim, and once the faults end, every process that still runs is
 * valid or knows that it was replaced. No process ends in favour of one that it has replaced, and that has ended too.
 * Only when NATS loses the document may a claim be valid twice, for up to a lease.
 *
 * Method: for each seed, hosts join, take over, leave, stop and are cut off at random, over slow and lossy links.
 * `VirtualHosts` checks the claims after every step.
 */

import { expect, test } from 'vitest';
import { bucketName } from '../nats/cluster-buckets.ts';
import { HostsError } from '../nats/hosts-error.ts';
import { noResponderError, type RequestFate } from '../nats/testing/memory-nats.ts';
import { releaseHostOf } from './cluster-admin.ts';
import { joinRequest } from './testing/example.ts';
import { claimsOf, takingOver, type VirtualHost, VirtualHosts } from './testing/virtual-hosts.ts';

/** With the last four, the document is restored from a copy that is older than a takeover. */
const seeds = [...Array.from({ length: 40 }, (_, i) => i + 1), 768, 944, 3906, 4508];
const names = ['a', 'b', 'c', 'd'];

/** Runs one seed. Returns all its processes. */
async function runSeed(seed: number, loseData?: (hosts: VirtualHosts) => void): Promise<VirtualHost[]> {
  const hosts = Object.assign(new VirtualHosts(seed), { isClustered: seed % 2 === 0 });
  const { time, random, processes } = hosts;
  const pick = <Item>(items: readonly Item[]) => items[Math.floor(random.next() * items.length)] as Item;
  const fates: RequestFate[] = [
    { lose: 'request' },
    { lose: 'reply' },
    { requestDelayMs: 1_900 },
    { requestDelayMs: 7_000 },
    { replyDelayMs: 1_900 },
    { error: noResponderError() },
  ];
  const makeLossy = ({ store }: VirtualHost) => {
    store.fate = () => (random.next() < 0.1 ? pick(fates) : undefined);
  };
  const running = new Set([await hosts.found()]);
  const unexpected: unknown[] = [];
  const refused = (error: unknown) => void (error instanceof HostsError || unexpected.push(error));
  const start = (options: Parameters<VirtualHost['join']>[0]) => {
    const host = hosts.start(pick(names));
    makeLossy(host);
    host.onLost = () => unexpected.push(...findEndedHolders(hosts, host));
    host.join(options).then(() => running.add(host), refused);
  };
  const actions: ((host: VirtualHost) => void)[] = [
    () => start({ request: joinRequest(pick(['', 'apiserver', 'dns']), 2) }),
    (host) => start(takingOver(host.name)),
    (host) => start(takingOver(host.name)),
    (host) => void releaseHostOf(hosts.connect(), 'c', host.name).catch(refused),
    (host) => void (!host.clock.isStopped && running.delete(host) && host.membership.leave().catch(refused)),
    (host) => {
      pick([() => host.clock.stop(), () => host.clock.suspend()])();
      // Often it wakes at about the time when its lease expires.
      time.wait(pick([5_000, 17_000, 18_000, 19_000, 30_000]) + 2_000 * random.next(), () => host.clock.resume());
    },
    (host) => {
      host.cutOff();
      time.wait(10_000 + 20_000 * random.next(), () => host.heal());
    },
    makeLossy,
    () => loseData?.(hosts),
  ];
  for (let step = 0; step < 30; step++) {
    const alive = [...running].filter((host) => !hasEnded(host));
    pick(actions)(pick(alive.length > 0 ? alive : processes));
    await time.pass(pick([10, 1_000, 10_000]) * random.next());
  }
  for (const host of processes) host.heal();
  await time.pass(90_000);
  if (unexpected.length > 0) throw new Error(unexpected.join('; '));
  // Hosts that only have nodes cannot restore anything.
  if (hosts.document === undefined || hosts.streams.size < 2) return processes;
  for (const host of running) {
    const entry = hosts.document.hosts[host.name];
    const hasClaim = entry?.id === host.membership.process.id && `${claimsOf(host.name, entry)}` === `${host.claims}`;
    // If all who knew of a takeover are gone, the restored document names the replaced process, like any that has died.
    const isForgotten = hasEnded(host) && (hosts.document.restoredFrom ?? 0) >= host.membership.joinedAtChange;
    const runs = hasClaim && !isForgotten;
    expect([host.name, host.isValid, hasEnded(host)]).toEqual([host.name, runs, !runs]);
  }
  return processes;
}

const hasEnded = ({ events }: VirtualHost) => events.includes('lost');

/** Describes the earlier processes that have ended, and to which the document gives a claim of this one. */
function findEndedHolders({ processes, document }: VirtualHosts, loser: VirtualHost): string[] {
  return processes
    .filter((other) => hasEnded(other) && other.membership.joinedAtChange < loser.membership.joinedAtChange)
    .filter(({ name, membership }) => {
      const entry = document?.hosts[name];
      return entry?.id === membership.process.id && claimsOf(name, entry).some((one) => loser.claims.includes(one));
    })
    .map(({ name }) => `${loser.name} ends in favour of ${name}, which has ended: ${loser.reason}`);
}

test.each([
  ['processes and links fail', undefined],
  ['NATS also loses the leases', (hosts: VirtualHosts) => void hosts.streams.delete(bucketName('c', 'leases'))],
  ['NATS also loses everything', (hosts: VirtualHosts) => Object.assign(hosts, { overlapMaxMs: 20_000 }).loseStore()],
])('claims stay apart when %s', async (_, loseData) => {
  const events = new Set<string>();
  const failures: string[] = [];
  for (const seed of seeds) {
    const processes = await runSeed(seed, loseData).catch((error) => void failures.push(`seed ${seed}: ${error}`));
    for (const host of processes ?? []) events.add(host.events.join(' '));
  }
  expect(failures).toEqual([]);
  // The runs reach both ends of an uncertain lease.
  expect([...events]).toEqual(expect.arrayContaining(['uncertain confirmed', 'uncertain lost']));
});
