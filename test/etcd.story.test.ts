/**
 * Goal: etcd loses its leader again and again while the guestbook story runs, and then two of three members. No
 * acknowledged write is lost, and no API server misses, repeats or reorders a change.
 *
 * Method: a recorder sees every message of the shipped story. A watch on all keys of etcd reports every revision. So
 * the revisions that each API server receives must count up one by one, and must include every acknowledged write.
 */

import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Recorder } from '../engine/core/recorder.ts';
import type { ObjectChanged, RequestSucceeded } from '../protocol/messages/api.ts';
import type { KeyChanged } from '../protocol/messages/etcd.ts';
import { loadStory } from '../story/load-story.ts';
import { playStory } from '../story/play/play-story.ts';

const story = join(import.meta.dirname, '..', 'experiments', 'etcd-members.yaml');
const silentReporter = { begin: () => {}, line: () => {}, table: () => {}, end: () => {} };
const writeTypes = new Set(['object.create', 'object.replace', 'object.patch']);

/** The writes and changes that a recorder has seen in a run. */
class ObservedWrites {
  /** The revisions that each API server received, in order. */
  readonly revisions = new Map<string, number[]>();
  /** The changed keys of each revision, as the API servers received them. All reports of one revision must be equal. */
  readonly told = new Map<number, Set<string>>();
  /** The acknowledged writes, each as the object's resourceVersion and name. */
  readonly acknowledged = new Set<string>();
  /** The resourceVersions that each watch of an API server delivered, in order. */
  readonly watched = new Map<string, number[]>();
  readonly #asked = new Set<string>();

  readonly recorder: Recorder = {
    sent: ({ type, from, request }) => {
      if (writeTypes.has(type)) this.#asked.add(`${from} ${request}`);
    },
    delivered: (message, receiver) => {
      if (message.type === 'key.changed') this.#takeRevision(message as KeyChanged, receiver);
      else if (message.type === 'object.changed') this.#takeChange(message as ObjectChanged, receiver);
      else if (message.type === 'request.succeeded' && this.#asked.has(`${receiver} ${message.request}`)) {
        const { kind, metadata } = (message as RequestSucceeded).body.object;
        // The reply to a binding is a Status, which has no version.
        if (kind !== 'Status') this.acknowledged.add(`${metadata.resourceVersion} ${metadata.name}`);
      }
    },
  };

  #takeRevision({ body }: KeyChanged, receiver: string): void {
    listAt(this.revisions, receiver).push(body.revision);
    const keys = body.events.map(({ type, kv }) => `${type} ${kv.key} ${kv.modRevision}`).join();
    const reports = this.told.get(body.revision);
    if (reports === undefined) this.told.set(body.revision, new Set([keys]));
    else reports.add(keys);
  }

  #takeChange({ body, stream }: ObjectChanged, receiver: string): void {
    if (body.type === 'BOOKMARK' || body.type === 'ERROR') return;
    listAt(this.watched, `${receiver} ${stream}`).push(Number(body.object.metadata.resourceVersion));
  }
}

function listAt(lists: Map<string, number[]>, key: string): number[] {
  const existing = lists.get(key);
  if (existing !== undefined) return existing;
  const created: number[] = [];
  lists.set(key, created);
  return created;
}

test('every acknowledged write is delivered, and each revision once and in order', () => {
  const observed = new ObservedWrites();
  const outcome = playStory(loadStory([story], { seed: 2 }), silentReporter, { begin: () => observed.recorder });
  expect(outcome.stop).toBeUndefined();
  expect(observed.revisions.size).toBe(3);
  for (const revisions of observed.revisions.values()) {
    expect(revisions.length).toBeGreaterThan(300);
    const first = revisions[0] as number;
    expect(revisions).toEqual(revisions.map((_, i) => first + i));
  }
  for (const [revision, reports] of observed.told) expect([revision, reports.size]).toEqual([revision, 1]);
  for (const versions of observed.watched.values()) {
    expect(versions).toEqual([...new Set(versions)].sort((a, b) => a - b));
  }
  const lost = [...observed.acknowledged].filter((one) => {
    const [version, name] = one.split(' ') as [string, string];
    const [keys = ''] = observed.told.get(Number(version)) ?? [];
    return !keys.includes(`/${name} `);
  });
  expect(observed.acknowledged.size).toBeGreaterThan(250);
  expect(lost).toEqual([]);
});
