/** The actor that removes a node: it taints and drains it, and has the cloud end its machine. */

import { defineActor, type Self } from '../../../../protocol/actor.ts';
import { objectKey } from '../../../../protocol/kubernetes/meta.ts';
import type { RequestRefused, RequestSucceeded } from '../../../../protocol/messages/api.ts';
import type { CloudRefused, MachinesEnd } from '../../../../protocol/messages/cloud.ts';
import type {
  NodeRemovalInput,
  RemovalAgreed,
  RemovalCheck,
  RemovalEnded,
  RemovalRefused,
} from '../../../../protocol/messages/node-removal.ts';
import type { RequestExpired } from '../../../../protocol/messages/system.ts';
import type { KubernetesObject, Node, Pod } from '../../../../protocol/objects.ts';
import { createObject, getObject, listObjects, patchObject, reasonOf, targetOf } from '../../../client-go/api-calls.ts';
import { type EventRecorder, makeEventRecorder, recordEvent, referenceTo } from '../../../client-go/event-recorder.ts';
import { deletionTaint } from '../templates.ts';
import { machine } from './machine.ts';

interface NodeRemovalState {
  readonly input: NodeRemovalInput;
  node: Node;
  /** The pods whose end is waited for, by key. */
  leaving: Set<string>;
  /** The pods that still have to be evicted, by key, and those among them of DaemonSets. */
  left: Map<string, Pod>;
  daemons: Set<string>;
  /** How many evictions have no answer yet. */
  asked: number;
  sinceMs: number;
  error: string | undefined;
  events: EventRecorder;
}

type NodeRemovalSelf = Self<NodeRemovalState, string>;
type Failure = RequestRefused | RequestExpired | RemovalRefused | CloudRefused;

/** A pod that does not end in its time gets so much more. */
const headroomMs = 30_000;

export const nodeRemoval = defineActor({
  kind: 'node-removal',
  machine,
  initialState: (input: NodeRemovalInput): NodeRemovalState => ({
    input,
    node: input.node,
    leaving: new Set(),
    left: new Map(),
    daemons: new Set(),
    asked: 0,
    sinceMs: 0,
    error: undefined,
    events: makeEventRecorder('cluster-autoscaler'),
  }),
  implementations: {
    actions: {
      taint: (self) => {
        const value = `${Math.floor(self.now() / 1000)}`;
        writeTaints(self, [...otherTaints(self.state.node), { key: deletionTaint, value, effect: 'NoSchedule' }], true);
      },
      readNode: (self) => {
        getObject(self, self.state.input.apiserver, targetOf('nodes', self.state.node));
      },
      handleNode: ({ state }, { body }: RequestSucceeded) => {
        state.node = body.object as Node;
      },
      check: (self) => {
        tell(self, self.state.node, 'Normal', 'ScaleDown', 'marked the node as toBeDeleted/unschedulable');
        self.request<RemovalCheck>(self.parent, 'removal.check', { node: self.state.node.metadata.name });
      },
      planEvictions: (self, { body: { pods, daemonPods } }: RemovalAgreed) => {
        const { state } = self;
        state.sinceMs = self.monotonic();
        state.leaving = new Set(pods.map(objectKey));
        state.daemons = new Set(daemonPods.map(objectKey));
        state.left = new Map([...pods, ...daemonPods].map((pod) => [objectKey(pod), pod]));
        for (const pod of state.left.values())
          tell(self, pod, 'Normal', 'ScaleDown', 'deleting pod for node scale down');
      },
      evict,
      handleEviction: ({ state }, event) => {
        state.asked--;
        const isDone =
          event.type === 'request.succeeded' || (event.type === 'request.refused' && reasonOf(event) === 'NotFound');
        if (isDone && event.note !== undefined) state.left.delete(event.note);
      },
      noteFailure: ({ state }, event: Failure | { type: string; body?: undefined }) => {
        state.error = describe(state, event);
      },
      listPods: (self) => {
        const { leaving, input, node } = self.state;
        if (leaving.size === 0) return;
        const fieldSelector = `spec.nodeName=${node.metadata.name}`;
        listObjects(self, input.apiserver, { resource: 'pods', fieldSelector });
      },
      handlePods: ({ state }, { body }: RequestSucceeded) => {
        const { items } = body.object as unknown as { items: KubernetesObject[] };
        const there = new Set(items.map(objectKey));
        for (const key of state.leaving) if (!there.has(key)) state.leaving.delete(key);
      },
      endMachine: (self) => {
        const machines = [self.state.node.metadata.name];
        self.request<MachinesEnd>(self.state.input.cloud, 'machines.end', { machines });
      },
      clearTaint: (self) => writeTaints(self, otherTaints(self.state.node), false),
      report,
    },
    guards: {
      isConflict: (_, event: RequestRefused) => reasonOf(event) === 'Conflict',
      isAnsweredByAll: ({ state }) => state.asked === 0,
      isAllEvicted: ({ state }) => state.left.size === 0,
      isTooLate: (self) => self.monotonic() - self.state.sinceMs > self.state.input.evictionMs,
      isAllGone: ({ state }) => state.leaving.size === 0,
      isLeavingTooLong: (self) => {
        const { sinceMs, input } = self.state;
        return self.monotonic() - sinceMs > input.evictionMs + input.maxGraceSeconds * 1000 + headroomMs;
      },
    },
    delays: { settleTime: ({ state }) => state.input.settleMs },
  },
});

