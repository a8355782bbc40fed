/** What `troupe fault` does when the hosts of a cluster answer differently. */

import { expect, test } from 'vitest';
import type { FaultClient } from '../../faults/commands/fault-client.ts';
import type { FaultSpec } from '../../faults/commands/fault-command.ts';
import type { FaultAnswer } from '../../faults/commands/fault-requests.ts';
import { captureOutput } from '../shared/testing/captured-output.ts';
import { makeFaultCommand, sendFault } from './send-fault.ts';

const output = captureOutput();
const begun = { did: 'begun', id: 'f', words: '', touched: 0, met: [] };

/** Sends a fault to hosts that give these answers. `healed` gets the hosts that were told to heal it. */
function send(fault: FaultSpec, answers: Record<string, object>, healed: string[] = []): Promise<number> {
  const hosts: FaultClient = {
    cluster: 'c',
    hostNames: async () => Object.keys(answers),
    request: async (host, request) => {
      if (request.do === 'heal') healed.push(host);
      return { host, ...answers[host] } as FaultAnswer;
    },
  };
  return sendFault(hosts, makeFaultCommand(fault, { forMs: 1_000 }), new AbortController().signal);
}

test('a fault that one host refuses is healed on the others', async () => {
  const healed: string[] = [];
  const refused = { did: 'refused', field: 'fault.count', what: 'each host would count', fix: 'use --from' };
  await expect(send({ kind: 'lose', count: 1 }, { a: begun, b: refused }, healed)).rejects.toThrow('would count');
  expect([healed, output.out]).toEqual([['a', 'b'], '']);
});

test('a fault of the cloud is in force only where the cloud runs', async () => {
  expect(await send({ kind: 'soldOut' }, { a: { ...begun, met: ['c.host.a.cloud'] }, b: begun })).toBe(0);
  expect(output.out).toContain('  a: in force: c.host.a.cloud\n  b: no target here\n');
  await expect(send({ kind: 'soldOut' }, { b: begun })).rejects.toThrow('the cloud is not running');
});

test('a caveat is printed once', async () => {
  const answer = { ...begun, caveat: 'each host applies the rate limit separately' };
  await send({ kind: 'throttle', rate: '1Mi/s' }, { a: answer, b: answer });
  expect(output.err.split(answer.caveat)).toHaveLength(2);
});
