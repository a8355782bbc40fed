/** Which findings are listed as one bug. */

import { expect, test } from 'vitest';
import type { StoryAction } from '../../../story/format/step.ts';
import { clientHistory, clientsServed, clientsTested } from '../../../story/invariants/cluster/clients.ts';
import type { DistinctFailure } from './distinct-failures.ts';
import { groupByBug } from './same-bug.ts';

const kill = { crash: { pod: 'db-0' } };
const cut = { cut: { pod: 'db-0' } };
const pause = { pause: { pod: 'db-0' } };
const fill = { fill: { pod: 'db-0' } };

function findingOf(group: string, detail: string, acts: readonly StoryAction[], lastLine?: string) {
  return {
    reason: { group, what: detail, symptom: `${group}: ${detail}` },
    candidate: { seed: 1, schedule: acts.map((act) => ({ atMs: 0, act })) },
    trial: { crashLogs: lastLine && [{ pod: 'db-0', exitCode: 1, lines: [lastLine] }] },
  } as unknown as DistinctFailure;
}
const wrong = (anomaly: string, ...acts: StoryAction[]) => findingOf(clientHistory.name, anomaly, acts);
const down = (act: StoryAction, lastLine?: string) => findingOf(clientsServed.name, '', [act], lastLine);

test.each([
  ['two contradictions after the same harm', wrong('lost', cut, cut), wrong('order', pause), '1 0'],
  ['one contradiction, with a needless fault', wrong('lost', cut, kill), wrong('lost', cut), '1 0'],
  ['two contradictions after different harms', wrong('lost', kill), wrong('order', fill, kill), '0, 1'],
  ['one contradiction after different harms', wrong('lost', kill), wrong('lost', cut), '0, 1'],
  ['a contradiction and an outage', wrong('lost', kill), down(kill), '0, 1'],
  ['one crash after different harms', down(kill, 'bad record 7'), down(fill, 'bad record 9'), '0 1'],
  ['two crashes after the same harm', down(kill, 'bad record'), down(kill, 'no manifest'), '0, 1'],
  ['one outage that two checks notice', down(kill), findingOf(clientsTested.name, '', [kill]), '0 1'],
])('%s', (_, first, second, expected) => {
  const groups = groupByBug([first, second].map((one, number) => ({ ...one, number })));
  expect(groups.map((group) => group.map(({ number }) => number).join(' ')).join(', ')).toBe(expected);
});
