/** What a recording of several hosts says about their ends. */

import { expect, test } from 'vitest';
import type { TraceRecord } from '../../../protocol/trace/records.ts';
import { RunFacts } from './run-facts.ts';

test('a node is gone with its host, although only its kubelet was recorded', () => {
  const facts = new RunFacts(undefined, 0);
  for (const [host, clockMs] of [
    ['a', 5_000],
    ['b', 60_000],
  ] as const) {
    const address = `c.node.${host}-1.kubelet`;
    const state = { kind: 'kubelet', machine: `${host}-1` };
    facts.handleRecord({ what: 'actor.saved', atMs: clockMs, clockMs, host, address, state } as TraceRecord);
  }
  facts.finish();
  expect(['a-1', 'b-1'].map((node) => facts.hostEndOf(node, 60_000)?.what)).toEqual(['the end of host a', undefined]);
});
