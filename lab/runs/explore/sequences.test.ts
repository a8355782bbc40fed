/** The faults that a search puts in sequence: a damage with its exposure, and those of a client's connection. */

import { describe, expect, test } from 'vitest';
import { parseStory } from '../../../story/parse-story.ts';
import type { FileCall } from '../coverage/file-calls.ts';
import { Handshakes } from '../coverage/handshakes.ts';
import type { UserProcess } from '../coverage/user-process.ts';
import { Aim } from './aim.ts';
import { ConnectionSweep } from './connection-sweep.ts';
import { exposureOf, withLastExposed } from './exposure.ts';
import { RandomChoice } from './random-choice.ts';
import { type FaultTargets, linkOf } from './workload-faults.ts';

function processOf(name: string, i: number, timersMs: number[] = []): UserProcess {
  return {
    target: { pod: `${name}-${i}` },
    workload: `default/statefulset/${name}`,
    node: `${name}-node-${i}`,
    pod: { labels: {}, isRestarted: true },
    runs: 'unchanged',
    fromMs: 0,
    untilMs: Number.POSITIVE_INFINITY,
    counts: { answer: 1, call: 1, api: 0, write: 1 },
    timersMs,
  };
}

const server = processOf('db', 0);
const client = processOf('web', 0, [1000, 60_000]);
const processes = [server, processOf('db', 1), processOf('db', 2), client];

const targets: FaultTargets = {
  random: new RandomChoice(1),
  aim: new Aim(parseStory('{ "name": "db" }', { file: 'db.yaml', folder: '' })),
  processes,
  users: { write: new Set([server.workload]), api: new Set() },
  links: new Set([linkOf(server, server), linkOf(server, client)]),
  timersMs: [],
};

describe('an exposure', () => {
  const kill = { atMs: 10_000, act: { crash: { pod: 'db-0', afterFileCalls: 1 } } };

  test('lets one member lag, and then leaves only the damaged one to remember', () => {
    const [lag, restart, rest] = exposureOf(targets, [kill]);
    expect([lag?.act, restart?.act, rest?.act]).toMatchObject([
      { cut: { pod: 'db-1' }, for: '12s' },
      { crash: { node: 'db-node-0' } },
      { cut: { pod: 'db-2' } },
    ]);
    expect(lag?.atMs).toBeGreaterThan(kill.atMs);
    expect([restart?.atMs, rest?.atMs]).toEqual(Array(2).fill((lag?.atMs ?? 0) + 12_000));
  });

  test.each([
    ['a fault that damages nothing', [{ atMs: 10_000, act: { pause: { pod: 'db-0' }, for: '1s' } }]],
    ['a process without files', [{ atMs: 10_000, act: { crash: { pod: 'web-0' } } }]],
    ['the loss of a disk', [kill, { atMs: 10_000, act: { delete: 'default/persistentvolumeclaim/data-db-0' } }]],
  ])('does not follow %s', (_what, actions) => {
    expect(exposureOf(targets, actions)).toEqual([]);
  });

  test('follows the last of several kills, which lands between the commonest calls of its work', () => {
    const callOf = (number: number, times: number, phase: FileCall['phase'] = 'work'): FileCall => {
      return { process: server, what: '', file: undefined, phase, atMs: 0, number, isLast: true, times };
    };
    const calls = [callOf(1, 90), callOf(2, 3), callOf(4, 20), callOf(3, 20), callOf(6, 50, 'start')];
    const turns = ['db-1', 'db-0'].map((pod, i) => ({ atMs: 10_000 * i, act: { crash: { pod } } }));
    expect(withLastExposed(targets, turns, calls).map(({ act }) => act.crash ?? act.cut)).toEqual([
      { pod: 'db-1' },
      { pod: 'db-0', afterFileCalls: 2 },
      { pod: 'db-1' },
      { node: 'db-node-0' },
      { pod: 'db-2' },
    ]);
  });
});

test("a client's server dies at each step of the handshake, forgets it, and outlasts its long timer", () => {
  const handshakes = new Handshakes();
  handshakes.add(client, 'old', false, server, 4000);
  handshakes.add(client, 'flow', true, undefined, 5000);
  for (const [i, receiver] of [server, client, server].entries())
    handshakes.add(client, 'flow', i === 0, receiver, 5001 + i);
  handshakes.add(client, 'flow', false, server, 20_000);
  const sweep = new ConnectionSweep();
  sweep.add({ schedule: [], seed: 1 }, { processes, moments: [], handshakes: handshakes.all });
  const drawn = Array.from({ length: 6 }, () => sweep.draw(() => targets));
  expect(drawn.map((one) => one && [one.point.atMs, ...one.acts])).toEqual([
    ...[5001, 5002, 5003].map((atMs) => [atMs, { crash: { pod: 'db-0' } }]),
    [8001, { crash: { node: 'db-node-0' }, for: '100ms' }],
    [8001, { cut: { pod: 'db-0' }, for: '1m8s' }],
    undefined,
  ]);
  expect(sweep.counts).toEqual({ all: 5, untried: 0 });
});
