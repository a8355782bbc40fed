/** Tests of the resources that the server of an aggregated API says it serves. */

import { expect, it } from 'vitest';
import { RestMapper } from '../kinds/served-kinds.ts';
import { resourcesIn } from './discovered-resources.ts';

const group = 'custom.metrics.k8s.io';
const version = 'v1beta1';
const apiService = {
  apiVersion: 'apiregistration.k8s.io/v1',
  kind: 'APIService',
  metadata: { name: `${version}.${group}` },
  spec: { group, version, service: { namespace: 'default', name: 'adapter' } },
};
const listing = (...names: string[]) =>
  JSON.stringify({
    kind: 'APIResourceList',
    resources: names.map((name) => ({ name, kind: 'MetricValueList', namespaced: true, verbs: ['get'] })),
  });

it('serves the paths that its server does not list, and shows those that it lists', () => {
  const kinds = new RestMapper();
  const count = kinds.all.length;
  kinds.setAggregated(resourcesIn(listing('things', 'things/status', 'pods/requests'), apiService));
  expect(kinds.all.slice(count).map(({ resource, subresources }) => [resource, subresources])).toEqual([
    ['things', ['status']],
    ['pods/requests', []],
  ]);
  expect(kinds.find(group, version, 'things')?.kind).toBe('MetricValueList');
  expect(kinds.find(group, version, 'orders')).toBeDefined();
  expect(kinds.find(group, 'v2', 'orders')).toBeUndefined();
});

it('serves nothing for a server that speaks no Kubernetes API', () => {
  expect(resourcesIn('hello', apiService)).toEqual([]);
});
