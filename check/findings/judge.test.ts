/** Tests which made-up losses are findings or questions, and their order. */

import { expect, test } from 'vitest';
import type { CheckInput } from '../check-application.ts';
import type { WiringMistake } from '../mistakes/mistake.ts';
import { bedOf, lossesOf, type MadeUpLosses, onePodLosses } from '../testing/made-up-losses.ts';
import { claimOf, ingressTo, learntShopOf, objectOf, type ShopPart, shopOf, withDisk } from '../testing/small-shop.ts';
import { judge, judgeMistakes } from './judge.ts';

function judged(
  shop: Pick<CheckInput, 'manifests' | 'application'>,
  harsh: MadeUpLosses = {},
  kind = harsh,
  abrupt: string[] = [],
) {
  const bed = bedOf(shop);
  const losses = { kind: lossesOf(bed, kind), harsh: lossesOf(bed, harsh) };
  const rest = {
    pods: [],
    fixes: new Map(),
    abrupt: new Set(abrupt),
    seed: 1,
    accepted: {},
    mistakes: [],
    flows: bed.checked.flows,
  };
  const { findings, questions, results } = judge({ bed, losses, ...rest });
  return {
    findings,
    questions,
    results,
    keys: findings.map(({ key }) => key),
    asked: questions.map(({ question }) => question),
  };
}

const single = (set: object = {}, more: object[] = []) =>
  learntShopOf([{ name: 'ui', set: { 'spec.replicas': 1, ...set } }], more);
const keda = (minReplicaCount: number) =>
  objectOf('keda.sh/v1alpha1', 'ScaledObject', 'ui', { spec: { scaleTargetRef: { name: 'ui' }, minReplicaCount } });

test('all that one pod costs is one finding, which ranks below a rollout that loses as much each time', () => {
  expect(judged(single(), { ...onePodLosses, 'rollout/ui': 9 })).toMatchObject({
    keys: ['rollout/ui', 'node/ui'],
    asked: [],
  });
});

test('a loss under the harsh guesses alone is a question', () => {
  const { keys, asked } = judged(shopOf([{ name: 'ui' }, { name: 'cart' }]), { 'rollout/cart': 2 }, {});
  expect([keys, asked]).toEqual([[], ['Does ui retry failed calls to cart for a few seconds?']]);
});

test.each<[ShopPart['call'], string]>([
  [{ need: 'unsure' }, 'Does ui fail a request when ads does not answer?'],
  [{ isAssumed: true }, 'Does ui need ads, which nothing is known to call?'],
])('a loss behind the call %j is a question', (call = {}, question) => {
  expect(judged(shopOf([{ name: 'ui' }, { name: 'ads', call }]), { 'rollout/ads': 9 })).toMatchObject({
    keys: [],
    asked: [question],
  });
});

test.each<[object, object[], string]>([
  [{ 'spec.replicas': null }, [], 'Does something else scale ui?'],
  [{}, [keda(0)], 'Is ui meant to scale down to one pod?'],
  [{ 'spec.strategy': { type: 'Recreate' } }, [], 'Can two pods of ui run at once?'],
])('one pod with %j may be a choice', (set, more, question) => {
  expect(judged(single(set, more), onePodLosses)).toMatchObject({ keys: [], asked: [question] });
});

test('KEDA owns the replicas', () => {
  expect(bedOf(single({}, [keda(3)])).workloads).toMatchObject([{ replicas: 3 }]);
});

test('Recreate is a question, and SQLite without a volume a finding', () => {
  const set = { 'spec.strategy': { type: 'Recreate' }, 'container.env': [{ name: 'SQLITE_PATH', value: '/data/a' }] };
  expect(judged(single(set), { 'rollout/ui': { seconds: 9, wasEmpty: true } })).toMatchObject({
    keys: ['data/ui'],
    asked: ['Can an old and a new pod of ui run at once?'],
  });
});

test('the rollout of a single store counts only if it hangs', () => {
  const shop = single({ ...withDisk, 'container.image': 'redis:7' }, [claimOf()]);
  expect(judged(shop, { 'rollout/ui': 5 }).keys).toEqual([]);
  expect(judged(shop, { 'rollout/ui': { isUnfinished: true } }).findings).toMatchObject([
    { key: 'rollout/ui', advice: expect.stringContaining('Recreate') },
  ]);
});

test('a Service behind the entry ranks by its whole loss, unless rates say that few clients need it', () => {
  const losses = { 'rollout/ui': 3, 'rollout/stock': 7 };
  expect(judged(shopOf([{ name: 'ui' }, { name: 'stock' }]), losses).keys).toEqual(['rollout/stock', 'rollout/ui']);
  const rare = shopOf([
    { name: 'ui', call: { rate: 100 } },
    { name: 'stock', call: { rate: 10 } },
  ]);
  expect(judged(rare, losses).keys).toEqual(['rollout/ui', 'rollout/stock']);
});

