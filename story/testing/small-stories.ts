/** Small workloads and stories for tests. */

import type { RunOutcome } from '../outcome.ts';
import { parseStory } from '../parse-story.ts';
import { ClusterInvariants } from '../play/cluster-invariants.ts';
import { playStory } from '../play/play-story.ts';
import { silentReporter } from '../play/run-reporter.ts';
import type { PreparedStory } from '../prepared-story.ts';

/** What a test changes of a workload and its Service. */
export interface WorkloadOptions {
  readonly kind?: 'Deployment' | 'StatefulSet' | 'DaemonSet' | 'ReplicaSet' | 'Pod';
  readonly replicas?: number;
  readonly container?: object;
  readonly pod?: object;
  readonly service?: object;
}

/** Returns a workload with the image `example.com/NAME` in a container `app`, and its Service. */
export function workload(name: string, options: WorkloadOptions = {}): object[] {
  const { kind = 'Deployment', replicas = 1, container, pod, service } = options;
  const labels = { app: name };
  const metadata = { name, labels };
  const readinessProbe = { tcpSocket: { port: 80 }, periodSeconds: 2 };
  const app = { name: 'app', image: `example.com/${name}`, ports: [{ containerPort: 80 }], readinessProbe };
  const podSpec = { containers: [{ ...app, ...container }], ...pod };
  const template = { metadata: { labels }, spec: podSpec };
  const spec = { selector: { matchLabels: labels }, template, ...(kind !== 'DaemonSet' && { replicas }) };
  return [
    kind === 'Pod'
      ? { apiVersion: 'v1', kind, metadata, spec: podSpec }
      : { apiVersion: 'apps/v1', kind, metadata, spec },
    { apiVersion: 'v1', kind: 'Service', metadata, spec: { selector: labels, ports: [{ port: 80 }], ...service } },
  ];
}

/** Returns the descriptions of the images of workloads, by their names. */
export function images(programs: Readonly<Record<string, object>>): object[] {
  return Object.entries(programs).map(([name, program]) => ({ image: `example.com/${name}`, workload: program }));
}

/** Reads a story from its fields. */
export function smallStory(fields: object): PreparedStory {
  return parseStory(JSON.stringify({ name: 'a test', ...fields }), { file: 'a.yaml', folder: '' });
}

/** Plays a story. @throws Error where it stops early */
export function playSmall(fields: object): RunOutcome {
  const outcome = playStory(smallStory(fields), silentReporter);
  if (outcome.stop !== undefined) throw new Error(outcome.stop.what);
  return outcome;
}

/** Runs a story with the invariants. Returns its outcome, and its timeline as one text. */
export function runWithTimeline(fields: object): RunOutcome & { timeline: string } {
  const lines: string[] = [];
  const invariants = new ClusterInvariants();
  const outcome = playStory(
    smallStory(fields),
    { ...silentReporter, line: ({ text }) => lines.push(text) },
    invariants,
  );
  return { ...invariants.addResults(outcome), timeline: lines.join('\n') };
}
