/** The subjects of a cluster with the actor behind each. They are made by the functions that make the real ones. */

import { externalActorKind } from '../../engine/external-actor.ts';
import {
  type ControlPlaneComponent,
  childAddress,
  clientAddress,
  cloudSubject,
  containerAddress,
  controlPlaneAddress,
  controlPlaneGroup,
  egressAddress,
  hostAddress,
  machinesSubject,
  type NodeComponent,
  nodeAddress,
  pauseAddress,
  podAddress,
  registryAddress,
} from '../../protocol/subjects.ts';

/** A subject in which capitals stand for any token, and `PARENT` for any address; its kinds of actors; what it is. */
export type SubjectRow = readonly [subject: string, kinds: readonly string[], description: string];

const replicas: Record<ControlPlaneComponent, readonly [kind: string, description: string]> = {
  etcd: ['etcd', 'A member of etcd. Replicas are numbered from 0.'],
  apiserver: ['kube-apiserver', 'An API server.'],
  scheduler: ['kube-scheduler', 'A replica of the scheduler.'],
  'controller-manager': ['kube-controller-manager', 'A replica of the controller manager.'],
  dns: ['dns', 'A DNS server of the cluster.'],
  'metrics-server': ['metrics-server', 'The metrics server.'],
  'cluster-autoscaler': ['cluster-autoscaler', 'The cluster autoscaler.'],
};

const nodeComponents: Record<NodeComponent, readonly [kinds: string, description: string]> = {
  kubelet: ['kubelet hollow-node', "A node's kubelet, or the whole of a hollow node."],
  'kube-proxy': ['kube-proxy', 'Its kube-proxy.'],
  runtime: ['container-runtime', 'Its container runtime.'],
  network: ['network', 'Its kernel network and CNI plugin.'],
  'gpu-driver': ['device-driver', 'The driver of its GPUs, if it has any.'],
};

const replica = (component: string) => controlPlaneAddress('c', component, 0).replace(/0$/, 'N');
const pod = podAddress('c', 'NODE', 'UID');
const container = containerAddress('c', 'NODE', 'UID', 'NAME');

/** The addresses of processes, and the subjects that are no addresses. */
export const processSubjects: readonly SubjectRow[] = [
  [
    controlPlaneGroup('c', 'apiserver'),
    ['kube-apiserver'],
    '**Queue group** of the API servers. Send API requests here.',
  ],
  [controlPlaneGroup('c', 'dns'), ['dns'], '**Queue group** of the DNS servers.'],
  [cloudSubject('c'), ['cloud'], '**Queue group** with the cloud as its only member.'],
  [machinesSubject('c'), [], '**Publications** of `machine.started` and `machine.removed`.'],
  ...Object.entries(replicas).map(([component, [kind, text]]): SubjectRow => [replica(component), [kind], text]),
  [replica('ADDON'), [], 'A replica of an add-on. One that replaces a built-in component has its addresses instead.'],
  ...Object.entries(nodeComponents).map(
    ([component, [kinds, text]]): SubjectRow => [nodeAddress('c', 'NODE', component), kinds.split(' '), text],
  ),
  [nodeAddress('c', 'NODE', 'ADDON'), [], 'An add-on that runs on every node.'],
  [pauseAddress('c', 'NODE', 'UID'), ['pause'], "A pod's pause container. `UID` is the pod's."],
  [container, ['container'], 'An init or app container.'],
  [registryAddress('c'), ['registry'], 'The image registry.'],
  [clientAddress('c', 'cloud'), ['cloud'], 'The cloud provider.'],
  [
    clientAddress('c', 'gateway'),
    [externalActorKind],
    'The HTTPS server, which turns requests of kubectl into messages.',
  ],
  [egressAddress('c'), [externalActorKind], 'The egress, which calls real servers.'],
  [
    clientAddress('c', 'NAME'),
    ['traffic', 'user', externalActorKind],
    'Any other client or add-on outside the cluster.',
  ],
  [
    hostAddress('c', 'HOST', 'NAME'),
    ['registry', 'cloud', externalActorKind],
    'A part of a host. With several hosts, gateway, egress, registry and outside add-ons are here instead.',
  ],
  [
    childAddress(hostAddress('c', 'HOST', 'actor'), 'NAME'),
    [externalActorKind],
    'A [NATS client](nats.md#joined-actors). While it is joined, it is also the queue group `c.actor.NAME`.',
  ],
];

/** The addresses of actors that run in the process of another one. */
export const childSubjects: readonly SubjectRow[] = [
  [childAddress('PARENT', 'informer', 'RESOURCE'), ['informer'], 'An informer of any actor.'],
  [childAddress('PARENT', 'leader-election'), ['leader-election'], 'The leader election of a replica.'],
  [childAddress(replica('controller-manager'), 'KIND'), ['controllers'], 'A controller, such as `job-controller`.'],
  [pod, ['pod'], "The kubelet's worker for a pod."],
  [childAddress(pod, 'worker', 'NAME'), ['container-worker'], "The kubelet's worker for a container."],
  [childAddress(replica('cluster-autoscaler'), 'removal', 'NODE'), ['node-removal'], 'Drains and removes a node.'],
  [childAddress(container, 'device-driver'), ['device-driver'], 'A device driver that runs in a pod.'],
  [childAddress(container, 'device-controller'), ['device-controller'], "The DRA example driver's controller."],
  [
    childAddress(nodeAddress('c', 'NODE', 'network'), 'routes'),
    ['reflected-routes'],
    'The routes that a node has learned from route reflectors.',
  ],
];

/** Returns whether a row has an actor's address and kind. */
export function coversActor([subject, kinds]: SubjectRow, address: string, kind: string): boolean {
  const tokens = subject.split('.').map((token) => (token === 'PARENT' ? '.+' : token.replace(/^[A-Z]+$/, '[^.]+')));
  return kinds.includes(kind) && new RegExp(`^${tokens.join('\\.')}$`).test(address);
}
