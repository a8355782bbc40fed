/** Tests of the users and field managers that components and add-ons have. */

import { expect, test } from 'vitest';
import { componentName } from '../../../../../protocol/kubernetes/apply/component-name.ts';
import { componentUser } from './requesting-user.ts';

test.each([
  ['c.master.scheduler.0', 'system:kube-scheduler', 'kube-scheduler'],
  ['c.master.controller-manager.0.leader-election', 'system:kube-controller-manager', 'kube-controller-manager'],
  [
    'c.master.controller-manager.0.taint-eviction-controller',
    'system:serviceaccount:kube-system:node-controller',
    'kube-controller-manager',
  ],
  ['c.node.n1.kubelet', 'system:node:n1', 'kubelet'],
  ['c.master.reaper.0.informer.pods', 'system:serviceaccount:kube-system:reaper', 'reaper'],
  ['c.node.n1.reaper', 'system:serviceaccount:kube-system:reaper', 'reaper'],
  ['c.client.reaper', 'kubernetes-admin', 'reaper'],
  ['c.host.a.reaper', 'kubernetes-admin', 'reaper'],
])('%s is the user %s and the manager %s', (address, user, manager) => {
  expect([componentUser(address).name, componentName(address)]).toEqual([user, manager]);
});
