/** The CPU and memory that pods really used, as metrics-server measured it: their programs here use the same. */

import { changeTemplate, type RecordedPodTemplate, templateOf } from '../../cluster/manifests/pod-templates.ts';
import { type ContainerProgram, programAnnotation, programListLabel } from '../../protocol/container-program.ts';
import { amountsOf } from '../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import { findResource, type ResourceKind } from '../../protocol/kubernetes/resources.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { parseProgram } from '../../protocol/parse-program.ts';
import type { ObjectName } from '../value-formats.ts';
import { type ImportedRecording, keyOf, type ObjectVersion, type PodUse } from './recording.ts';

interface Usage {
  readonly cpu?: string;
  readonly memory?: string;
}

/** An object of the API `metrics.k8s.io`. */
export interface PodMetrics extends KubernetesObject {
  readonly containers?: readonly { readonly usage?: Usage }[];
}

/** Returns what a pod used. */
export function podUseOf({ containers = [] }: PodMetrics): PodUse {
  const amounts = containers.map(({ usage = {} }) => amountsOf({ cpu: usage.cpu ?? '0', memory: usage.memory ?? '0' }));
  const sum = (resource: string) => amounts.reduce((total, one) => total + (one[resource] ?? 0), 0);
  return { cpuMilli: sum('cpu'), memoryBytes: sum('memory') };
}

const printedHead = /^(?:NAMESPACE +)?(?:POD +)?NAME +CPU\(cores\) +MEMORY\(bytes\)/;

/** Returns whether a text begins as what `kubectl top pods` prints. */
export function isPrintedUse(text: string): boolean {
  return printedHead.test(text);
}

/** Returns the measurement in a line that `kubectl top pods` printed, with or without `-A` and `--containers`. */
export function readPrintedUse(line: string, hasNamespace: boolean): PodMetrics | undefined {
  const words = [...(hasNamespace ? [] : ['']), ...line.trim().split(/\s+/)];
  const [namespace = '', name = ''] = words;
  const [cpu = '', memory = ''] = words.slice(-2);
  if (words.length < 4 || !/^\d+m?$/.test(cpu) || !/^\d+[KMG]i$/.test(memory)) return undefined;
  return {
    apiVersion: 'metrics.k8s.io/v1beta1',
    kind: 'PodMetrics',
    metadata: { namespace, name },
    containers: [{ usage: { cpu, memory } }],
  };
}

/** Has the pods of each object use what its recorded pods used on average. Also returns how many measurements count. */
export function withPodUse(
  versions: readonly ObjectVersion[],
  recording: ImportedRecording,
): { versions: readonly ObjectVersion[]; measuredPods: number } {
  if (recording.podUse.size === 0) return { versions, measuredPods: 0 };
  const played = new Set(versions.flatMap(({ key, object }) => (object && takesUse(object) ? key : [])));
  const namespaces = [...new Set(versions.map(({ namespace }) => namespace))];
  const uses = new Map<string, PodUse[]>();
  let measuredPods = 0;
  for (const use of recording.podUse.values()) {
    const pods = use.namespace === '' ? namespaces.map((namespace) => ({ ...use, namespace })) : [use];
    const [key, other] = pods.flatMap((pod) => workloadOf(pod, recording, played) ?? []);
    if (key === undefined) recording.skipped.add('because they match no imported workload', 'pod measurements');
    else if (other !== undefined)
      recording.skipped.add(
        'because they match workloads in several namespaces: use kubectl top pods -A',
        'pod measurements',
      );
    else {
      measuredPods++;
      if (!uses.get(key)?.push(use)) uses.set(key, [use]);
    }
  }
  const changed = versions.map((version) => {
    const own = uses.get(version.key);
    if (own === undefined || version.object === undefined || !takesUse(version.object)) return version;
    return { ...version, object: changeTemplate(version.object, (one) => withUse(one, own)) };
  });
  return { versions: changed, measuredPods };
}

/** Returns whether an object has pods, and these have no recorded programs of their own. */
function takesUse(object: KubernetesObject): boolean {
  const template = templateOf(object);
  return template !== undefined && template.metadata?.labels?.[programListLabel] === undefined;
}

/** What the controller of each kind appends to the name of its object to name a pod. */
const podSuffixes: readonly (readonly [resource: string, suffix: RegExp])[] = [
  ['deployments.apps', /-[a-z\d]{1,10}-[a-z\d]{5}$/],
  ['statefulsets.apps', /-\d{1,10}$/],
  ['cronjobs.batch', /-\d{1,10}-[a-z\d]{5}$/],
  ...['daemonsets.apps', 'replicasets.apps', 'replicationcontrollers', 'jobs.batch'].map(
    (resource) => [resource, /-[a-z\d]{5}$/] as const,
  ),
];

/** Returns the key of the played object that a pod belongs to: by its owners, or by its name if it was not recorded. */
function workloadOf(pod: ObjectName, recording: ImportedRecording, played: ReadonlySet<string>): string | undefined {
  let key: string | undefined = keyOf(pod);
  for (let level = 0; key !== undefined && level < 10; level++, key = recording.controllers.get(key))
    if (played.has(key)) return key;
  if (recording.find(pod) !== undefined) return undefined;
  return podSuffixes
    .filter(([, suffix]) => suffix.test(pod.name))
    .map(([resource, suffix]) =>
      keyOf({ ...pod, kind: findResource(resource) as ResourceKind, name: pod.name.replace(suffix, '') }),
    )
    .find((owner) => played.has(owner));
}

/** All containers of a pod have one program, so each uses the same share, and never more than its limit. */
export function withUse({ metadata, spec }: RecordedPodTemplate, uses: readonly PodUse[]): object {
  const containers = spec.containers.length * uses.length;
  const mean = (amount: (use: PodUse) => number) => uses.reduce((sum, use) => sum + amount(use), 0) / containers;
  const limits = spec.containers.flatMap(({ resources }) =>
    resources?.limits?.memory === undefined ? [] : [amountsOf({ memory: String(resources.limits.memory) }).memory ?? 0],
  );
  const own = parseProgram(metadata?.annotations?.[programAnnotation] ?? '{}');
  // The kubelet names the mistake in it.
  if (typeof own === 'string') return {};
  const program: ContainerProgram = {
    ...own,
    idleCpuMilli: Math.max(1, Math.round(mean(({ cpuMilli }) => cpuMilli))),
    memoryBytes: Math.round(
      Math.min(
        mean(({ memoryBytes }) => memoryBytes),
        ...limits.map((limit) => limit * 0.95),
      ),
    ),
  };
  const annotations = { ...metadata?.annotations, [programAnnotation]: JSON.stringify(program) };
  return { metadata: { ...metadata, annotations } };
}
