/** The check of a rule gets the results of what was done, and only an assertion or the check can break the rule. */

import assert from 'node:assert/strict';
import { expect, test, vi } from 'vitest';
import type { Rule } from '../../../actors/programs/clients/node-rule.ts';
import type { HistoryEntry } from '../../../protocol/client-rules.ts';
import { answerOfError, isRule, RuleCalls } from './rule-calls.ts';

const { signal } = new AbortController();
const call = { client: 2, timeoutMs: 1 };
const throwing = (error: unknown) => () => Promise.reject(error);

test.each([
  [{ actions: {}, check() {} }, true],
  [{ actions: null, check() {} }, false],
  [{ check() {} }, false],
  [{ actions: {} }, false],
  [undefined, false],
])('%j is a rule: %s', (exported, is) => {
  expect(isRule(exported)).toBe(is);
});

test('the check gets the result of each action that is done', async () => {
  const check = vi.fn();
  const setup = vi.fn().mockRejectedValueOnce(new Error('not yet'));
  const calls = new RuleCalls({ setup, check, actions: { buy: ({ id, client }) => `${id} of ${client}` } });
  expect(calls.names).toEqual(['setup', 'check', 'action:buy']);
  await expect(calls.call('setup', call, signal)).rejects.toThrow('not yet');
  expect(calls.isSetUp).toBe(false);
  await calls.call('setup', call, signal);
  expect(calls.isSetUp).toBe(true);
  for (const id of [7, 8]) await calls.call('action:buy', { ...call, id }, signal);
  const done: HistoryEntry = { id: 7, client: 2, action: 'buy', outcome: 'done', startMs: 0, endMs: 1 };
  const late: HistoryEntry = { ...done, id: 8, outcome: 'unknown' };
  await calls.call('check', { ...call, history: [done, late] }, signal);
  expect(check.mock.calls).toEqual([[[{ ...done, result: '7 of 2' }, late]]]);
});

test.each<[Rule['actions'][string], unknown]>([
  [() => new Response('', { status: 299 }), undefined],
  [() => ({ ok: false }), undefined],
  [() => new Response('', { status: 404 }), [502, 'status 404']],
  [({ fail }) => fail('sold out'), [409, 'sold out']],
  [({ fail }) => fail(), [409, 'it has failed']],
  [throwing(new TypeError('fetch failed', { cause: new Error('closed') })), [502, 'fetch failed: closed']],
  [throwing(new TypeError('', { cause: { code: 'ECONNREFUSED' } })), [502, 'TypeError: ECONNREFUSED']],
  [throwing('a text'), [502, 'a text']],
  [() => assert.fail('too many'), [417, expect.stringMatching(/: too many$/)]],
])('the answer of action %#', async (buy, answer) => {
  const made = new RuleCalls({ check() {}, actions: { buy } }).call('action:buy', call, signal);
  expect(await made.catch((error) => answerOfError(error, 'action:buy'))).toEqual(answer);
});

test.each([
  ['    at a (/app/lib.js:3:1)\n    at b (/app/rule.mjs:12:5)\n    at c (/app/rule.mjs:40:1)', 'rule.mjs:12: no'],
  ['see /app/rule.mjs:1\n    at a (/app/lib.js:3:1)', 'rule.mjs: no'],
])('any error of the check breaks the rule, at its innermost own line: %#', (stack, text) => {
  using _ = vi.spyOn(process, 'argv', 'get').mockReturnValue(['node', '/app/rule.mjs']);
  expect(answerOfError({ message: 'no', stack }, 'check')).toEqual([417, text]);
});
