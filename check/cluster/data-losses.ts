/** Finds the data that a rotation erases or leaves behind: in local volumes, host paths and emptyDirs. */

import type { Pod } from '../../protocol/objects.ts';
import { addsNodes } from '../../story/actions/rotate.ts';
import type { CopiedWorkload } from '../dump/copied-owners.ts';
import { claimKeysOf } from '../dump/copied-volumes.ts';
import type { ClusterProblem, CopyRun, ProblemCaveat } from './copy-run.ts';
import { type PlannedPool, poolWith } from './pools.ts';
import { disksOf, emptyDirPathsOf, hostPathsOf, nodesOfPods, storeOf, writtenVolumesOf } from './workload-facts.ts';

type DataLoss = Pick<ClusterProblem, 'places' | 'cause' | 'caveat'>;

/** Returns the losses of data. What a DaemonSet keeps belongs to its node. */
export function findLostData(run: CopyRun, pools: readonly PlannedPool[]): ClusterProblem[] {
  const onNodes = run.rehearsal.copy.workloads
    .filter(({ kind }) => kind !== 'DaemonSet')
    .flatMap((workload) =>
      [...inLocalVolumes(run, pools, workload), ...inHostPaths(run, pools, workload)].map((loss) => ({
        ...loss,
        workload,
      })),
    );
  const inEmptyDirs = run.withEmptyDir.flatMap(({ workload, nodes }) =>
    inEmptyDir(workload, nodes).map((loss) => ({ ...loss, workload })),
  );
  return [...onNodes, ...inEmptyDirs].map((loss) => ({ ...loss, code: 'data', run }));
}

const ofStrategy: ProblemCaveat = {
  asks: 'strategy',
  question: 'Does your upgrade replace or reimage the machines?',
  advice: 'Say so with --strategy replace, or that it keeps them with --strategy in-place.',
};

const ofVolume: ProblemCaveat = {
  asks: 'local-volume',
  question: 'Is that volume on the machine? The dump lacks its PersistentVolume.',
  advice: 'Read the cluster itself, with --context NAME.',
};

const ofContents: ProblemCaveat = {
  asks: 'host-path',
  question: 'Does it keep data there?',
  advice: 'If it does, move the data to a volume that outlives the machine.',
};

const ofPlacement: ProblemCaveat = {
  ...ofContents,
  question: 'Does it keep data there, and can its operator start it on another node?',
};

const ofEmptyDir: ProblemCaveat = {
  asks: 'empty-dir',
  question: 'Does it keep data there?',
  advice: 'If it does, give it a persistent volume.',
};

function inEmptyDir(workload: CopiedWorkload, places: readonly string[]): DataLoss[] {
  if (keepsData(workload) && !workload.pods.some(hasLastingVolume)) return [{ places }];
  // A Job starts its work anew.
  const [path] = workload.kind === 'Job' ? [] : workload.pods.flatMap(emptyDirPathsOf);
  return path === undefined ? [] : [{ places, cause: `its emptyDir at ${path} goes with the pod`, caveat: ofEmptyDir }];
}

function inLocalVolumes(run: CopyRun, pools: readonly PlannedPool[], workload: CopiedWorkload): DataLoss[] {
  const localOf = (pods: readonly Pod[]) =>
    disksOf(run.rehearsal.copy, { pods }).filter(({ reach }) => reach === 'node');
  const holders = workload.pods.filter((pod) => localOf([pod]).length > 0);
  const { pods, caveat } = onErasedMachines(holders, pools);
  if (pods.length === 0) return [];
  const total = workload.pods.length;
  const share = pods.length === total ? `all its ${total}` : `${pods.length} of its ${total}`;
  const cause =
    total === 1 ? 'its local volume goes with the machine' : `the local volumes of ${share} pods go with the machines`;
  const isGuessed = localOf(pods).every((disk) => disk.isGuessed);
  return [{ cause, places: nodesOfPods(pods), caveat: caveat ?? (isGuessed ? ofVolume : undefined) }];
}

/** A host path is also lost to a pod that starts again on another node. */
function inHostPaths(run: CopyRun, pools: readonly PlannedPool[], workload: CopiedWorkload): DataLoss[] {
  const pathsOf = (pod: Pod) => [
    ...disksOf(run.rehearsal.copy, { pods: [pod] }).flatMap(({ reach, path }) => (reach !== 'node' && path) || []),
    ...hostPathsOf(pod),
  ];
  const writers = workload.pods.filter((pod) => pathsOf(pod).length > 0 && poolWith(pools, pod.spec.nodeName));
  const erased = onErasedMachines(writers, pools);
  const isLeftBehind = (erased.pods.length === 0 || erased.caveat !== undefined) && run.hasMoved(workload);
  const pods = isLeftBehind ? writers : erased.pods;
  const [first] = pods;
  if (first === undefined) return [];
  // A database that also has a disk may only write its logs there.
  const hasDisk = disksOf(run.rehearsal.copy, workload).some(({ path }) => path === undefined);
  const ofPath = keepsData(workload) && !hasDisk ? undefined : ofContents;
  const ofMove = workload.isAssumed ? ofPlacement : ofPath;
  const cause = `its host path ${pathsOf(first)[0]} ${isLeftBehind ? 'stays behind when its pod moves' : 'goes with the machine'}`;
  return [{ cause, places: nodesOfPods(pods), caveat: isLeftBehind ? ofMove : (erased.caveat ?? ofPath) }];
}

/** Returns the pods whose machines are replaced or reimaged, or else those whose machines may be. */
function onErasedMachines(all: readonly Pod[], pools: readonly PlannedPool[]): { pods: Pod[]; caveat?: ProblemCaveat } {
  const podsIn = (some: readonly PlannedPool[]) => all.filter(({ spec }) => poolWith(some, spec.nodeName));
  const pods = podsIn(pools.filter(addsNodes));
  return pods.length > 0 ? { pods } : { pods: podsIn(pools.filter(({ isGuessed }) => isGuessed)), caveat: ofStrategy };
}

function keepsData(workload: CopiedWorkload): boolean {
  return ['database', 'queue', 'index'].includes(storeOf(workload) ?? '');
}

function hasLastingVolume(pod: Pod): boolean {
  return claimKeysOf(pod).length + hostPathsOf(pod).length > 0 || writtenVolumesOf(pod).some(({ nfs }) => nfs);
}
