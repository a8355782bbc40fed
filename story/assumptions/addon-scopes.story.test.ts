/** The assumptions of runs with users' add-ons. */

import { expect, test } from 'vitest';
import { addonWriter } from '../../cluster/testing/inline-addons.ts';
import { definition, deployment, itemsOf, play, service, textOf } from './testing/small-app.ts';

const write = addonWriter();

function playWith(fields: string, manifests: readonly object[], cluster: object = {}) {
  return play(manifests, { cluster: { addons: [write(`{ name: 'mine', ${fields} }`)], ...cluster }, end: '5s' });
}

const picky = { nodeSelector: { disk: 'ssd' }, tolerations: [{ key: 'gpu', operator: 'Exists' }] };
const replacing = (component: string) => `actor, replaces: '${component}'`;

test('a run names its add-ons, and not what they declare', () => {
  const annotations = { 'example.com/size': 'big', 'other.io/size': 'big' };
  const widget = {
    apiVersion: 'example.com/v1',
    kind: 'Widget',
    metadata: { name: 'a', annotations },
    spec: { a: 1, b: 2 },
  };
  const outcome = playWith(
    `actsOn: { 'widgets.example.com': { fields: ['spec.a'], annotations: ['example.com/*'] } }`,
    [definition('example.com', 'Widget'), widget],
  );
  expect(itemsOf(outcome)).toEqual(['addons:mine', 'annotations:other.io/size', 'fields:b']);
  expect(textOf(outcome, 'addons')).toMatch(/your add-on mine \(mine\.ts, [0-9a-f]{12}\)$/);
});

test('the scope and the settings of a replaced scheduler are gone, but the defaults of a pod are not named', () => {
  const containers = [{ name: 'a', image: 'nginx' }];
  const plain = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'plain' }, spec: { containers } };
  const settings = { 'kube-scheduler': { 'kube-api-qps': 5 } };
  const outcome = playWith(replacing('kube-scheduler'), [deployment('web', {}, picky), plain], { settings });
  expect(itemsOf(outcome)).toContain('settings:kube-scheduler.kube-api-qps');
  expect(textOf(outcome, 'fields')).toBe('the fields nodeSelector and tolerations of Deployment/web are not simulated');
});

test('beside kube-scheduler, only the pods of the other scheduler lose its scope', () => {
  const outcome = playWith(
    `flags: { name: flag.text('', '') }, actsOn: ({ name }) => ({ po: { fields: ['spec.schedulerName=' + name, 'spec.tolerations'] } })`,
    [
      deployment('web', {}, picky),
      deployment('batch', {}, { ...picky, schedulerName: 'mine' }),
      deployment('lost', {}, { schedulerName: 'nobody' }),
    ],
    { settings: { mine: { name: 'mine' } } },
  );
  expect(textOf(outcome, 'fields')).toBe('the field nodeSelector of Deployment/batch is not simulated');
  expect(textOf(outcome, 'classes')).toBe('nothing serves schedulerName=nobody of Deployment/lost');
});

test.each([
  ['kube-controller-manager', deployment('web'), 'kinds:Deployment/web'],
  [
    'kube-controller-manager',
    service('web', { loadBalancerIP: '1.2.3.4', type: 'LoadBalancer' }),
    'fields:loadBalancerIP',
  ],
  ['kube-proxy', service('web', { sessionAffinity: 'ClientIP' }), 'fields:sessionAffinity=ClientIP'],
  ['dns', service('web', { type: 'ExternalName', externalName: 'example.com' }), 'fields:externalName'],
])('without %s, case %# is named', (component, object, item) => {
  expect(itemsOf(playWith(replacing(component), [object]))).toContain(item);
});

test('an add-on serves the Ingresses of its class, and no others', () => {
  const ingresses = ['mine', 'other'].map((name) => ({
    apiVersion: 'networking.k8s.io/v1',
    kind: 'Ingress',
    metadata: { name },
    spec: { ingressClassName: name, defaultBackend: { service: { name: 'web', port: { number: 80 } } } },
  }));
  const outcome = playWith(`actsOn: { ingresses: { fields: ['spec.ingressClassName=mine'] } }`, ingresses);
  expect(itemsOf(outcome)).toEqual(['addons:mine', 'classes:ingressClassName=other']);
});

test('the autoscaler does not know the filters of an add-on', () => {
  const outcome = playWith('schedulerPlugins: { Mine: { filter() {} } }', [], { nodeGroups: [{ name: 'a', max: 1 }] });
  expect(textOf(outcome, 'autoscaler')).toContain('the default filters, not those of mine');
});