function otherTaints({ spec }: Node) {
  return (spec?.taints ?? []).filter(({ key }) => key !== deletionTaint);
}

/** Sets the taints of the node, and cordons it or ends that. */
function writeTaints(self: NodeRemovalSelf, taints: readonly object[], isLeaving: boolean): void {
  const { input, node } = self.state;
  const patch = {
    // Taints that others write meanwhile must stay. A taint is taken back in any case.
    ...(isLeaving && { metadata: { resourceVersion: node.metadata.resourceVersion } }),
    spec: { taints, ...(input.cordons && { unschedulable: isLeaving || null }) },
  };
  patchObject(self, input.apiserver, targetOf('nodes', node), patch, { patchType: 'merge', isUnheard: !isLeaving });
}

function evict(self: NodeRemovalSelf): void {
  const { left, input } = self.state;
  self.state.asked = left.size;
  for (const [note, pod] of left) {
    const { name, namespace } = pod.metadata;
    const gracePeriodSeconds = Math.min(pod.spec.terminationGracePeriodSeconds ?? 30, input.maxGraceSeconds);
    const metadata = { name, ...(namespace !== undefined && { namespace }) };
    const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata, deleteOptions: { gracePeriodSeconds } };
    createObject(self, input.apiserver, targetOf('pods', pod, 'eviction'), eviction, { note, retriesWhenTold: 0 });
  }
}

function describe(
  { node, left, leaving }: NodeRemovalState,
  event: Failure | { type: string; body?: undefined },
): string {
  const { body } = event;
  if (body !== undefined && 'message' in body) return body.message;
  if (body !== undefined && 'status' in body) return body.status.message ?? '';
  const names = [...left.keys(), ...leaving].join(', ');
  if (event.type === 'request.expired') return 'the request has timed out';
  return `Failed to drain node /${node.metadata.name}: pods remaining after timeout: ${names}`;
}

function report(self: NodeRemovalSelf): void {
  const { node, error, input } = self.state;
  const { isEmpty } = input;
  const failure = `failed to ${isEmpty ? 'delete empty node' : 'drain and delete node'}: ${error}`;
  if (error === undefined) tell(self, node, 'Normal', 'ScaleDown', 'nodes removed by cluster autoscaler');
  else tell(self, node, 'Warning', 'ScaleDownFailed', failure);
  const body = { node: node.metadata.name, isEmpty, ...(error !== undefined && { error }) };
  self.send<RemovalEnded>(self.parent, 'removal.ended', body);
}

function tell(self: NodeRemovalSelf, about: Pod | Node, type: 'Normal' | 'Warning', reason: string, message: string) {
  const { events, input } = self.state;
  recordEvent(self, events, input.apiserver, { regarding: referenceTo(about), type, reason, message });
}
