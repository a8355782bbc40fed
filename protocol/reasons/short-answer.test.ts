/** The first sentence of an answer has its symptom and its cause, and nothing comes twice. */

import { expect, test } from 'vitest';
import { answerLines, newClaimsOf } from './answer-lines.ts';
import { type Cause, type CauseChain, refutedTopic } from './cause.ts';

const crash: Cause = {
  code: 'fault',
  text: 'A fault at 0:25.0: crash kube-proxy of node-1.',
  event: { kind: 'fault', what: 'crash kube-proxy of node-1', atMs: 25_000 },
};
const stale: Cause = { code: 'endpoints', text: 'The routes of node-1 were stale.' };
const answer: CauseChain = { headline: '9 requests failed.', trigger: [crash], mechanism: [stale], lasted: [] };

test('a fault is named once', () => {
  const lasted: Cause[] = [{ code: 'component', text: 'kube-proxy of node-1 was down.' }, crash];
  const reruns: Cause[] = [
    { code: 'rerun', text: 'Proven: without "crash kube-proxy of node-1" at 0:25.0, none fail.' },
  ];
  expect(answerLines({ ...answer, lasted, reruns })).toEqual([
    '9 requests failed, because of a fault at 0:25.0 (crash kube-proxy of node-1).',
    '  Mechanism  The routes of node-1 were stale.',
    '  Reruns     Proven: without the fault at 0:25.0, none fail.',
  ]);
});

test('the failure of a host is called a fault', () => {
  const trigger = [{ ...crash, event: { kind: 'host', what: 'host b died', atMs: 25_000 } }];
  const reruns: Cause[] = [{ code: 'rerun', text: 'Proven: without "host b died" at 0:25.0, none fail.' }];
  expect(answerLines({ ...answer, trigger, reruns }).at(-1)).toContain('without the fault at 0:25.0');
});

test('a trigger that a rerun has refuted is not given as the cause', () => {
  const reruns: Cause[] = [{ code: 'rerun', topic: refutedTopic, text: 'So the trigger is not the only cause.' }];
  expect(answerLines({ ...answer, reruns })[0]).toBe('9 requests failed, because the routes of node-1 were stale.');
});

test('that an object was created is not given as the cause of its own trouble', () => {
  const trigger: Cause[] = [{ code: 'change', text: 'deployment/web was created at 0:25.0.' }];
  const about = (headline: string) => answerLines({ ...answer, headline, trigger })[0];
  expect([about('deployment/web is not ready.'), about('deployment/db is not ready.')]).toEqual([
    'deployment/web is not ready, because the routes of node-1 were stale.',
    'deployment/db is not ready, because deployment/web was created at 0:25.0.',
  ]);
});

test('without a trigger, the cause is the end of the mechanism, but not its back-off', () => {
  const mechanism: Cause[] = [
    { code: 'oom', text: 'The container app was OOMKilled.' },
    { code: 'back-off', text: 'It is waiting for its next restart.' },
  ];
  expect(answerLines({ ...answer, trigger: [], mechanism })[0]).toBe(
    '9 requests failed, because the container app was OOMKilled.',
  );
});

test('what came after the symptom is not given as its cause', () => {
  expect([20_000, 26_000].map((seenMs) => answerLines({ ...answer, seenMs })[0])).toEqual([
    '9 requests failed, because the routes of node-1 were stale.',
    '9 requests failed, because of a fault at 0:25.0 (crash kube-proxy of node-1).',
  ]);
});

test('a claim is not repeated, neither in a headline nor above a second answer', () => {
  const claims = [{ text: 'no restarts', seen: '1 restart', atMs: 30_000 }];
  const bare: CauseChain = { ...answer, claims, headline: 'The expectation failed.', isOnlyClaim: true, mechanism: [] };
  expect(answerLines(bare)).toEqual(['It failed because of a fault at 0:25.0 (crash kube-proxy of node-1).']);
  expect(answerLines({ ...bare, trigger: [] }, 80, false)).toEqual([]);
  expect(newClaimsOf([bare, { ...answer, claims: structuredClone(claims) }])).toEqual([claims, []]);
});
