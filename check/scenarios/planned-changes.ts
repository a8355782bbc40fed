/** The scenarios in which pods end in an orderly way: a rollout, a deleted pod, and drained nodes. */

import { hostnameLabel } from '../../protocol/node-config.ts';
import type { Deployment, StatefulSet } from '../../protocol/objects.ts';
import { listNames } from '../../protocol/text/lists.ts';
import { disksOf } from '../../story/application/play/disks.ts';
import { type DeployedWorkload, objectNameOf, ownSelectorOf } from '../../story/application/play/workloads.ts';
import type { Step } from '../../story/format/step.ts';
import { formatMs } from '../../story/value-formats.ts';
import { nodeNames } from '../setup/nodes.ts';
import type { TestBed } from '../setup/test-bed.ts';
import {
  flowsTo,
  flowsUpTo,
  independentGroups,
  podsOf,
  referenceTo,
  replacementMs,
  routeLag,
  runOf,
  type Scenario,
  untilServing,
  usualRate,
} from './scenario.ts';

/** A drain has all flows at once, and its gaps are those of whole starts. In requests per second. */
const drainRate = 1;

const namesOf = (workloads: readonly DeployedWorkload[]) => listNames(workloads.map(({ name }) => name));

/** Returns whether a workload replaces its pods when its template changes, and whether that can show anything. */
function rollsOut(workload: DeployedWorkload, bed: TestBed): boolean {
  const { manifest, role, replicas } = workload;
  const { updateStrategy, strategy } = (manifest.object as StatefulSet & Deployment).spec;
  const { kind } = manifest.kind;
  const isBeingFixed = bed.changes.some(({ object }) => object.name === workload.object.name);
  const surges = kind === 'Deployment' && (strategy?.type !== 'Recreate' || isBeingFixed);
  // Off the clients' way, a rollout can still hang on a disk.
  if (bed.flowsTo(workload).length === 0) return surges && disksOf(workload, bed.checked.manifests).length > 0;
  // If the only pod of a store stops first, its rollout is the same as its eviction.
  if (role === 'store' && replicas === 1) return surges;
  return ['Deployment', 'StatefulSet', 'DaemonSet'].includes(kind) && updateStrategy?.type !== 'OnDelete';
}

/** Returns the patch of a rollout. Luck decides whether a new pod lands beside the old one's disk, so here it avoids that. */
function nextRelease(workload: DeployedWorkload, { checked }: TestBed): object {
  const metadata = { annotations: { 'troupe/release': 'next' } };
  if (disksOf(workload, checked.manifests).length === 0) return { spec: { template: { metadata } } };
  const podAffinityTerm = { topologyKey: hostnameLabel, labelSelector: ownSelectorOf(workload) };
  const podAntiAffinity = { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm }] };
  return { spec: { template: { metadata, spec: { affinity: { podAntiAffinity } } } } };
}

/** Returns the step that deploys a new version of some workloads. */
export function releaseOf(bed: TestBed, workloads: readonly DeployedWorkload[]): Step {
  const patch = Object.fromEntries(workloads.map((workload) => [referenceTo(workload), nextRelease(workload, bed)]));
  return { say: 'A new version is deployed.', patch };
}

/** A new version is deployed. */
export const rollout: Scenario = (bed, workloads, pods) =>
  independentGroups(
    bed,
    workloads.filter((one) => one.replicas !== 0 && rollsOut(one, bed)),
  ).map((subjects) => {
    const withinMs = Math.max(...subjects.map((one) => replacementMs(bed, one) * (podsOf(one, pods).length + 1)));
    const story = [...routeLag(bed), releaseOf(bed, subjects), ...untilServing(bed, subjects, withinMs)];
    return runOf(bed, `a rollout of ${namesOf(subjects)}`, {
      subjects,
      flows: flowsTo(bed, subjects),
      rate: usualRate,
      usesBalancer: true,
      story,
    });
  });

/** One pod is deleted, as by an eviction or a preemption. */
export const pod: Scenario = (bed, workloads, pods) =>
  independentGroups(
    bed,
    workloads.filter((one) => bed.flowsTo(one).length > 0),
  ).map((subjects) => {
    const deletions = subjects.map((subject): Step => {
      const { kind, namespace, name } = objectNameOf(subject.manifest);
      const workload = `${kind.toLowerCase()}/${name}`;
      const selected = bed.flowsTo(subject).flatMap((flow) => flow.pods ?? []);
      const single = podsOf(subject, pods).find((one) => selected.includes(one.name));
      if (single !== undefined)
        return { say: `The pod ${single.name} is evicted.`, delete: { pod: `${namespace}/pod/${single.name}` } };
      return {
        say: `A pod of ${name} is evicted.`,
        delete: { pod: kind === 'Pod' ? `${namespace}/${workload}` : { namespace, workload } },
      };
    });
    const withinMs = 2 * Math.max(...subjects.map((one) => replacementMs(bed, one)));
    const story = [...routeLag(bed), ...deletions, ...untilServing(bed, subjects, withinMs)];
    return runOf(bed, `a lost pod of ${namesOf(subjects)}`, {
      subjects,
      flows: flowsTo(bed, subjects),
      rate: usualRate,
      usesBalancer: true,
      story,
    });
  });

/**
 * New nodes join, and the old ones are drained together, as when a node pool is replaced. With one node at a time, the
 * result would depend on where the pods happen to be.
 */
export const drain: Scenario = (bed, workloads, pods) => {
  const subjects = workloads.filter(({ manifest }) => manifest.kind.kind !== 'DaemonSet');
  // kubectl refuses to drain the node of a bare pod.
  if (subjects.length === 0 || bed.workloads.some(({ manifest }) => manifest.kind.kind === 'Pod')) return [];
  const nodes = nodeNames(bed.checked.cluster);
  const withinMs = Math.max(...bed.workloads.map((one) => replacementMs(bed, one) * podsOf(one, pods).length));
  // The pods of DaemonSets stay.
  const emptied = nodes.map(
    (node): Step => ({
      when: { pods: { node, matching: '!pod-template-generation', count: 0 } },
      within: formatMs(withinMs),
    }),
  );
  const story: Step[] = [
    { say: 'New nodes join.', join: bed.checked.nodes.map(({ labels, ...group }) => group) },
    { when: { nodes: { status: 'Ready', count: 2 * nodes.length } } },
    { after: '2s' },
    ...routeLag(bed),
    { say: 'The old nodes are drained together.' },
    ...nodes.map((node): Step => ({ cordon: node })),
    ...nodes.map((node): Step => ({ steps: [{ drain: node }] })),
    ...emptied,
    ...untilServing(bed, subjects, withinMs),
  ];
  return [
    runOf(bed, 'all nodes are replaced', {
      subjects,
      flows: flowsUpTo(bed, subjects),
      rate: drainRate,
      nodes,
      story,
    }),
  ];
};
