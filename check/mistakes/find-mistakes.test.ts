/** Tests which mistakes the manifests show, and that what the files merely lack is none. */

import { expect, test } from 'vitest';
import { flowsOf } from '../../story/application/play/flows.ts';
import { findWorkloads } from '../../story/application/play/workloads.ts';
import { claimOf, ingressTo, learntShopOf, objectOf, type ShopPart, withDisk } from '../testing/small-shop.ts';
import { findMistakes } from './find-mistakes.ts';

function mistakesIn(part: Partial<ShopPart>, more: readonly object[]) {
  const { manifests, application } = learntShopOf(
    [{ name: 'storefront', ...part }],
    [ingressTo('storefront'), ...more],
  );
  const workloads = findWorkloads(application, manifests);
  return findMistakes({ manifests, application, workloads, flows: flowsOf(application) });
}

const fromKey = (reference: object) => ({
  set: { 'container.env': [{ name: 'A', valueFrom: { secretKeyRef: { name: 'keys', key: 'a', ...reference } } }] },
});
const secret = (stringData: object) => objectOf('v1', 'Secret', 'keys', { stringData });
const service = (name: string, selector: object, port: number) =>
  objectOf('v1', 'Service', name, { spec: { selector, ports: [{ port }] } });
const policy = (...ingress: object[]) =>
  objectOf('networking.k8s.io/v1', 'NetworkPolicy', 'closed', { spec: { podSelector: {}, ingress } });
const fromNamespace = (name: string) => ({ from: [{ namespaceSelector: { matchLabels: { name } } }] });
const fromPods = (app: string) => ({ from: [{ podSelector: { matchLabels: { app } } }] });
const fromSetting = {
  set: { 'container.env': [{ name: 'A', valueFrom: { configMapKeyRef: { name: 'keys', key: 'a' } } }] },
};
const annotated = (annotation: string) => ({
  ...objectOf('v1', 'ConfigMap', 'keys', { data: { b: '1' } }),
  metadata: { name: 'keys', annotations: { [annotation]: 'a' } },
});
const budget = (name: string, app: string, spec: object = { maxUnavailable: 1 }) =>
  objectOf('policy/v1', 'PodDisruptionBudget', name, { spec: { ...spec, selector: { matchLabels: { app } } } });
const route = (name: string, port: number) =>
  objectOf('gateway.networking.k8s.io/v1', 'HTTPRoute', 'r', { spec: { rules: [{ backendRefs: [{ name, port }] }] } });
const target = (targetPort: unknown) => ({ service: { ports: [{ port: 80, targetPort }] } });
const noBudget = { budget: null };

type Row = [title: string, part: Partial<ShopPart>, more: object[], words?: string];

test.each<Row>([
  ['a selector', { service: { selector: { name: 'shop' } } }, [], 'The Service storefront selects no pods'],
  ['a named target port', target('web'), [], 'go to the port web'],
  ['the port of a probe', { set: { 'container.readinessProbe.httpGet.port': 'web' } }, [], 'uses the port web'],
  ['the port of a route', {}, [route('storefront', 443)], 'leads to the port 443'],
  ['the Service of a route', {}, [route('storfront', 80)], 'leads to the Service storfront'],
  ['a key', fromKey({}), [secret({ b: '1' })], 'the Secret keys has no key a'],
  ['a policy without rules', {}, [policy()], 'shuts clients out'],
  ['a policy for another port', {}, [policy({ ports: [{ port: 80 }] })], 'shuts clients out'],
  ['a budget', noBudget, [budget('keep', 'storfront')], 'budget keep selects no pods'],
  ['a disk for two pods', { set: withDisk }, [claimOf()], 'share the claim data'],
])('%s is a finding', (_, part, more, words = '') => {
  const found = mistakesIn(part, more).map(({ headline, question }) => ({ headline, question }));
  expect(found).toEqual([{ headline: expect.stringContaining(words), question: undefined }]);
});

test.each<Row>([
  ['an undeclared target port', target(8081), [], 'Does storefront listen on port 8081?'],
  ['a policy for a name that only contains a known one', {}, [policy(fromNamespace('hongkong'))], 'Is your ingress'],
  ['a policy for pods that sound like a controller', {}, [policy(fromPods('payment-gateway'))], 'Is your ingress'],
  ['a key beside an unknown annotation', fromSetting, [annotated('example.com/generated-by')], 'Does a controller add'],
  ['a policy for an unknown namespace', {}, [policy(fromNamespace('edge'))], 'Is your ingress controller'],
  [
    'a policy beside one of Cilium',
    {},
    [policy(), objectOf('cilium.io/v2', 'CiliumNetworkPolicy', 'c')],
    'another kind',
  ],
  ['a budget with other labels', noBudget, [budget('keep', 'other')], 'Is the budget keep meant'],
  ['a local volume for two pods', { set: withDisk }, [claimOf({ storageClassName: 'local-path' })], 'Is data a disk'],
])('%s is a question', (_, part, more, words = '') => {
  expect(mistakesIn(part, more).map(({ question }) => question)).toEqual([expect.stringContaining(words)]);
});

test.each<Row>([
  [
    'a target port of 0',
    { service: { ports: [{ port: 80, targetPort: 0 }] }, set: { 'container.ports.0.containerPort': 80 } },
    [],
  ],
  ['a missing Secret', fromKey({}), []],
  ['a Secret that is filled later', fromKey({}), [secret({})]],
  ['an optional key', fromKey({ optional: true }), [secret({ b: '1' })]],
  ['a route to a Service of another repository', {}, [route('payments', 80)]],
  ["a Service for an operator's pods", {}, [service('db', { cluster: 'db' }, 5432)]],
  ['a Service for the pod that is elected', {}, [service('storefront-svc', { app: 'storefront', role: 'master' }, 80)]],
  ['a budget for a chart that is left out', noBudget, [budget('cache', 'redis')]],
  ['a policy that admits an ingress controller', {}, [policy(fromNamespace('ingress-nginx'))]],
  ['a policy that admits the pods of one', {}, [policy(fromPods('traefik'))]],
  ['a policy that admits all namespaces', {}, [policy({ from: [{ namespaceSelector: {} }] })]],
  ['a key that is copied in', fromSetting, [annotated('replicator.v1.mittwald.de/replicate-from')]],
  ['a claim that the files lack', { set: withDisk }, []],
])('%s is no mistake', (_, part, more) => {
  expect(mistakesIn(part, more)).toEqual([]);
});

test('a corrected budget does not block drains', () => {
  const fixWith = (minAvailable: number) =>
    mistakesIn(noBudget, [budget('storefront', 'x', { minAvailable })])[0]?.fix?.changes.map(({ value }) => value);
  const selector = { matchLabels: { app: 'storefront' } };
  expect([fixWith(1), fixWith(2)]).toEqual([[selector], [selector, null, 1]]);
});
