/**
 * Goal: whatever fails in whatever order, three servers give up no store that could work, never elect a leader without
 * their data, and all serve again once the failures have ended. A cluster that has seen its successor stays down.
 *
 * Method: seeded orders of mishaps in virtual time. A failure prints the commands, which `testdata/` takes as a script.
 */

import { expect, test } from 'vitest';
import { seedOf, splitRandom } from '../../../engine/hash/random.ts';
import { runCommand } from './testing/commands.ts';
import { VirtualServers } from './testing/virtual-servers.ts';

const seeds = Array.from({ length: 100 }, (_, seed) => seed);
const healing = ['mend a b', 'mend a c', 'mend b c', 'free-disk a b c', 'start a b c'];

/** Returns commands with pauses of all lengths, from a part of a request to more than a store may be stuck. */
function drawMishaps(seed: number, count: number): string[] {
  const random = splitRandom(seedOf(String(seed)), 1, 0, 0);
  const pick = (...choices: string[]) => choices[random.below(choices.length)] as string;
  const one = () => pick('a', 'b', 'c');
  const two = () => pick('a b', 'a c', 'b c');
  const draw = () => {
    const name = one();
    return pick(
      ...[one, one, two, () => 'a b c'].map((whom) => `start ${whom()}`),
      ...[one, two].map((whom) => `kill ${whom()}`),
      `stop ${one()}`,
      `kill ${name}\ndamage ${name}\nstart ${name}`,
      `${pick('cut', 'mend', 'mend')} ${two()}`,
      `${pick('fill-disk', 'free-disk', 'free-disk')} ${one()}`,
      `fail-write ${one()}`,
    );
  };
  const pause = () => `pass ${pick('0.01', '0.03', '0.3', '1', '3', '8', '40')}s`;
  return Array.from({ length: count }, () => [...draw().split('\n'), pause()]).flat();
}

async function play(commands: readonly string[], isFormed = true) {
  const servers = new VirtualServers(isFormed);
  for (const line of commands) await runCommand(servers, line);
  const states = servers.machines.map(({ life }) => life?.state);
  const unexpected = servers.lines.filter((line) => line.includes('has failed'));
  return { servers, outcome: { states, violations: [...servers.violations, ...unexpected] } };
}

const allServing = { states: ['serving', 'serving', 'serving'], violations: [] };

test.each(seeds)('three servers recover with seed %i', async (seed) => {
  const version = seed % 2 === 0 ? [] : ['use-nats-2.9'];
  const commands = [...version, 'start a b c', ...drawMishaps(seed, 30), ...healing, 'pass 150s'];
  const { servers, outcome } = await play(commands);
  expect(outcome, commands.join('\n')).toEqual(allServing);
  expect(new Set(servers.machines.map(({ record, store }) => `${record.generation} ${store}`)).size).toBe(1);
});

test.each(seeds.slice(0, 30))('three servers form one cluster with seed %i', async (seed) => {
  const mishaps = drawMishaps(seed, 8).filter((line) => !line.startsWith('damage'));
  const commands = ['start a', 'pass 1s', 'enrol b c', ...mishaps, ...healing, 'pass 60s'];
  expect((await play(commands, false)).outcome, commands.join('\n')).toEqual(allServing);
});

test.each(seeds.slice(0, 30))('an old pair stays down with seed %i, also when its successor is gone', async (seed) => {
  const withoutC = (lines: string[]) => lines.map((line) => (line.startsWith('start') ? line.replace(' c', '') : line));
  const before = [
    'start a b c',
    ...drawMishaps(seed, 8),
    'kill c',
    'show c successor',
    ...withoutC(healing),
    'pass 3s',
  ];
  const { servers } = await play(before);
  await runCommand(servers, 'show c nothing');
  servers.lines.length = 0;
  for (const line of withoutC([...drawMishaps(seed + 100, 15), ...healing, 'pass 5s'])) await runCommand(servers, line);
  expect(servers.lines.filter((line) => !/: (superseded|warning: this cluster was restored.*)$/.test(line))).toEqual(
    [],
  );
  expect(servers.machines.map(({ life, upFromMs }) => upFromMs ?? life?.state)).toEqual([
    'superseded',
    'superseded',
    undefined,
  ]);
});
