/** KWOK's own objects, annotations and labels: what Troupe has in their place. */

/** The API group of KWOK, and the end of the domains of its keys. */
export const kwokGroup = 'kwok.x-k8s.io';

/** The annotations of pods that hollow nodes apply, as KWOK's stock Stages and usages do. */
export const kwokAnnotations = {
  cpu: `${kwokGroup}/usage-cpu`,
  memory: `${kwokGroup}/usage-memory`,
  leastRun: `pod-complete.stage.${kwokGroup}/delay`,
  mostRun: `pod-complete.stage.${kwokGroup}/jitter-delay`,
} as const;

const ofImage = "in the image's description";

/** What to use instead of a key, by its beginning. The first match counts. */
const keyEquivalents = [
  [kwokAnnotations.cpu, `idleCpuMilli ${ofImage}`],
  [kwokAnnotations.memory, `memoryBytes ${ofImage}`],
  ['pod-complete.', `taskMs ${ofImage}`],
  ['pod-delete.', `shutdownMs ${ofImage}`],
  ['pod-init-container-completed.', `exitAfterMs ${ofImage}`],
  ['pod-init-container-running-failed.', `exitCode or launchErrorRate ${ofImage}`],
  ['pod-container-running-failed.', `the fault crash on the pod, or launchErrorRate ${ofImage}`],
  ['pod-', `launchMs and launchMsMax ${ofImage}`],
  ['node-not-ready.', 'the fault crash or pause on the node'],
] as const;

/** Returns what to use instead of an annotation or label of KWOK; undefined for any other key. */
export function kwokEquivalentOf(key: string): string | undefined {
  return key.includes(kwokGroup) ? keyEquivalents.find(([start]) => key.startsWith(start))?.[1] : undefined;
}

/** Returns the warnings about those of these annotations or labels that are KWOK's, and that no node applies. */
export function kwokKeyWarnings(keys: Readonly<Record<string, string>> | undefined, path: string): string[] {
  return Object.keys(keys ?? {}).flatMap((key) => {
    const equivalent = kwokEquivalentOf(key);
    const isIgnored = equivalent !== undefined && !Object.values<string>(kwokAnnotations).includes(key);
    return isIgnored ? `${path}[${key}]: Troupe ignores this; use ${equivalent}` : [];
  });
}

const usage = `set idleCpuMilli and memoryBytes ${ofImage}, or the annotations ${kwokAnnotations.cpu} and usage-memory of pods on hollow nodes`;
const kindEquivalents = new Map([
  ['Stage', `set launchMs, launchMsMax, launchErrorRate and taskMs ${ofImage}, and use faults`],
  ['ResourceUsage', usage],
  ['ClusterResourceUsage', usage],
  ['Metric', 'its own metrics-server reads the usage of all nodes'],
]);

/** Returns the warning for somebody who creates objects of a kind, or defines it, if its group is KWOK's own. */
export function kwokWarnings(group: string | undefined, kind: string): readonly string[] {
  if (group !== kwokGroup) return [];
  const equivalent = kindEquivalents.get(kind) ?? 'full nodes serve logs, exec, attach and port-forward themselves';
  return [`Troupe ignores ${kind} objects of ${kwokGroup}: ${equivalent} (docs/reference/hollow-nodes.md)`];
}
