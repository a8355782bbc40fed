/** The list of assumptions leads with what can change the verdict, hides no cause, and raises no false alarm. */

import { expect, test } from 'vitest';
import { findIncompleteCauses } from '../verdict.ts';
import { assumptionsOf, commonAssumptions, linesOf } from './assumption.ts';
import { definition, deployment, itemsOf, play, service } from './testing/small-app.ts';

const redis = { image: 'redis', ports: [{ containerPort: 6379 }] };
const shelf = [deployment('shelf', redis), service('shelf', { ports: [{ port: 80, targetPort: 6379 }] })];

test('an undescribed call comes first once its Service was disrupted, and the usual lines become one', () => {
  const desk = deployment('desk', { env: [{ name: 'SHELF_ADDR', value: 'shelf:80' }] });
  const cluster = { images: [{ image: 'example.com/unused', workload: {} }] };
  const story = [{ at: '8s', scale: { 'deployment/shelf': 0 } }];
  const linesWith = (more: object) => linesOf(play([desk, ...shelf], { cluster, ...more }).assumptions);
  expect(linesWith({}).map(({ name }) => name)).toEqual(['unused-images', 'calls', 'as usual']);
  expect(linesWith({ story })).toMatchObject([
    { name: 'calls', effect: 'Deployment/shelf was disrupted, and no caller noticed; real callers may fail' },
    { name: 'unused-images' },
    { text: 'example.com/desk starts in 0.5 s (unknown-images); redis behaves as modeled (catalogue-images)' },
  ]);
});

test.each([
  ['CiliumNetworkPolicy', true, ['kinds']],
  ['CiliumNetworkPolicy', false, []],
  ['CiliumNode', true, []],
])('a %s that nothing enforces, with traffic: %s', (kind, hasTraffic, names) => {
  const custom = { apiVersion: 'cilium.io/v1', kind, metadata: { name: 'a' } };
  const manifests = [definition('cilium.io', kind), custom, deployment('web'), service('web')];
  const traffic = hasTraffic ? [{ name: 'a', to: 'http://web/', rate: '1/s' }] : [];
  const causes = findIncompleteCauses(play(manifests, { traffic }));
  expect(causes.map(({ name }) => name)).toEqual(names);
});

test('a failed story names the assumptions about what is not ready', () => {
  const web = deployment('web', { image: 'nginx', readinessProbe: { httpGet: { port: 8080 } } });
  const { assumptions } = play([web], { expect: [{ ready: 'all' }] });
  expect(linesOf(assumptions)[0]?.effect).toBe('Deployment/web is not ready at the end, perhaps only for this reason');
});

test.each([
  [['sh', '-c', 'sleep 99; curl -fsS http://shelf/'], false],
  [['curl', 'http://shelf/'], false],
  [['bash', '-ec', 'get() { timeout 5 wget -qO- "$1"; }; while true; do get http://shelf/; sleep 1; done'], false],
  [['sh', '/scripts/call.sh'], false],
  [['sh', '-c', 'until curl http://shelf/; do sleep 1; done; exec server'], true],
  [['sh', '-c', 'export STORE=shelf:80; ./start.sh'], true],
])('%j may make calls that are not simulated: %s', (command, isNamed) => {
  const data = { 'call.sh': '#!/bin/sh\ncurl http://shelf/' };
  const scripts = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'scripts' }, data };
  const container = { command, volumeMounts: [{ name: 'v', mountPath: '/scripts' }] };
  const caller = deployment('caller', container, { volumes: [{ name: 'v', configMap: { name: 'scripts' } }] });
  expect(itemsOf(play([scripts, caller, ...shelf])).includes('calls:shelf')).toBe(isNamed);
});

test.each([
  ['all of a ConfigMap', {}, {}, {}, true],
  ['another key by its items', {}, { items: [{ key: 'redis.conf', path: 'a' }] }, {}, false],
  ['another key by its subPath', {}, {}, { subPath: 'redis.conf' }, false],
  ['the configuration of a proxy, as a database', redis, {}, {}, false],
])('a container that mounts %s', (_, image, source, mount, isNamed) => {
  const data = { 'haproxy.cfg': 'server a shelf:80', 'redis.conf': 'port 6379' };
  const shared = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'shared' }, data };
  const container = { ...image, volumeMounts: [{ name: 'v', mountPath: '/v', ...mount }] };
  const caller = deployment('caller', container, {
    volumes: [{ name: 'v', configMap: { name: 'shared', ...source } }],
  });
  expect(itemsOf(play([shared, caller, ...shelf])).includes('calls:shelf')).toBe(isNamed);
});

test('a test of a variable that is not set asks for no file', () => {
  const readinessProbe = { exec: { command: ['bash', '-c', '[[ -f $PASSWORD_FILE ]] && exit 1; true'] } };
  expect(itemsOf(play([deployment('cache', { ...redis, readinessProbe })]))).toEqual([]);
});

test('a sentence counts only what has the same cause, in a run and in a lab', () => {
  const probe = (subject: string, text: string) => ({ name: 'probes' as const, subject, text: `${subject} ${text}` });
  const omissions = [probe('Pod/a', 'is deaf'), probe('Pod/b', 'is deaf'), probe('Pod/c', 'is mute')];
  expect(assumptionsOf(omissions)[0]?.text).toBe('Pod/a is deaf (likewise Pod/b); Pod/c is mute');
  const runs = [0, 2, 0].map((i) => ({ assumptions: assumptionsOf(omissions.slice(i, i + 1)) }));
  expect(commonAssumptions(runs)).toEqual([{ name: 'probes', text: 'Pod/a is deaf; Pod/c is mute' }]);
});
