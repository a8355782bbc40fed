/** Which requests clients keep sending while one commit replaces another. */

import { expect, test } from 'vitest';
import type { ServiceCall } from '../../story/application/application.ts';
import { flowsOf } from '../../story/application/play/flows.ts';
import type { CheckedApplication } from '../setup/test-bed.ts';
import { callingApi, checkedOf, type Edits, narrowerService, renamed, workload } from './testing/small-releases.ts';
import { transitionOf } from './transition.ts';

function withCalls(edits: Edits, need: ServiceCall['need']): CheckedApplication {
  const checked = checkedOf(edits);
  const application = { ...checked.application, calls: checked.application.calls.map((call) => ({ ...call, need })) };
  return { ...checked, application, flows: flowsOf(application) };
}

const newName = { 'service/web.metadata.name': 'site' };
const elsewhere = { 'web.metadata.namespace': 'test', 'service/web.metadata.namespace': 'test' };
const newCallee = {
  ...callingApi,
  'service/api.metadata.name': 'backend',
  'container.env.0.value': 'http://backend:80',
};
const otherWorkload = { ...workload('stock'), 'service/stock': null, 'service/web.spec.selector.app': 'stock' };

test.each<[string, Edits, Edits, ServiceCall['need'], Record<string, string | null>, string[]]>([
  ['unchanged flows go on', callingApi, callingApi, 'required', { web: 'web', api: 'api' }, []],
  [
    'a call does not continue as that of another caller',
    callingApi,
    { ...workload('web', 'stock'), ...workload('stock', 'api'), ...workload('api') },
    'required',
    { web: 'web', api: null },
    [],
  ],
  ['an optional call is not made', callingApi, callingApi, 'optional', { web: 'web' }, []],
  ['an unsure call goes on if it stays', callingApi, callingApi, 'unsure', { web: 'web', api: 'api' }, []],
  ['an unsure call ends if the head drops it', callingApi, {}, 'unsure', { web: 'web' }, []],
  [
    'old pods go on with a required call that the head drops',
    callingApi,
    {},
    'required',
    { web: 'web', api: null },
    [],
  ],
  ['a call is followed to a renamed Service', callingApi, newCallee, 'required', { web: 'web', api: 'backend' }, []],
  ['clients stay with a Service that selects another workload', {}, otherWorkload, 'required', { web: 'web' }, []],
  ['clients are routed to a renamed entry', {}, newName, 'required', { web: 'site' }, ['web']],
  [
    'they are even if its workload is renamed too',
    {},
    { ...newName, ...renamed },
    'required',
    { web: 'site' },
    ['web'],
  ],
  [
    'clients are routed to a new port',
    {},
    { 'service/web.spec.ports.0.port': 81 },
    'required',
    { web: 'web' },
    ['web'],
  ],
  ['clients do not follow into another namespace', {}, elsewhere, 'required', {}, []],
  ['the calls behind a removed entry end with it', callingApi, { 'service/web': null }, 'required', {}, []],
])('%s', (_, base, head, need, continued, routed) => {
  const transition = transitionOf(withCalls(base, need), withCalls(head, need), []);
  const nextOf = (name: string) => transition.head.flows.find((one) => one.name === name)?.service ?? null;
  expect(Object.fromEntries(transition.flows.map(({ service, name }) => [service, nextOf(name)]))).toEqual(continued);
  expect([...transition.routes.keys()]).toEqual(routed);
});

test('a workload that does not start is left out on both sides, with its flow', () => {
  const { base, head } = transitionOf(checkedOf(callingApi), checkedOf(callingApi), ['api']);
  for (const side of [base, head])
    expect(side).toMatchObject({ application: { workloads: [{ name: 'web' }] }, flows: [{ service: 'web' }] });
});

test('a route is one Service that leads to the pods of each side in turn', () => {
  const head = {
    ...narrowerService,
    'service/web.spec.ports': [{ port: 9090 }],
    'container.ports.0.containerPort': 9090,
  };
  const route = transitionOf(checkedOf(), checkedOf(head), []).routes.get('web');
  const serviceTo = (selector: object, targetPort: number) => ({
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'route-1', namespace: 'default' },
    spec: { selector, ports: [{ port: 80, targetPort }] },
  });
  expect(route?.base.object).toEqual(serviceTo({ app: 'web' }, 8080));
  expect(route?.head.object).toEqual(serviceTo({ app: 'web', tier: 'a' }, 9090));
});
