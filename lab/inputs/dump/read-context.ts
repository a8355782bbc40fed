/** Reads a running cluster through the user's kubectl. It runs only `kubectl get`, and never asks for Secrets. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { buffer, text } from 'node:stream/consumers';
import { readObjectFile } from '../import/formats/kwok.ts';
import { ImportedRecording } from '../import/recording.ts';
import { importError, sourceOf } from '../import/source.ts';
import { ClusterDump } from './cluster-dump.ts';
import { autoscalerStatus } from './pool-growth.ts';

/** What is asked of a cluster. */
interface AskedKind {
  readonly resource: string;
  /** What is not known without it. */
  readonly open: string;
  /** Whether a check cannot pass without it. */
  readonly isDecisive?: true;
  /** The arguments that choose objects; by default all. */
  readonly only?: readonly string[];
}

const replicas = 'replica counts are taken from the pods';
const disks = 'disks are assumed to move within their zones';
const webhooks = 'webhooks that fail closed are not found';

/** By kind. Pods come first, since nothing can be simulated without them. */
export const askedKinds: Readonly<Record<string, AskedKind>> = {
  Pod: { resource: 'pods', open: 'nothing can be simulated', isDecisive: true },
  Node: { resource: 'nodes', open: 'room, zones and taints are unknown', isDecisive: true },
  PodDisruptionBudget: {
    resource: 'poddisruptionbudgets.policy',
    open: 'a budget may still block a drain',
    isDecisive: true,
  },
  ReplicaSet: { resource: 'replicasets.apps', open: replicas },
  Deployment: { resource: 'deployments.apps', open: replicas },
  StatefulSet: { resource: 'statefulsets.apps', open: replicas },
  ReplicationController: { resource: 'replicationcontrollers', open: replicas },
  DaemonSet: { resource: 'daemonsets.apps', open: 'every DaemonSet is assumed to run on new nodes' },
  Job: { resource: 'jobs.batch', open: 'Jobs are assumed to replace evicted pods' },
  CronJob: { resource: 'cronjobs.batch', open: 'no new Job starts' },
  Service: { resource: 'services', open: 'every workload counts as a Service' },
  Namespace: { resource: 'namespaces', open: 'namespace selectors match only names' },
  PersistentVolumeClaim: { resource: 'persistentvolumeclaims', open: disks, isDecisive: true },
  PersistentVolume: { resource: 'persistentvolumes', open: disks, isDecisive: true },
  StorageClass: { resource: 'storageclasses.storage.k8s.io', open: 'new claims get local volumes' },
  CSINode: { resource: 'csinodes.storage.k8s.io', open: 'a node can attach any number of disks' },
  HorizontalPodAutoscaler: { resource: 'horizontalpodautoscalers.autoscaling', open: 'an autoscaler may undo a fix' },
  ResourceQuota: { resource: 'resourcequotas', open: 'a quota may refuse another replica' },
  ValidatingWebhookConfiguration: {
    resource: 'validatingwebhookconfigurations.admissionregistration.k8s.io',
    open: webhooks,
  },
  MutatingWebhookConfiguration: {
    resource: 'mutatingwebhookconfigurations.admissionregistration.k8s.io',
    open: webhooks,
  },
  NodePool: { resource: 'nodepools.karpenter.sh', open: "Karpenter's limits are unknown" },
  ConfigMap: {
    resource: 'configmaps',
    open: "the cluster autoscaler's limits are unknown",
    only: [autoscalerStatus, '--namespace=kube-system', '--ignore-not-found'],
  },
};

/** Runs kubectl. */
export type KubectlRunner = (words: readonly string[]) => Promise<{ output: Buffer; error: string | undefined }>;

/** Reads the cluster of a context. @throws InputError */
export async function readContext(context: string, kubectl: KubectlRunner = runKubectl): Promise<ClusterDump> {
  const recording = new ImportedRecording('dump of API objects', { isDated: false });
  recording.extendTo(0);
  const source = `context ${context}`;
  for (const [kind, { resource, open, only = ['--all-namespaces'] }] of Object.entries(askedKinds)) {
    const { output, error } = await kubectl(['get', resource, ...only, `--context=${context}`, '--output=json']);
    if (error === undefined) {
      recording.listedKinds.add(kind);
      if (output.length > 0) await readObjectFile(recording, sourceOf(source, output));
    } else if (error.includes('(Forbidden)') && kind !== 'Pod') {
      recording.forbiddenKinds.add(kind);
      recording.skipped.add(`because it is forbidden, so ${open}`, `list of ${resource}`);
    } else if (kind !== 'NodePool' || !error.includes('resource type "nodepools"')) {
      const reason = error.trim().split('\n').at(-1)?.slice(0, 400);
      const fix = `make this work first: kubectl get ${resource} ${only.join(' ')} --context ${context}`;
      throw importError(`--context ${context}`, `kubectl could not read ${resource}: ${reason}`, fix);
    }
  }
  // Nobody can look up a line of kubectl's output.
  recording.positions.clear();
  return new ClusterDump(source, recording);
}

async function runKubectl(words: readonly string[]): ReturnType<KubectlRunner> {
  const child = spawn('kubectl', words, { stdio: ['ignore', 'pipe', 'pipe'] });
  try {
    const [output, errors, [status]] = await Promise.all([
      buffer(child.stdout),
      text(child.stderr),
      once(child, 'close'),
    ]);
    return { output, error: status === 0 ? undefined : errors };
  } catch (error) {
    throw importError(
      '--context',
      `cannot run kubectl: ${(error as Error).message}`,
      'install kubectl, or pass a cluster dump as a file',
    );
  }
}
