/**
 * Tests that the hosts' notes lead to what has failed. A small model of a network writes the notes: it knows only which
 * machines, servers and links work, and nothing of how they are read.
 */

import { describe, expect, test } from 'vitest';
import type { HostNote } from '../hosts/host-notes.ts';
import { findFaults } from './network-faults.ts';
import { NetworkLog } from './network-log.ts';
import type { HostAbsence } from './outage.ts';

/** The machine of the server that each host uses at first. A host has its machine's name, and `a` to `c` are control hosts. */
type Layout = Readonly<Record<string, string>>;
/** What is broken from second 10 to 20. */
interface Broken {
  readonly power?: string;
  readonly cable?: string;
  readonly server?: string;
  readonly link?: string;
}

const isControl = (host: string) => host <= 'c';

function diagnose(layout: Layout, { power, cable, server, link }: Broken): string[] {
  const log = new NetworkLog();
  const hosts = Object.keys(layout);
  const used = { ...layout };
  /** When each connection or peer of a host was last heard. */
  const heardMs = new Map<string, number>();
  for (let ms = 0; ms <= 30_000; ms += 250) {
    const isBroken = ms >= 10_000 && ms < 20_000;
    const isDead = (machine: string) => machine === power && ms >= 10_000;
    const reaches = (x: string, y: string) =>
      !isDead(x) &&
      !isDead(y) &&
      (x === y || !isBroken || !(x === cable || y === cable || link === x + y || link === y + x));
    const answers = (host: string, at = used[host] as string) => reaches(host, at) && !(isBroken && at === server);
    const observe = (host: string, key: string, isHeard: boolean, lost: HostNote, back: HostNote) => {
      const silentMs = ms - (heardMs.get(host + key) ?? -Infinity);
      if (isHeard ? silentMs > 1_500 : silentMs === 1_500) log.handleNote(host, isHeard ? back : lost, ms);
      if (isHeard) heardMs.set(host + key, ms);
    };
    for (const host of hosts.filter((one) => !isDead(one))) {
      if (ms - (heardMs.get(host) ?? ms) >= 2_500)
        used[host] = Object.values(layout).find((at) => answers(host, at)) ?? (used[host] as string);
      const at = used[host] as string;
      observe(
        host,
        '',
        answers(host),
        { is: 'disconnected', how: 'silent', agoMs: 1_500 },
        { is: 'connected', machine: host, server: at, address: at, isLocal: at === host },
      );
      for (const other of hosts.filter((one) => one !== host && [one, host].some(isControl))) {
        const isHeard = answers(host) && answers(other) && reaches(at, used[other] as string);
        observe(host, other, isHeard, { is: 'unheard', host: other, agoMs: 1_500 }, { is: 'heard', host: other });
      }
    }
  }
  const absences = hosts
    .filter((host) => host === power)
    .map((host) => ({ host, how: 'died', fromMs: 9_600, toMs: undefined }) as const);
  return findFaults(log, { absences, isControl, isRecorded: (host, atMs) => host !== power || atMs < 9_600 }).map(
    ({ what }) => what,
  );
}

describe.each(['aa', 'ab', 'ac', 'ba', 'bb', 'bc', 'ca', 'cb', 'cc'])(
  'three servers, with v and w at %s',
  ([v = '', w = '']) => {
    const layout = { a: 'a', b: 'b', c: 'c', v, w };

    test('nothing is found where nothing has failed', () => {
      expect(diagnose(layout, {})).toEqual([]);
    });

    test.each(['a', 'b', 'c'])('the mishaps of machine %s', (x) => {
      const hasWitness = v === x || w === x;
      expect(diagnose(layout, { power: x })).toEqual([
        hasWitness ? `machine ${x} went down, with host ${x} and a NATS server` : `host ${x} died`,
      ]);
      expect(diagnose(layout, { cable: x })).toEqual([
        `machine ${x} lost its network, with host ${x} and a NATS server`,
      ]);
      expect(diagnose(layout, { server: x })).toEqual([`the NATS server at ${x} stopped answering`]);
    });

    test.each(['ab', 'ac', 'bc'])('the link %s', (link) => {
      expect(diagnose(layout, { link })).toEqual([
        `the link between the NATS server at ${link[0]} and the NATS server at ${link[1]} was cut`,
      ]);
    });

    test('the mishaps of a machine with nodes', () => {
      expect(diagnose(layout, { power: 'v' })).toEqual(['host v died']);
      expect(diagnose(layout, { cable: 'v' })).toEqual(['host v lost its link']);
      expect(diagnose(layout, { link: `v${v}` })).toEqual([
        `the link between host v and the NATS server at ${v} was cut`,
      ]);
    });
  },
);

