/** The stories of a cluster's check: they begin with its simulated copy, and then rotate its nodes or take some away. */

import { stringify } from 'yaml';
import { yamlOptions } from '../../cluster/manifests/manifests.ts';
import type { TrialJob } from '../../lab/runs/trial/trial-job.ts';
import { findKind, groupResource, type ResourceKind } from '../../protocol/kubernetes/resources.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import type { RotatedPool } from '../../story/format/action-fields.ts';
import type { Step } from '../../story/format/step.ts';
import type { Story } from '../../story/format/story.ts';
import type { PreparedStory } from '../../story/prepared-story.ts';
import { formatMs } from '../../story/value-formats.ts';
import { leanImage } from '../dump/copied-pods.ts';
import type { SimulatedCopy } from '../dump/simulated-copy.ts';
import { startMsOf } from './workload-facts.ts';

/** Nodes that die together: one, or those of a zone. */
export interface MachineLoss {
  readonly scenario: 'node' | 'zone';
  readonly name: string;
  readonly nodes: readonly string[];
}

/** Writes the stories of a simulated copy. */
export class Rehearsal {
  readonly copy: SimulatedCopy;
  /** When the simulated copy has settled, and the first fault comes, in ms since the start. */
  readonly beginMs: number;
  readonly #objects: readonly KubernetesObject[];
  /** How long a new pod can take to become ready, also on a new node. */
  readonly #startMs: number;
  #manifestText: string | undefined;

  /** With `hasNewPods`, the fault waits for pods that the dump did not have. */
  constructor(copy: SimulatedCopy, hasNewPods = false) {
    const { cordoned, supports, pods, owners, workloads, cluster } = copy;
    const cordons = cordoned.map((name) => ({
      apiVersion: 'v1',
      kind: 'Node',
      metadata: { name },
      spec: { unschedulable: true },
    }));
    const starts = workloads.map(startMsOf);
    this.copy = copy;
    // Without a rollout, a Deployment would only copy the status of its ReplicaSet, a fifth of all writes.
    const idle = new Set(
      workloads.flatMap((one) =>
        one.owners.length === 2 && one.owners[1]?.kind === 'Deployment' ? one.owners[1] : [],
      ),
    );
    this.#objects = [...cordons, ...supports, ...pods, ...owners.filter((one) => !idle.has(one))];
    this.#startMs = Math.max(0, ...starts) + (cluster.nodeGroups ? 180_000 : 0);
    this.beginMs = 1000 * Math.ceil(60 + this.#objects.length / 100) + (hasNewPods ? this.#startMs : 0);
  }

  /** No machine dies in it, so heartbeats can be rare. They would take most of the time of a long upgrade. */
  rotation(pools: readonly RotatedPool[]): Story {
    const rotate = pools.map(({ strategy, nodes, surge, deadline }) => ({
      strategy,
      nodes,
      ...(surge !== undefined && { surge }),
      ...(deadline && { deadline }),
    }));
    const kubelet = { 'node-lease-duration-seconds': 400_000, 'node-status-report-frequency': '100h' };
    const cluster = this.#cluster(kubelet, { 'node-monitor-grace-period': '1000h' });
    return {
      name: pools[0]?.strategy === 'drain' ? 'the drain' : 'the upgrade',
      cluster,
      story: [...this.#recounting(), { at: formatMs(this.beginMs), rotate }],
    };
  }

  /** Pods are evicted after 6 minutes, from one node every 10 seconds. A disk is detached 6 minutes later. */
  loss({ scenario, name, nodes }: MachineLoss, movesDisks = false): Story {
    const waitMs = 400_000 + 10_000 * nodes.length + (movesDisks ? 360_000 : 0) + this.#startMs;
    const fault = scenario === 'zone' ? { outage: { zone: name } } : { crash: { node: name } };
    return {
      name: `the loss of ${name}`,
      // A third of the usual heartbeats, and on average the usual time until a dead node is noticed.
      cluster: this.#cluster({ 'node-lease-duration-seconds': 120 }, { 'node-monitor-grace-period': '60s' }),
      story: [{ at: formatMs(this.beginMs), ...fault }],
      end: formatMs(this.beginMs + waitMs),
    };
  }

  /** Returns the job of a story. Those of losses share their beginning. */
  jobOf(story: Story): TrialJob {
    const position = { file: this.copy.dump.source };
    const first = this.#objects.map((object) => {
      const kind = findKind(object.apiVersion, object.kind) as ResourceKind;
      return { object, kind, resource: groupResource(kind), position };
    });
    const script: PreparedStory = {
      file: story.name,
      text: '',
      folder: '',
      story,
      seed: 1,
      command: 'troupe check',
      skipsFingerprint: true,
      manifests: { first, applied: new Map(), placed: new Map(), leftOut: [] },
      changes: new Map(),
      code: [],
      set: [],
      warnings: [],
    };
    const beginning = story.end === undefined ? undefined : { key: 'copy', untilMs: this.beginMs };
    return { script, beginning, isWatched: false, hasCoverage: false, hasAssumptions: false, hasHistory: true };
  }

  /** Returns the text of a story, with one line for each object. */
  write({ name, ...rest }: Story, seed: number): string {
    this.#manifestText ??= `manifests:\n${this.#objects.map((one) => `  - ${JSON.stringify(one)}\n`).join('')}`;
    return (
      stringify({ name, seed, ...rest }, { ...yamlOptions, aliasDuplicateObjects: false, lineWidth: 120 }) +
      this.#manifestText
    );
  }

  /**
   * A label makes each budget count its pods again. Kubernetes updates only one budget when a pod becomes ready, and none
   * when a Deployment adopts a ReplicaSet.
   */
  #recounting(): Step[] {
    const budgets = this.copy.dump.all('PodDisruptionBudget');
    const labels = budgets.map(({ metadata }) => [
      `${metadata.namespace}/pdb/${metadata.name}`,
      { 'troupe/counted': 'true' },
    ]);
    return labels.length === 0 ? [] : [{ at: formatMs(this.beginMs - 20_000), label: Object.fromEntries(labels) }];
  }

  /** At the default rate, the controllers would take minutes to adopt the pods. */
  #cluster(kubelet: object, manager: object): NonNullable<Story['cluster']> {
    const { cluster } = this.copy;
    const kinds = new Set(this.#objects.map(({ kind }) => kind.toLowerCase()));
    const unneeded = ['endpoints', 'endpointslice', 'deployment', 'job', 'replicationcontroller'].filter(
      (kind) => !kinds.has(kind),
    );
    const controllers = ['*', ...unneeded.map((kind) => `-${kind}-controller`)];
    const settings = {
      kubelet: { ...kubelet, 'registry-qps': 0 },
      'kube-controller-manager': {
        ...manager,
        controllers,
        'leader-elect': false,
        'kube-api-qps': 1000,
        'kube-api-burst': 1000,
      },
      'kube-scheduler': { 'leader-elect': false },
      ...(cluster.nodeGroups && { 'cluster-autoscaler': { 'scale-down-enabled': false } }),
    };
    return { ...cluster, settings, images: [{ image: leanImage, sizeBytes: 1000 }] };
  }
}
