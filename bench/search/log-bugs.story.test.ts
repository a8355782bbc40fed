/** The search on the replicated logs: its nemesis follows the leader, and what it finds becomes a small story. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { loadBaseStory } from '../../lab/runs/explore/base-story.ts';
import { type FindingReason, reasonOfFinding } from '../../lab/runs/explore/distinct-failures.ts';
import { jobOf, replayOf } from '../../lab/runs/explore/explore.ts';
import { Explorer } from '../../lab/runs/explore/explorer.ts';
import { asPlayed, type ScheduleCandidate } from '../../lab/runs/explore/schedule.ts';
import { shrinkSchedule } from '../../lab/runs/explore/shrink-schedule.ts';
import type { Strike } from '../../lab/runs/trial/nemesis.ts';
import { TrialPlayer } from '../../lab/runs/trial/trial-player.ts';
import type { StoryAction } from '../../story/format/step.ts';
import { anomalies } from '../../story/invariants/clients/contradictions.ts';
import { type LogBug, storyOfLog } from './log-bugs.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-logs-'));
afterAll(() => rmSync(folder, { recursive: true }));

function load(name: string, program: LogBug['program'] = 'raft') {
  const file = join(folder, `${name}.yaml`);
  writeFileSync(file, JSON.stringify(storyOfLog({ name, program })));
  const world = loadBaseStory([file]);
  const player = new TrialPlayer();
  return { world, player, replay: (candidate: ScheduleCandidate) => player.play(replayOf(world, candidate), 1) };
}

const members = ['db-0', 'db-1', 'db-2'];
const cutOff = (pod: string): StoryAction => ({
  cut: { between: [{ pod }, members.filter((one) => one !== pod).map((one) => ({ pod: one }))] },
  for: '10s',
});

function strikeOf(actOf: (pod: string) => StoryAction, fields: Partial<Strike> = {}): Strike {
  return {
    acts: members.map((pod) => [actOf(pod)]),
    awaits: 'leader',
    timeoutMs: 9000,
    lingerMs: 0,
    restMs: 0,
    ...fields,
  };
}

function runWith(...strikes: Strike[]): ScheduleCandidate {
  return { schedule: [], seed: 1, nemesis: { members, strikes, fromMs: 10_000, untilMs: 30_000 } };
}

test('a nemesis hits each leader just after it says that it leads, and its steps repeat the run', () => {
  const { replay } = load('twin');
  const drawn = runWith(strikeOf(cutOff), strikeOf(cutOff), strikeOf(cutOff), strikeOf(cutOff));
  const trial = replay(drawn);
  const played = asPlayed(drawn, trial);
  const elections = (trial.histories ?? [])
    .flatMap(({ pod, lines }) =>
      lines.filter(({ text }) => text.startsWith('leads')).map(({ atMs }) => ({ pod, atMs })),
    )
    .sort((a, b) => a.atMs - b.atMs);
  expect(played.schedule.map(({ act }) => act.cut)).toEqual(elections.slice(0, 4).map(({ pod }) => cutOff(pod).cut));
  for (const [i, { atMs }] of played.schedule.entries())
    if (i > 0) expect(atMs).toBeCloseTo(elections[i]?.atMs ?? 0, -2);
  expect(replay(played)).toMatchObject({ passed: true, fingerprint: trial.fingerprint });
});

test('a nemesis does the same from a saved moment, and uses none that comes after its beginning', () => {
  const { world, player, replay } = load('twin');
  for (const sharedMs of [6500, 12_000]) player.play(jobOf(world, { schedule: [], seed: 1, sharedMs }), 1);
  const drawn = { ...runWith(strikeOf(cutOff), strikeOf(cutOff)), sharedMs: 6500 };
  expect(player.momentOf(jobOf(world, drawn), 1)?.untilMs).toBe(6500);
  expect(player.play(jobOf(world, drawn), 1).nemesis).toEqual(replay(drawn).nemesis);
});

test('a reader sees the stale read of a deposed leader, and a hundred faults shrink to that one', async () => {
  const { replay } = load('stale-read');
  const harmless = strikeOf((pod) => ({ pause: { pod }, for: '5ms' }), { timeoutMs: 0, lingerMs: 20 });
  const drawn = runWith(...Array(99).fill(harmless), strikeOf(cutOff, { awaits: 'write', lingerMs: 2000 }));
  const trial = replay(drawn);
  const candidate = asPlayed(drawn, trial);
  const reason = reasonOfFinding(trial) as FindingReason;
  expect([candidate.schedule.length, trial.violations[0]?.what]).toEqual([100, anomalies.lost]);
  expect(trial.violations[0]?.calls?.at(-1)?.client).toBeGreaterThan(members.length);
  const shrunk = await shrinkSchedule({ number: 0, times: 1, reason, candidate, trial }, async (one) => replay(one));
  expect(shrunk).toMatchObject({ isCutShort: false, candidate: { schedule: [{ act: { cut: {} } }] } });
});

test.each([
  ['repeated-datagram', [anomalies.repeated]],
  ['twin', []],
])('the search repeats the datagrams of %s', (name, found) => {
  const { world, player, replay } = load(name, 'repeated-datagram');
  const explorer = new Explorer(world.preparedStory, { seed: 1 });
  const calm = { schedule: [], seed: 1 };
  explorer.learn(calm, player.play(jobOf(world, calm), 1));
  const { candidate } = explorer.workloads?.classics.find(({ kind }) => kind === 'duplicate') ?? {};
  expect(replay(candidate as ScheduleCandidate).violations.map(({ what }) => what)).toEqual(found);
});
