/**
 * Tests of the rerun of a recorded run: it is equal where nothing changed, and otherwise shows the first difference.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import type { ActorDefinition } from '../../protocol/actor.ts';
import type { ObjectCreate, ObjectDelete } from '../../protocol/messages/api.ts';
import type { MessageSent } from '../../protocol/trace/records.ts';
import { rerunAndCompare } from './compared-rerun.ts';
import { checkDeterminism, NondeterminismError } from './determinism-check.ts';
import { readRecordedRun } from './recorded-run.ts';
import { type RecordDifference, RerunDivergedError } from './rerun-comparison.ts';
import { castWith, recordShortRun } from './testing/short-run.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-rerun-'));
const path = join(folder, 'run.troupe');
afterAll(() => rmSync(folder, { recursive: true }));

describe('a recorded run', () => {
  test.each(['inputs', 'messages', 'full'] as const)('of level %s is repeated by its rerun', (level) => {
    const fingerprint = recordShortRun(path, level);
    const { rerun, records } = rerunAndCompare(readRecordedRun(path));
    expect(rerun.fingerprint).toBe(fingerprint);
    expect(rerun.checkpoints).toBe(2);
    if (level === 'inputs') expect(records).toBe(0);
    else expect(records).toBeGreaterThan(1000);
  });

  test.each([rerunAndCompare, checkDeterminism])('leaves no real process behind: %o', (playAgain) => {
    const owned = new Set<object>();
    const definitions = castWith('kubelet', 'renewLease', (self) => {
      const process = { release: () => void owned.delete(process) };
      owned.add(process);
      self.own(process);
    });
    recordShortRun(path, 'inputs', { cast: definitions });
    expect(owned.size).toBeGreaterThan(0);
    owned.clear();
    playAgain(readRecordedRun(path), { definitions });
    expect(owned.size).toBe(0);
  });

  test('with machines that come and go with their Nodes is repeated', () => {
    const metadata = { name: 'new', annotations: { 'troupe/machine': 'true' } };
    const fingerprint = recordShortRun(path, 'messages', {
      play: (engine, { apiserver }, user) => {
        const object = { apiVersion: 'v1', kind: 'Node', metadata };
        user.request<ObjectCreate>(apiserver, 'object.create', { resource: 'nodes', object });
        engine.runFor(10_000);
        expect(engine.actors('c.node.new.kubelet')).toHaveLength(1);
        user.request<ObjectDelete>(apiserver, 'object.delete', { resource: 'nodes', name: 'new' });
        engine.runFor(2_000);
        expect(engine.actors('c.node.new.>')).toEqual([]);
      },
    });
    expect(rerunAndCompare(readRecordedRun(path)).rerun.fingerprint).toBe(fingerprint);
  });

  test('differs at the first message that a changed actor sends', () => {
    recordShortRun(path, 'messages');
    const changed = castWith('kubelet', 'renewLease', (self) => self.send('c.client.nobody', 'kubelet.changed', 1));
    const { recorded, rerun } = divergenceOf(() => rerunAndCompare(readRecordedRun(path), { definitions: changed }));
    expect((rerun as MessageSent).message).toMatchObject({ type: 'kubelet.changed', from: 'c.node.node-1.kubelet' });
    expect(recorded).toBeDefined();
  });
});

describe('an actor that is not deterministic is named', () => {
  test('when it reads a real clock', () => {
    expect(
      nondeterministicActorIn(
        castWith('kubelet', 'renewLease', (self) => self.log('info', `${process.hrtime.bigint()}`)),
      ),
    ).toBe('c.node.node-1.kubelet');
  });

  test('when it depends on the order of a Map that outlives a run', () => {
    const met = new Map<number, boolean>();
    const cast = castWith('kubelet', 'handleChanges', (self) => {
      met.set(self.now(), true);
      self.send('c.client.nobody', 'order.told', [...met.keys()].at(-1));
    });
    expect(nondeterministicActorIn(cast)).toBe('c.node.node-1.kubelet');
  });

  test('and the actors of Troupe are deterministic', () => {
    recordShortRun(path, 'inputs');
    expect(checkDeterminism(readRecordedRun(path)).happenings).toBeGreaterThan(1000);
  });
});

function divergenceOf(play: () => unknown): RecordDifference {
  try {
    play();
  } catch (error) {
    if (error instanceof RerunDivergedError) return error.difference;
    throw error;
  }
  throw new Error('the runs are the same');
}

/** Returns the actor that is not deterministic in a run with these definitions. */
function nondeterministicActorIn(cast: readonly ActorDefinition[]): string | undefined {
  recordShortRun(path, 'inputs');
  const { header, entries } = readRecordedRun(path);
  const inputs = entries.filter((entry) => 'deed' in entry);
  try {
    checkDeterminism({ header, entries: inputs }, { definitions: cast });
  } catch (error) {
    if (error instanceof NondeterminismError) return (error.first ?? error.second)?.who;
    throw error;
  }
  return undefined;
}