test.each<[Layout, Broken[], string]>([
  [
    { a: 's', v: 's' },
    [{ power: 's' }, { cable: 's' }, { server: 's' }],
    'the NATS server at s failed, or the network to it',
  ],
  [
    { a: 's', v: 't' },
    [{ server: 't' }, { link: 'vt' }],
    'the NATS server at t failed, or the link between it and host v',
  ],
  [{ a: 'a', v: 'a' }, [{ cable: 'a' }, { cable: 'v' }], 'the link between host v and the NATS server at a was cut'],
])('in %j, the records cannot tell %j apart, so none is blamed', (layout, mishaps, what) => {
  for (const broken of mishaps) expect(diagnose(layout, broken)).toEqual([what]);
});

test('a full folder is a fault, and so are leases that NATS does not store, once for all hosts', () => {
  const log = new NetworkLog();
  log.handleNote('a', { is: 'unwritable' }, 1_000);
  log.handleNote('a', { is: 'writable' }, 5_000);
  for (const host of ['a', 'b']) log.handleNote(host, { is: 'fenced' }, 60_000);
  expect(findFaults(log, { absences: [], isControl, isRecorded: () => true })).toMatchObject([
    { what: "NATS did not store the hosts' leases", absences: [{ host: 'a' }, { host: 'b' }] },
    { what: 'host a could not write to its data folder', fromMs: 1_000, toMs: 5_000 },
  ]);
});

/** Returns the faults for some notes, which follow the first connections of a layout. */
function faultsAfter(layout: Layout, notes: readonly [number, string, HostNote][], absences: HostAbsence[] = []) {
  const log = new NetworkLog();
  for (const [host, server] of Object.entries(layout)) log.handleNote(host, connected(host, server), 0);
  for (const [ms, host, note] of notes) log.handleNote(host, note, ms);
  return findFaults(log, { absences, isControl, isRecorded: () => true }).map(({ what }) => what);
}

function connected(host: string, server: string): HostNote {
  const own = isControl(host) && { ownServer: host };
  return { is: 'connected', machine: host, server, address: server, isLocal: server === host, ...own };
}

test('a silence that goes on for a moment at another server is no second cut', () => {
  const faults = faultsAfter({ a: 'a', b: 'b', c: 'c' }, [
    [5_000, 'a', { is: 'unheard', host: 'c', agoMs: 0 }],
    [5_000, 'c', { is: 'unheard', host: 'a', agoMs: 0 }],
    [5_400, 'c', { is: 'disconnected', how: 'closed', agoMs: 0 }],
    [5_400, 'c', { is: 'cut', host: 'a' }],
    [5_400, 'c', connected('c', 'b')],
    [6_800, 'a', { is: 'heard', host: 'c' }],
    [6_800, 'c', { is: 'heard', host: 'a' }],
  ]);
  expect(faults).toEqual(['the link between the hosts a and c was cut']);
});

test('a short stall does not explain a connection that stays lost long after it', () => {
  const notes: [number, string, HostNote][] = [
    [6_000, 'v', { is: 'disconnected', how: 'silent', agoMs: 0 }],
    [24_000, 'v', connected('v', 'a')],
  ];
  expect(faultsAfter({ a: 'a', v: 'a' }, notes, [{ host: 'a', how: 'stalled', fromMs: 3_000, toMs: 6_000 }])).toEqual([
    'host a stalled',
    'the link between host v and the NATS server of a was cut',
  ]);
});
