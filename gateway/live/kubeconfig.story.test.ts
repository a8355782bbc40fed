/** Kubernetes's own client reads the kubeconfig as it is meant. */

import { KubeConfig } from '@kubernetes/client-node';
import { expect, test } from 'vitest';
import { mergeKubeconfig } from './kubeconfig.ts';

const user = { certificate: 'CERT', key: 'KEY' };
const first = { name: 'troupe', cluster: 'c', server: 'https://127.0.0.1:6443', authority: 'CA', user };
const second = { ...first, cluster: 'b', server: 'https://127.0.0.1:7443', authority: 'another CA' };

test.each([
  ['a new file', '', first, 'troupe'],
  ['the file of another cluster', mergeKubeconfig('', first), second, 'troupe-b'],
])('in %s, the current context has the cluster and its user', (_, text, access, name) => {
  const config = new KubeConfig();
  config.loadFromString(mergeKubeconfig(text, access));
  expect(config.getCurrentContext()).toBe(name);
  expect(config.getCurrentCluster()).toMatchObject({ name, server: access.server, caData: btoa(access.authority) });
  expect(config.getCurrentUser()).toMatchObject({ name, certData: btoa('CERT'), keyData: btoa('KEY') });
});
