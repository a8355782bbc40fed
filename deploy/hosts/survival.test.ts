/** Tests of which loss a cluster is said not to survive. */

import { expect, test } from 'vitest';
import type { HostReport } from './query-hosts.ts';
import { describeSurvival, needsOf } from './survival.ts';

function describeWith({
  gone = '',
  machines = 'xyz',
  dns = 'ab',
  current = 'abc',
  count = 3,
  isServed = true,
  ofB = {},
}) {
  const hosts = ['a', 'b', 'c'].map((name, i) => ({
    name,
    status: gone.includes(name) ? 'silent' : 'joined',
    entry: {
      machine: machines[i],
      roles: {
        etcd: [i],
        apiserver: [i],
        scheduler: [i],
        'controller-manager': [i],
        dns: dns.includes(name) ? [i] : [],
      },
    },
    health: { ...(isServed && { ownServer: { name } }), ...(name === 'b' && ofB) },
  }));
  return describeSurvival(needsOf(hosts as unknown as HostReport[], 3, [{ current: [...current], count }]));
}

test.each([
  [{}, 'survives the loss of any one machine'],
  [{ isServed: false }, 'survives the loss of any one host or NATS server'],
  [{ machines: 'xyy' }, 'survives the loss of any one host, but not of machine y, which runs several'],
  [{ dns: 'b' }, 'would not survive the loss of host b (dns)'],
  [{ current: 'ac' }, 'would not survive the loss of host a (NATS) or host c (NATS)'],
  [{ current: 'n', count: 1 }, 'would not survive the loss of NATS server n (NATS)'],
  [{ current: 'a', count: 1, machines: 'xyy' }, 'would not survive the loss of host a (NATS) or machine y (etcd)'],
  [{ gone: 'c' }, 'would not survive the loss of host a (etcd) or host b (etcd)'],
  [{ ofB: { unwritable: ['/data/etcd/1'] } }, 'would not survive the loss of host a (etcd) or host c (etcd)'],
  [{ ofB: { unwritable: ['/data/volumes'] } }, 'survives the loss of any one machine'],
  [
    { ofB: { etcd: [{ index: 1, isVoter: false, voters: 0 }] } },
    'would not survive the loss of host a (etcd) or host c (etcd)',
  ],
  [
    { gone: 'ac', ofB: { etcd: [{ index: 1, isVoter: true, voters: 1 }] } },
    'would not survive the loss of host b (etcd, apiserver, scheduler, controller-manager, dns)',
  ],
  [{ gone: 'ab' }, 'lacks a majority of etcd and dns'],
])('with %j it %s', (state, text) => {
  expect(describeWith(state)).toBe(`The cluster ${text}.`);
});
