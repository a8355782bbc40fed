/** When a value no longer leads to what it led to at the base. */

import { describe, expect, test } from 'vitest';
import { conclusionOf, failingFindings } from '../report/base.ts';
import { findingOf } from '../update/testing/made-up-trials.ts';
import {
  claimSpec,
  configMap,
  type Edits,
  objectOf,
  readingKey,
  withConfig,
  workload,
} from '../update/testing/small-releases.ts';
import { type Circumstances, cronJob, custom, reportOn } from './testing/small-changes.ts';

const ends = {
  ...workload('db'),
  ...workload('cache'),
  config: configMap('a'),
  'config.data.B': '2',
  claim: objectOf('PersistentVolumeClaim', 'data', { spec: claimSpec() }),
  sealed: custom('bitnami.com/v1alpha1', 'SealedSecret', { encryptedData: { A: 'a' } }),
};
const volumes = [
  { name: 'data', persistentVolumeClaim: { claimName: 'data' } },
  { name: 'tmp', emptyDir: {} },
];
const volumeMounts = [
  { name: 'data', mountPath: '/data' },
  { name: 'tmp', mountPath: '/data/tmp' },
];
const env = (values: Record<string, string>) => ({
  env: Object.entries(values).map(([name, value]) => ({ name, value })),
});
const host = (DB_HOST: string) => env({ DB_HOST });
const secretKey = (name: string, key: string) => ({ env: [{ name: 'A', valueFrom: { secretKeyRef: { name, key } } }] });
const inWeb = (fields: object): Edits =>
  Object.fromEntries(Object.entries(fields).map(([name, value]) => [`container.${name}`, value]));

function resultOf(before: Edits, change: Edits, circumstances?: Circumstances): string {
  const links = failingFindings(reportOn({ ...ends, ...before }, change, circumstances)).filter(({ key }) =>
    key.startsWith('link/'),
  );
  return links.map(({ question }) => (question ? 'question' : 'finding')).join() || 'nothing';
}

describe.each<[string, (fields: object) => Edits]>([
  ['Deployment', (fields) => ({ 'pod.spec.volumes': volumes, ...inWeb({ volumeMounts, ...fields }) })],
  ['CronJob', (fields) => ({ backup: cronJob({ volumes }, { volumeMounts, ...fields }) })],
])('in a %s', (_, having) => {
  test.each<[string, string, object, object]>([
    ['a mistyped host', 'question', host('db'), host('bd')],
    ['a host outside', 'question', host('db'), host('db.example.com')],
    ['the full name', 'nothing', host('db'), host('db.default.svc.cluster.local')],
    ['another Service', 'nothing', host('db'), host('cache')],
    ['a placeholder', 'nothing', host('db'), host('some-db-host')],
    ['a variable of the shell', 'nothing', host('db'), host('$OTHER')],
    ['a host that never led anywhere', 'nothing', host('one'), host('two')],
    ['the empty fields of a chart', 'nothing', host('db'), { env: null, args: null, envFrom: null, ports: null }],
    ['a removed variable', 'nothing', host('db'), env({})],
    ['a port that the Service lacks', 'finding', { args: ['http://db:80'] }, { args: ['http://db:81'] }],
    ['the same in a variable', 'finding', env({ A_HOST: 'db', A_PORT: '80' }), env({ A_HOST: 'db', A_PORT: '81' })],
    ['a path beside the claim', 'finding', env({ DIR: '/data/a' }), env({ DIR: '/database' })],
    ['a path in a volume on top of it', 'finding', { args: ['--dir', '/data'] }, { args: ['--dir=/data/tmp/a'] }],
    ['a database file that leaves it', 'finding', env({ DB: 'sqlite:////data/a' }), env({ DB: 'sqlite:////a' })],
    ['another path in it', 'nothing', env({ DIR: '/data/a' }), env({ DIR: '/data/b' })],
    ['a missing key', 'finding', readingKey('A'), readingKey('C')],
    ['another key', 'nothing', readingKey('A'), readingKey('B')],
    ['a key that a SealedSecret lacks', 'finding', secretKey('a', 'A'), secretKey('a', 'B')],
    ['a Secret of no file', 'question', secretKey('a', 'A'), secretKey('b', 'A')],
  ])('%s gives %s', (_, result, before, after) => {
    expect(resultOf(having(before), having(after))).toBe(result);
  });
});

const listening = (port: number) => inWeb({ args: [`--port=${port}`] });
const asking = { 'container.readinessProbe.httpGet.port': 9090, 'service/web.spec.ports.0.targetPort': 9090 };
const calling = (port: string) => inWeb(env({ A_HOST: 'example.com', A_PORT: port }));
const serving = (PORT: string) => inWeb(env({ HOST: 'example.com', PORT }));
const backup = { backup: cronJob({}, host('db:80')) };

test.each<[string, string, Edits, Edits, Circumstances?]>([
  ['a port that leaves its probe', 'finding', listening(8080), listening(9090)],
  ['an address to listen on', 'finding', inWeb(env({ ADDR: ':8080' })), inWeb(env({ ADDR: ':80' }))],
  ['a port that is left behind', 'finding', listening(8080), asking],
  ['a port that moves with its probe and Service', 'nothing', listening(8080), { ...listening(9090), ...asking }],
  ['a port beside its public name', 'finding', serving('8080'), serving('9090')],
  ['the port of another program', 'nothing', calling('8080'), calling('9090')],
  [
    'a host in a ConfigMap',
    'question',
    { ...withConfig('a'), 'config.data.URL': 'http://db' },
    { 'config.data.URL': 'http://bd' },
  ],
  ["a new port of a CronJob's Service", 'finding', backup, { 'service/db.spec.ports.0.port': 81 }],
  ['a host whose Service goes too', 'nothing', inWeb(host('db')), { ...inWeb(host('bd')), 'service/db': null }],
  ['a Service of another target', 'nothing', inWeb(host('db')), inWeb(host('bd')), { other: { has: workload('bd') } }],
])('%s gives %s', (_, result, before, change, circumstances) => {
  expect(resultOf(before, change, circumstances)).toBe(result);
});

test.each([
  ['No Service matches the address bd.', 'nothing'],
  ['No pod starts.', 'question'],
])('beside the finding "%s", a mistyped host gives %s', (headline, result) => {
  const findings = [{ ...findingOf('start/web', { headline }), sinceBase: 'new' as const }];
  expect(resultOf(inWeb(host('db')), inWeb(host('bd')), { report: { findings } })).toBe(result);
});

test('one line accepts a link, and the report does not show the new value', () => {
  const accepted = { 'link/default/deployment/web/DB_HOST': 'It has moved to the cloud.' };
  const report = reportOn({ ...ends, ...inWeb(host('db')) }, inWeb(host('hunter2')), { accepted });
  expect([conclusionOf(report), report.questions.length]).toEqual(['passed', 1]);
  expect(JSON.stringify(report)).not.toContain('hunter2');
});
