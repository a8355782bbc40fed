/** The node IPAM controller: it assigns a range of pod addresses to each node (`RangeAllocator`). */

import { copyWith } from '../../../../protocol/copy-object.ts';
import { bool, integer, text } from '../../../../protocol/flags.ts';
import type { ObjectDelta } from '../../../../protocol/messages/informer.ts';
import type { Node } from '../../../../protocol/objects.ts';
import { applyChange, makeStore, type Store } from '../../../client-go/store.ts';
import { add } from '../../../client-go/work-queue.ts';
import type { ControllerConfig } from '../controller/config.ts';
import { patchCall } from '../controller/patches.ts';
import { type ControllerSelf, type Reconciler, recordControllerEvent } from '../controller/reconciler.ts';
import { type StageTable, stagesOf } from '../controller/stages.ts';
import { failSync, failWith, finishSync } from '../controller/sync.ts';
import { allocate, beginAt, type CidrSet, makeCidrSet, occupy, parseCidr, release } from './cidr-set.ts';

/** The cache of the controller. */
interface IpamCache {
  nodes: Store<Node>;
  cidrs: CidrSet;
  /** Where the default range goes on when it is used up. */
  overflow?: CidrSet;
}

type IpamSelf = ControllerSelf<IpamCache>;

/** The stages of a sync, and the data of each. */
interface Stages {
  /** The range assigned to a node, and the number of attempts to write it. */
  writing: { readonly node: Node; readonly cidr: string; readonly tries: number };
}

const { stage, enter } = stagesOf<IpamCache, Stages>();

/** The number of workers and of attempts (`cidrUpdateWorkers` and `cidrUpdateRetries`). */
const workers = 30;
const triesMax = 3;

const stages: StageTable<IpamCache, Stages> = {
  begin: stage({
    next: ['writing'],
    after(self, key) {
      const { nodes, cidrs, overflow } = self.state.known;
      const node = nodes.objects.get(key);
      if (node === undefined || cidrsOfNode(node).length > 0) return finishSync;
      const cidr = allocate(cidrs) ?? (overflow && allocate(overflow));
      if (cidr !== undefined) return enter('writing', { node, cidr, tries: 1 });
      recordEvent(self, node, 'CIDRNotAvailable');
      return failSync(
        'failed to allocate cidr from cluster cidr: CIDR allocation failed; there are no remaining CIDRs left to allocate in the accepted range',
      );
    },
  }),

  writing: stage({
    next: ['writing'],
    calls: (_self, { node, cidr }) => [patchCall('nodes', node, { spec: { podCIDR: cidr, podCIDRs: [cidr] } })],
    after(self, assignment, [{ refusal }], key) {
      if (refusal === undefined) return finishSync;
      const { known } = self.state;
      const { nodes } = known;
      const { node, cidr, tries } = assignment;
      const assigned = cidrsOfNode(nodes.objects.get(key) ?? node);
      if (assigned.includes(cidr)) return finishSync;
      if (assigned.length > 0 || !nodes.objects.has(key)) {
        release(setOf(known, cidr), cidr);
        return finishSync;
      }
      if (tries < triesMax) return enter('writing', copyWith(assignment, { tries: tries + 1 }));
      recordEvent(self, node, 'CIDRAssignmentFailed');
      // After a timeout the range may have been written, so it must not be assigned to another node.
      if (!['Timeout', 'ServerTimeout'].includes(refusal.reason ?? '')) release(setOf(known, cidr), cidr);
      return failWith([refusal]);
    },
  }),
};

const flags = {
  'allocate-node-cidrs': bool(
    true,
    'Allocates a pod CIDR to each node. (False by default in Kubernetes; kubeadm sets it.)',
  ),
  'cluster-cidr': text(
    '',
    "The CIDR range for pods. (No default in Kubernetes; here Flannel's 10.244.0.0/16, or larger above 256 nodes.)",
  ),
  'service-cluster-ip-range': text('', 'The CIDR range for Services, which is never allocated to nodes.'),
  'node-cidr-mask-size': integer(24, [9, 32], "The prefix length of each node's pod CIDR."),
};

/** The reconciler of `node-ipam-controller`. */
export const nodeIpamReconciler: Reconciler<IpamCache, typeof flags> = {
  kind: 'node-ipam-controller',
  olderName: 'nodeipam',
  flags,
  isEnabled: (config) => config['allocate-node-cidrs'],
  component: 'cidrAllocator',
  watched: ['nodes'],
  workers: () => workers,
  initialCache: (config) => ({ nodes: makeStore(), cidrs: cidrsOf(config), ...overflowOf(config) }),
  onChange: handleNodeChange,
  stages,
};

/** The pod addresses by default: nodes can come at any time, so there is room for 32,768 of them. */
const defaultCidr = '10.128.0.0/9';
const firstCidr = '10.244.0.0/16';
/** Further nodes get addresses of class E, as large clusters on GKE can. */
const overflowCidr = '240.0.0.0/5';

function overflowOf(config: ControllerConfig<typeof flags>): Pick<IpamCache, 'overflow'> {
  const isDefault = (config['cluster-cidr'] || defaultCidr) === defaultCidr;
  return isDefault ? { overflow: makeCidrSet(overflowCidr, config['node-cidr-mask-size']) } : {};
}

/** Returns the set that a node's range belongs to. */
function setOf({ cidrs, overflow }: IpamCache, cidr: string): CidrSet {
  return overflow !== undefined && (parseCidr(cidr)?.base ?? 0) >= overflow.base ? overflow : cidrs;
}

function cidrsOf(config: ControllerConfig<typeof flags>): CidrSet {
  const cidrs = makeCidrSet(config['cluster-cidr'] || defaultCidr, config['node-cidr-mask-size']);
  if (config['cluster-cidr'] === '') beginAt(cidrs, firstCidr);
  if (config['service-cluster-ip-range'] !== '') occupy(cidrs, config['service-cluster-ip-range']);
  return cidrs;
}

/** Marks the ranges of existing nodes as used. This happens before the first assignment. */
function handleNodeChange({ state: { known, queue } }: IpamSelf, _resource: string, change: ObjectDelta): void {
  const node = change.object as Node;
  applyChange(known.nodes, change);
  const cidrs = cidrsOfNode(node);
  if (change.type === 'DELETED') for (const cidr of cidrs) release(setOf(known, cidr), cidr);
  else if (cidrs.length === 0) add(queue, node.metadata.name);
  else for (const cidr of cidrs) occupy(setOf(known, cidr), cidr);
}

function cidrsOfNode({ spec }: Node): readonly string[] {
  return spec?.podCIDRs ?? (spec?.podCIDR ? [spec.podCIDR] : []);
}

function recordEvent(self: IpamSelf, { metadata: { name, uid } }: Node, reason: string): void {
  recordControllerEvent(self, {
    regarding: { kind: 'Node', apiVersion: 'v1', name, ...(uid === undefined ? {} : { uid }) },
    type: 'Normal',
    reason,
    message: `Node ${name} status is now: ${reason}`,
  });
}
