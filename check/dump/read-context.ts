/** Reads a running cluster through the user's kubectl. It runs only `kubectl get`, and never asks for Secrets. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { isatty } from 'node:tty';
import type { Node } from '../../protocol/objects.ts';
import { readObjectFile } from '../../story/import/formats/kwok.ts';
import { ImportedRecording } from '../../story/import/recording.ts';
import { importError, sourceOf } from '../../story/import/source.ts';
import { ClusterDump } from './cluster-dump.ts';
import { providerOf, upgradePoolOf } from './node-providers.ts';
import { autoscalerStatus } from './pool-growth.ts';

/** What is asked of a cluster. */
interface AskedKind {
  readonly resource: string;
  /** What is not known without it. */
  readonly open: string;
  /** Whether a check cannot pass without it. */
  readonly isDecisive?: true;
  /** For a kind that needs a call of its own: its arguments, and the nodes that make it matter. */
  readonly ownCall?: { readonly words: readonly string[]; readonly isNeededFor: (node: Node) => boolean };
}

const isOfKarpenter = (node: Node) => providerOf(node) === 'Karpenter';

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
  NodePool: {
    resource: 'nodepools.karpenter.sh',
    open: "Karpenter's limits and budgets are unknown",
    ownCall: { words: [], isNeededFor: isOfKarpenter },
  },
  ConfigMap: {
    resource: 'configmaps',
    open: "the cluster autoscaler's limits are unknown",
    ownCall: {
      words: [autoscalerStatus, '--namespace=kube-system', '--ignore-not-found'],
      isNeededFor: (node) => upgradePoolOf(node) !== '' && !isOfKarpenter(node),
    },
  },
};

/** Runs kubectl. */
export type KubectlRunner = (words: readonly string[]) => Promise<{ output: Buffer; error: string | undefined }>;

/** Reads the cluster of a context. Each kubectl signs in anew, so one call asks for all that it can. @throws InputError */
export async function readContext(context: string, kubectl: KubectlRunner = runKubectl): Promise<ClusterDump> {
  const recording = new ImportedRecording('dump of API objects', { isDated: false });
  recording.extendTo(0);
  const reading = { context, kubectl, recording };
  const all = Object.entries(askedKinds);
  await readKinds(
    reading,
    all.filter(([, { ownCall }]) => ownCall === undefined),
    ['--all-namespaces'],
  );
  const nodes = [...recording.nodes.values()].map(({ node }) => node);
  for (const [kind, asked] of all) {
    const { ownCall } = asked;
    if (ownCall && nodes.some(ownCall.isNeededFor)) await readKinds(reading, [[kind, asked]], ownCall.words);
  }
  // Nobody can look up a line of kubectl's output.
  recording.positions.clear();
  return new ClusterDump(`context ${context}`, recording);
}

interface ContextReading {
  readonly context: string;
  readonly kubectl: KubectlRunner;
  readonly recording: ImportedRecording;
}

type KindEntry = readonly [kind: string, asked: AskedKind];

/** kubectl goes on after a forbidden kind, and prints the others. */
async function readKinds(
  reading: ContextReading,
  kinds: readonly KindEntry[],
  words: readonly string[],
): Promise<void> {
  const { context, kubectl, recording } = reading;
  const resources = kinds.map(([, { resource }]) => resource).join(',');
  const { output, error } = await kubectl(['get', resources, ...words, `--context=${context}`, '--output=json']);
  if (error?.includes('resource type "nodepools"')) return;
  const lines = error?.trim().split('\n') ?? [];
  const forbidden = kinds.filter((one) => lines.some((line) => forbids(line, one)));
  const allowed = kinds.filter((one) => !forbidden.includes(one));
  const ofPods = lines.find((line) => forbids(line, ['Pod', askedKinds.Pod as AskedKind]));
  if (error !== undefined && (forbidden.length === 0 || ofPods)) {
    const what = `kubectl could not read the cluster: ${(ofPods ?? lines.at(-1))?.slice(0, 400)}`;
    const command = ['kubectl get', ofPods ? 'pods' : resources, ...words, '--context', context];
    throw importError(`--context ${context}`, what, `make this work first: ${command.join(' ')}`);
  }
  for (const [kind, { resource, open }] of forbidden) {
    recording.forbiddenKinds.add(kind);
    recording.skipped.add(`because it is forbidden, so ${open}`, `list of ${resource}`);
  }
  if (allowed.length === 0) return;
  // Any other line may be about a list that has failed, which must not pass for an empty one.
  if (lines.length > forbidden.length) return readKinds(reading, allowed, words);
  for (const [kind] of allowed) recording.listedKinds.add(kind);
  if (output.length > 0) await readObjectFile(recording, sourceOf(`context ${context}`, output));
}

function forbids(line: string, [, { resource }]: KindEntry): boolean {
  return (
    line.includes(`(Forbidden): ${resource} `) || (line.includes('(Forbidden)') && line.includes(`(get ${resource})`))
  );
}

/** Shows at once what a credential plugin prints, and returns all the text. kubectl's own errors are reported later. */
async function relayPrompts(errors: Readable): Promise<string> {
  let all = '';
  for await (const chunk of errors.setEncoding('utf8')) {
    const lines = String(chunk).split(/(?<=\n)/);
    const shown = lines.filter((line) => !/^(Error from server|error: |E\d{4} )/.test(line)).join('');
    // On a terminal, the cursor is at the end of a status line.
    if (shown !== '') process.stderr.write(all === '' && process.stderr.isTTY ? `\n${shown}` : shown);
    all += chunk;
  }
  return all;
}

/** client-go lets a plugin ask only if the standard input of kubectl is a terminal. */
async function runKubectl(words: readonly string[]): ReturnType<KubectlRunner> {
  const child = spawn('kubectl', words, { stdio: [isatty(0) ? 'inherit' : 'ignore', 'pipe', 'pipe'] });
  try {
    const [output, errors, [status]] = await Promise.all([
      buffer(child.stdout),
      relayPrompts(child.stderr),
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