test('a tool of the team ranks below what users need', () => {
  const shop = learntShopOf([{ name: 'admin' }, { name: 'ui' }], [ingressTo('admin'), ingressTo('ui')]);
  expect(judged(shop, { 'rollout/admin': 20, 'rollout/ui': 5 }).keys).toEqual(['rollout/ui', 'rollout/admin']);
});

test.each([
  ['http://basket', []],
  ['http://payments', []],
  ['http://bakset', ['No Service in these files matches the address bakset that ui uses.']],
  ['http://basket:8080', ['No Service in these files matches the address basket:8080 that ui uses.']],
])('the address %s is a finding only if it just misses a Service', (value, headlines) => {
  const ui = { name: 'ui', set: { 'container.env': [{ name: 'BASKET_URL', value }] } };
  expect(judged(learntShopOf([ui, { name: 'basket' }])).findings.map(({ headline }) => headline)).toEqual(headlines);
});

test('a probe on a port that nothing declares is a question', () => {
  expect(judged(single({ 'container.readinessProbe.httpGet.port': 8081 })).asked).toEqual([
    'Does ui listen on port 8081?',
  ]);
});

test('no story has the value of a Secret or a variable', () => {
  const secret = objectOf('v1', 'Secret', 'keys', { stringData: { key: 'hush-1' } });
  const env = [
    { name: 'KEY', valueFrom: { secretKeyRef: { name: 'keys', key: 'key' } } },
    { name: 'PASSWORD', value: 'hush-2' },
  ];
  const set = { 'container.env': env, 'container.args': ['--token=hush-3'] };
  const { findings } = judged(shopOf([{ name: 'ui', set }], [secret]), { 'rollout/ui': 9 });
  expect(findings[0]?.story).toContain('kind: Deployment');
  expect(JSON.stringify(findings)).not.toContain('hush');
});

test('an eviction is part of the finding on rollouts, unless those stop all pods first', () => {
  expect(judged(shopOf([{ name: 'ui' }]), { 'rollout/ui': 9, 'pod/ui': 2 }).keys).toEqual(['rollout/ui']);
  const recreated = shopOf([{ name: 'ui', set: { 'spec.strategy': { type: 'Recreate' } } }]);
  expect(judged(recreated, { 'rollout/ui': { seconds: 9, wasEmpty: true }, 'pod/ui': 2 })).toMatchObject({
    keys: ['pod/ui'],
    asked: ['Can an old and a new pod of ui run at once?'],
  });
});

const pair = shopOf([{ name: 'ui' }, { name: 'cart' }]);
const empty = { seconds: 9, wasEmpty: true };
const hung = { isUnfinished: true };

test.each<[string, string, MadeUpLosses[string], boolean]>([
  ['one failed request may be luck', 'rollout/ui', 0.2, false],
  ['two at the entry are not', 'rollout/ui', 0.4, true],
  ['a caller may cover 1.5 s with retries', 'rollout/cart', 1.5, false],
  ['but no more', 'rollout/cart', 1.6, true],
  ['nor a rollout that hangs', 'rollout/cart', hung, true],
])('under the kind guesses, %s', (_, key, kind, isFinding) => {
  expect(judged(pair, { [key]: 9 }, { [key]: kind }).keys).toEqual(isFinding ? [key] : []);
});

test.each<[string, MadeUpLosses[string], MadeUpLosses[string], object]>([
  ['ends', 4.04, 2, { isLasting: false, loss: { kind: 2, harsh: 4 }, weight: 302, chain: ['ui'], isAssumed: false }],
  ['never finishes', hung, hung, { isLasting: true, weight: 500 }],
  [
    'keeps failing requests',
    { seconds: 9, isStuck: true },
    { seconds: 9, isStuck: true },
    { isLasting: true, weight: 90_000 },
  ],
  ['hangs only under the harsh guesses', hung, 2, { isLasting: false }],
])('a rollout that %s', (_, harsh, kind, finding) => {
  expect(judged(pair, { 'rollout/ui': harsh }, { 'rollout/ui': kind }).findings).toMatchObject([finding]);
});

test.each<[string, number, MadeUpLosses, string[]]>([
  ['a blocked drain of a single pod', 1, { ...onePodLosses, 'drain/ui': hung }, ['drain/ui', 'node/ui']],
  [
    'a single pod that is never replaced',
    1,
    { ...onePodLosses, 'node/ui': { ...empty, ...hung } },
    ['node/ui', 'pod/ui'],
  ],
  ['a single pod whose node was not lost', 1, { 'pod/ui': empty, 'drain/ui': empty }, ['drain/ui', 'pod/ui']],
  ['two pods that go together', 2, onePodLosses, ['drain/ui', 'node/ui', 'pod/ui']],
  ['a drain that loses what an eviction does', 2, { 'drain/ui': 2, 'pod/ui': 2 }, ['pod/ui']],
  ['an eviction beside a rollout that hangs', 2, { 'rollout/ui': hung, 'pod/ui': 2 }, ['pod/ui', 'rollout/ui']],
  ['an eviction and a rollout that both leave no pod', 2, { 'rollout/ui': empty, 'pod/ui': empty }, ['rollout/ui']],
])('the findings of %s', (_, replicas, losses, keys) => {
  expect(judged(shopOf([{ name: 'ui', set: { 'spec.replicas': replicas } }]), losses).keys.sort()).toEqual(keys);
});

