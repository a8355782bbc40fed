/** How a log names containers and addresses, and which of them a user's word selects. */

import { expect, test } from 'vitest';
import type { TraceRecord } from '../../../protocol/trace/records.ts';
import type { ActorNames } from '../../../replay/actor-names.ts';
import { LogNames } from './log-names.ts';

const names = new LogNames({ withNames: (address: string) => address } as ActorNames);
const addressOf = (pod: string, container = 'main') => `c.node.a.pod.uid-${pod}.container.${container}`;

function addPod(name: string, ip: string, owner: string, labels: object, containers = ['main']): void {
  const [kind, ownerName] = owner.split('/');
  const metadata = {
    uid: `uid-${name}`,
    name,
    namespace: 'default',
    labels,
    ownerReferences: [{ kind, name: ownerName }],
  };
  names.addObject({ kind: 'Pod', metadata, spec: { containers: containers.map((name) => ({ name })) } });
  for (const container of containers) {
    const record = {
      what: 'actor.spawned',
      kind: 'container',
      address: addressOf(name, container),
      input: { pod: name, ip, config: {} },
    };
    names.handleRecord(record as unknown as TraceRecord);
  }
}

function addService(name: string, clusterIP: string, selector: object, namespace = 'default'): void {
  names.addObject({ kind: 'Service', metadata: { name, namespace }, spec: { clusterIP, selector } });
}

addPod('api-5f-x', '10.0.0.1', 'ReplicaSet/api-5f', { app: 'api', 'pod-template-hash': '5f' });
addPod('db-0', '10.0.0.2', 'StatefulSet/db', { app: 'db' }, ['main', 'backup']);
addPod('mail-1', '10.0.0.3', 'Job/mail-29000000', {});
addPod('plain-1', '10.0.0.3', 'ReplicaSet/plain-set', {});
addService('front', '10.96.0.1', { app: 'api' });
addService('elsewhere', '10.96.0.2', { app: 'api' }, 'other');
addService('bare', '10.96.0.3', {});
addService('narrow', '10.96.0.4', { app: 'api', tier: 'x' });

test.each([
  ['api', [addressOf('api-5f-x')]],
  ['deploy/api', [addressOf('api-5f-x')]],
  ['sts/api', []],
  ['db-0', ['10.0.0.2', addressOf('db-0'), addressOf('db-0', 'backup')]],
  ['db-0/backup', [addressOf('db-0', 'backup')]],
  ['cronjob/mail', [addressOf('mail-1')]],
  ['mail-1', [addressOf('mail-1')]],
  ['plain', []],
  ['svc/front', ['10.96.0.1', addressOf('api-5f-x')]],
  ['elsewhere', ['10.96.0.2']],
  ['bare', ['10.96.0.3']],
  ['narrow', ['10.96.0.4']],
])('%s selects %j', (word, members) => {
  expect(new Set(names.find(word))).toEqual(new Set(members));
});

test('a container has its own name only beside others, and an address that two pods have had has none', () => {
  expect([addressOf('api-5f-x'), addressOf('db-0')].map(names.nameOf)).toEqual(['api-5f-x', 'db-0/main']);
  expect(['10.96.0.1', '10.0.0.2', '10.0.0.3'].map(names.nameOfIp)).toEqual(['front', 'db-0', '10.0.0.3']);
});

test('a word that selects nothing is refused', () => {
  expect(() => names.select('frontt')).toThrow('this trace has no pod, workload, Service or traffic "frontt"');
});
