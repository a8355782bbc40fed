/** A Service can select one pod of a StatefulSet. */

import { expect, test } from 'vitest';
import { withField } from '../../../cluster/manifests/field-values.ts';
import { learn, workload } from '../testing/small-applications.ts';

const podName = 'statefulset.kubernetes.io/pod-name';
const podIndex = 'apps.kubernetes.io/pod-index';

test.each<[selector: object, spec: object, pods: string[] | undefined]>([
  [{ [podName]: 'ledger-1' }, {}, ['ledger-1']],
  [{ app: 'ledger', [podIndex]: '0' }, {}, ['ledger-0']],
  [{ [podName]: 'ledger-6' }, { ordinals: { start: 5 } }, ['ledger-6']],
  [{ [podName]: 'ledger-2' }, {}, undefined],
  [{ [podName]: 'archive-0' }, {}, undefined],
  [{ app: 'archive', [podIndex]: '0' }, {}, undefined],
])('%j selects, of two pods with %j, %j', (selector, more, pods) => {
  const [deployment, service] = workload('ledger') as [{ spec: object }, object];
  const set = { ...deployment, kind: 'StatefulSet', spec: { ...deployment.spec, replicas: 2, ...more } };
  const { services } = learn([set, withField(service, ['spec', 'selector'], selector)]).application;
  expect(services[0]?.pods).toEqual(pods);
  if (pods !== undefined) expect(services[0]?.workloads).toEqual(['ledger']);
});