test('a question about rollouts does not absorb a finding about evictions', () => {
  const harsh = { 'rollout/ui': 9, 'pod/ui': 9 };
  expect(judged(pair, harsh, { 'pod/ui': 9 })).toMatchObject({ keys: ['pod/ui'], questions: [{ key: 'rollout/ui' }] });
  expect(judged(pair, harsh, {})).toMatchObject({ keys: [], questions: [{ key: 'rollout/ui' }] });
});

function judgedMistakes(given: [workload: string, Partial<WiringMistake>][], accepted = {}) {
  const bed = bedOf(pair);
  const mistakes = given.map(([name, fields]) => {
    const workload = bed.workloads.find((one) => one.name === name);
    return { workload, scenario: 'start', headline: 'Wrong.', explanation: 'Why.', ...fields } as WiringMistake;
  });
  return judgeMistakes({ mistakes, flows: bed.checked.flows, accepted });
}

test('what is broken from the start comes first, beginning at the entry', () => {
  const { findings } = judgedMistakes(
    [
      ['ui', { scenario: 'budget' }],
      ['cart', {}],
      ['ui', {}],
    ],
    { 'start/cart': 'known' },
  );
  expect(findings).toMatchObject([
    { key: 'start/ui', isLasting: true, chain: ['ui'], isAssumed: false },
    { key: 'start/cart', isLasting: true, chain: ['ui', 'cart'], accepted: 'known' },
    { key: 'budget/ui', isLasting: false, weight: 60 },
  ]);
  expect(findings[0]).not.toHaveProperty('accepted');
});

test('of several mistakes with one key, a finding stays and names the other findings', () => {
  const judged = judgedMistakes([
    ['ui', { headline: 'Maybe.', question: '?' }],
    ['ui', {}],
    ['ui', { headline: 'Worse.' }],
  ]);
  expect(judged).toMatchObject({ findings: [{ headline: 'Wrong.', explanation: 'Why. Also: Worse.' }], questions: [] });
});

test('each scenario that was played has a result, also without a loss', () => {
  expect(judged(pair, { 'pod/ui': 0, 'rollout/cart': 9 }).results.map(({ key }) => key)).toEqual([
    'pod/ui',
    'rollout/cart',
  ]);
});

test.each<[ShopPart['facts'], string[], object[]]>([
  [{ onSigterm: 'exit' }, ['ui'], [{ key: 'rollout/ui', isLasting: false, weight: 30, headline: expect.any(String) }]],
  [{ onSigterm: 'exit' }, [], []],
  [{}, ['ui'], []],
])(
  'requests in flight count if the server is known to drop them (%j) and a run has lost some (%j)',
  (facts = {}, abrupt, found) => {
    const { findings, questions } = judged(shopOf([{ name: 'ui', facts }]), {}, {}, abrupt);
    expect([...findings, ...questions]).toMatchObject(found);
  },
);

test.each<[MadeUpLosses[string], string[]]>([
  [hung, ['drain/ads']],
  [{ ...hung, seconds: 9 }, []],
])('a blocked drain behind an unsure call is certain unless it is about lost requests: %j', (loss, keys) => {
  const shop = shopOf([{ name: 'ui' }, { name: 'ads', call: { need: 'unsure' } }]);
  expect(judged(shop, { 'drain/ads': loss }).keys).toEqual(keys);
});

test('a blocked drain is a finding for a workload that no client needs', () => {
  expect(judged(pair, { 'drain/cart': { ...hung, flow: undefined } }).findings).toMatchObject([
    { chain: [], isAssumed: false, weight: 60 },
  ]);
});

test('a loss behind an assumed call weighs half', () => {
  const shop = shopOf([{ name: 'ui' }, { name: 'ads', call: { isAssumed: true } }]);
  expect(judged(shop, { 'rollout/ads': 2 }).questions).toMatchObject([{ isAssumed: true, weight: 100 }]);
});

test('the finding on a single pod weighs its evictions and its node together', () => {
  const shop = shopOf([{ name: 'ui', set: { 'spec.replicas': 1 } }]);
  expect(judged(shop, { ...onePodLosses, 'rollout/ui': 1 }).findings).toMatchObject([
    { key: 'node/ui', weight: 0.5 * 360 + 12 * 9 },
    { key: 'rollout/ui', weight: 100, story: expect.stringContaining('no request fails') },
  ]);
});

test('the rollout of a store with two replicas counts', () => {
  const { findings, questions } = judged(shopOf([{ name: 'ui', facts: { role: 'store' } }]), { 'rollout/ui': 5 });
  expect([...findings, ...questions].map(({ key }) => key)).toContain('rollout/ui');
});
