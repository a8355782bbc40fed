/** Applies the fixes of `troupe check --context --drain` to the real cluster, where the drain must then end. */

import { distinctChanges } from '../../../check/report/object-changes.ts';
import type { Change } from '../../../story/application/remedies/changes.ts';
import { drawState } from './drain-states.ts';
import { checkDrain, create, drain, enterState, leaveState, settle, withDrainCluster } from './forecasts.ts';
import type { RealCluster } from './real-cluster.ts';

/** Returns the states in which a drain hangs, although the report said that its fixes would make it end. */
export function tryDrainFixes(seeds: readonly (number | string)[]): Promise<string[]> {
  return withDrainCluster(async (cluster, troupe, nodeMilli) => {
    const owner = await createCustomOwner(cluster);
    const wrong: string[] = [];
    let promised = 0;
    for (const seed of seeds) {
      const ends = await tryState(cluster, troupe, drawState(seed, nodeMilli), owner);
      console.log(
        `drain fixes ${seed}: ${ends === undefined ? 'no patches are said to end it' : ends ? 'ends' : 'HANGS'}`,
      );
      promised += Number(ends !== undefined);
      if (ends === false) wrong.push(`state ${seed}`);
      await leaveState(cluster);
    }
    console.log(
      `Of ${seeds.length} blocked drains, ${promised} were said to end with patches, and ${promised - wrong.length} did.`,
    );
    return promised === 0 ? ['no fix was tried'] : wrong;
  });
}

/** Adds an operator's pods under a strict budget, so that each state blocks. Returns nothing without a promise. */
async function tryState(
  cluster: RealCluster,
  troupe: string,
  state: ReturnType<typeof drawState>,
  owner: object,
): Promise<boolean | undefined> {
  const members = [memberOf(0, owner, state.drained), memberOf(1, owner), memberOf(2, owner)];
  await enterState(cluster, { ...state, objects: [...members, strictBudget, ...state.objects] });
  const { rehearsal, findings } = await checkDrain(cluster, troupe, state.drained);
  if (rehearsal.blockedNodes.length === 0) throw new Error('the check has missed a strict budget');
  const needsNode = findings.some(({ problem, fix }) => problem?.remedy !== undefined && fix === undefined);
  if (rehearsal.withFixes?.blockedNodes.length !== 0 || needsNode) return undefined;
  for (const change of distinctChanges(findings.flatMap(({ fix }) => fix?.changes ?? []))) await apply(cluster, change);
  await settle(cluster);
  return (await drain(cluster, state.drained, () => restoreMembers(cluster, owner))).ends;
}

async function apply(cluster: RealCluster, change: Change): Promise<void> {
  if (change.type === 'add') return create(cluster, [change.value]);
  const patch = change.path.reduceRight((value, key) => ({ [key]: value }), change.value);
  await cluster.kubectl([
    'patch',
    change.object.kind,
    change.object.name,
    '--type=merge',
    '--patch',
    JSON.stringify(patch),
  ]);
}

/** Does the work of the operator. */
async function restoreMembers(cluster: RealCluster, owner: object): Promise<void> {
  await settle(cluster);
  const present = cluster.all('pods').map(({ metadata }) => metadata.name);
  const members = [0, 1, 2].map((index) => memberOf(index, owner));
  await create(
    cluster,
    members.filter(({ metadata }) => !present.includes(metadata.name)),
  );
  await settle(cluster);
}

const labels = { app: 'queue' };

const strictBudget = {
  apiVersion: 'policy/v1',
  kind: 'PodDisruptionBudget',
  metadata: { name: 'queue' },
  spec: { minAvailable: 3, selector: { matchLabels: labels } },
};

function memberOf(index: number, owner: object, nodeName?: string) {
  const container = { name: 'main', image: 'images.invalid/pause:1', imagePullPolicy: 'Never' };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: `queue-${index}`, labels, ownerReferences: [owner] },
    spec: { nodeName, containers: [container], terminationGracePeriodSeconds: 1 },
  };
}

/** Creates a custom resource without a scale, and returns the reference to it. */
async function createCustomOwner(cluster: RealCluster): Promise<object> {
  const versions = [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }];
  const definition = {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: 'podsets.example.com' },
    spec: { group: 'example.com', scope: 'Namespaced', names: { plural: 'podsets', kind: 'PodSet' }, versions },
  };
  await create(cluster, [definition]);
  await cluster.kubectl(['wait', '--for=condition=Established', 'crd/podsets.example.com']);
  const type = { apiVersion: 'example.com/v1', kind: 'PodSet' };
  await create(cluster, [{ ...type, metadata: { name: 'queue' } }]);
  const uid = await cluster.kubectl(['get', 'podset/queue', '--output=jsonpath={.metadata.uid}']);
  return { ...type, name: 'queue', uid: uid.trim(), controller: true };
}
