/** An old mistake hides no new one with its key, and no other name makes it new. */

import { expect, test } from 'vitest';
import { judgeMistakes } from '../findings/judge.ts';
import { reportOf } from '../output/testing/made-up-reports.ts';
import { repairApplication } from '../start/repaired-application.ts';
import { ingressTo, learntShopOf, objectOf, type ShopPart } from '../testing/small-shop.ts';
import { compareWithBase, failingFindings } from './base.ts';

/** The mistakes of the workload `tickets`, or of the same under another name. */
interface Mistakes {
  readonly name?: string;
  readonly targetPort?: number | string;
  readonly selector?: object;
  readonly missingKeys?: readonly string[];
  readonly probePort?: number | string;
}

function reportWith({ name = 'tickets', targetPort = 8080, selector, missingKeys = [], probePort = 8080 }: Mistakes) {
  const settings = objectOf('v1', 'ConfigMap', `${name}-settings`, { data: { known: '1' } });
  const env = missingKeys.map((key) => ({
    name: key,
    valueFrom: { configMapKeyRef: { name: `${name}-settings`, key } },
  }));
  const part: ShopPart = {
    name,
    set: {
      'container.image': 'example.com/shop:1',
      'container.env': env,
      'container.readinessProbe.httpGet.port': probePort,
    },
    service: { ports: [{ port: 80, targetPort }], ...(selector && { selector }) },
  };
  const shop = learntShopOf([part], [ingressTo(name), settings]);
  const { seen, checked } = repairApplication(shop);
  const { findings, questions } = judgeMistakes({ mistakes: seen, flows: checked.flows, accepted: {} });
  return reportOf([...findings, ...questions], { application: shop.application, results: [] });
}

const compare = (base: Mistakes, head: Mistakes) =>
  compareWithBase(reportWith(head), reportWith(base), { ref: 'main', commit: 'abcdef0' });

const selector = { app: 'nothing' };

test.each<[string, base: Mistakes, head: Mistakes, words: string]>([
  ['a finding beside a finding', { targetPort: 'web' }, { targetPort: 'web', probePort: 'ready' }, 'the port ready'],
  ['a finding that is merged into the old one', { selector }, { selector, targetPort: 'web' }, 'the port web'],
  ['a finding in place of another', { targetPort: 'web' }, { selector }, 'selects no pods'],
  ['a finding beside a question', { targetPort: 4000 }, { targetPort: 4000, selector }, 'selects no pods'],
  ['a question beside a finding', { missingKeys: ['a'] }, { missingKeys: ['a'], targetPort: 4000 }, 'the port 4000'],
  ['a question in place of a finding', { selector }, { targetPort: 4000 }, 'the port 4000'],
  ['a question about another port', { targetPort: 4000 }, { targetPort: 4001 }, 'the port 4001'],
  ['a second missing key', { missingKeys: ['a'] }, { missingKeys: ['a', 'b'] }, 'no key b'],
  ['a finding of a renamed workload', { selector }, { name: 'seats', selector, targetPort: 'web' }, 'the port web'],
])('%s is new, and leads', (_, base, head, words) => {
  expect(failingFindings(compare(base, head))).toMatchObject([
    { sinceBase: 'new', headline: expect.stringContaining(words) },
  ]);
});

const several: Mistakes = { selector, targetPort: 4000, missingKeys: ['a', 'b'], probePort: 'ready' };

test.each<[string, head: Mistakes]>([
  ['the same mistakes', several],
  ['the same mistakes in another order', { ...several, missingKeys: ['b', 'a'] }],
  ['the same mistakes under other names', { ...several, name: 'seats' }],
  ['fewer mistakes', { missingKeys: ['b'] }],
  ['a question that the findings had hidden', { targetPort: 4000 }],
])('nothing is new with %s', (_, head) => {
  expect(failingFindings(compare(several, head))).toEqual([]);
});

test('an old finding stays in the report beside a new question', () => {
  expect(compare({ selector }, { selector, targetPort: 4000 })).toMatchObject({
    findings: [{ sinceBase: 'unchanged' }],
    questions: [{ sinceBase: 'new' }],
  });
});
