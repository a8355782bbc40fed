/** What each kind of actor waits for, and the names that Kubernetes or Raft has for its states. Other states have none. */

import type { ActorWords } from '../actor.ts';
import { ownField } from '../copy-object.ts';
import { fieldAt, fillPhrase } from './phrase.ts';

const retry = 'waits to retry';
const nodeWaits = {
  registrationBackOff: retry,
  leaseBackOff: retry,
  renewInterval: 'waits to renew its Lease (nodeLeaseDurationSeconds)',
  statusFrequency: "waits to update the node's status (nodeStatusUpdateFrequency)",
};

/**
 * The words by kind. Records have only addresses, so the first entry that matches one counts. The gaps in waits are
 * fields of the container's spec. `DELAY>TYPE` is for a wait that ends with a message of this type.
 */
export const actorWords: Readonly<Record<string, ActorWords & { readonly at: RegExp }>> = {
  pod: {
    at: /\.pod\.[^.]+$/,
    waits: {
      retryPeriod: retry,
      resyncPeriod: retry,
      stopRetry: retry,
      statusRetry: retry,
      watchBackoff: retry,
      cacheSync: "waits for the pod's ConfigMaps and Secrets",
      attachTimeout: "waits for the pod's volumes",
      mountBackOff: 'backs off after a failed mount',
      nextRelist: 'waits for its next list of containers (PLEG)',
      cleanUp: 'waits for its next list of containers (PLEG), and for unmounts',
      remountPeriod: 'waits to refresh the volumes (syncFrequency)',
      deadlineCheck: "waits for the pod's deadline (activeDeadlineSeconds)",
    },
  },
  'container-worker': {
    at: /\.pod\.[^.]+\.worker\.[^.]+$/,
    waits: {
      crashBackOff: 'backs off before it restarts the container (CrashLoopBackOff)',
      pullBackOff: 'backs off before the next pull (ImagePullBackOff)',
      syncPeriod: "waits for the pod's next sync",
      retryPeriod: retry,
      launchLeft: 'waits for the container to start',
      hookLeft: 'waits for the postStart hook (lifecycle.postStart)',
      graceLeft: 'waits for the preStop hook (lifecycle.preStop)',
      signalDelay: 'waits for the runtime',
      killLeft: 'lets the sidecar outlive the other containers (terminationGracePeriodSeconds)',
      startupDelay:
        'waits for the first startup probe (initialDelaySeconds: {startupProbe.initialDelaySeconds}, periodSeconds: {startupProbe.periodSeconds})',
      startupPeriod: 'waits for the startup probe (periodSeconds: {startupProbe.periodSeconds})',
      startupTimeout: 'waits for an answer to the startup probe (timeoutSeconds: {startupProbe.timeoutSeconds})',
      livenessDelay:
        'waits for the first liveness probe (initialDelaySeconds: {livenessProbe.initialDelaySeconds}, periodSeconds: {livenessProbe.periodSeconds})',
      livenessPeriod: 'waits for the liveness probe (periodSeconds: {livenessProbe.periodSeconds})',
      livenessTimeout: 'waits for an answer to the liveness probe (timeoutSeconds: {livenessProbe.timeoutSeconds})',
      readinessDelay:
        'waits for the first readiness probe (initialDelaySeconds: {readinessProbe.initialDelaySeconds}, periodSeconds: {readinessProbe.periodSeconds})',
      readinessPeriod: 'waits for the readiness probe (periodSeconds: {readinessProbe.periodSeconds})',
      readinessTimeout: 'waits for an answer to the readiness probe (timeoutSeconds: {readinessProbe.timeoutSeconds})',
    },
    states: {
      'life.backingOff.crashLoop': 'CrashLoopBackOff',
      'life.starting.pulling': 'Pulling',
      'life.starting.pullFailed': 'ErrImagePull',
      'life.starting.pullBackOff': 'ImagePullBackOff',
      'life.postStart': 'postStart',
      'life.stopping.hook': 'preStop',
    },
  },
  container: {
    at: /\.pod\.[^.]+\.container\.[^.]+$/,
    waits: {
      shutdown: 'shuts down after SIGTERM',
      untilNextDue: 'runs its program',
      untilFate: 'keeps running',
    },
    states: { alive: 'Running', exited: 'Terminated' },
  },
  pause: {
    at: /\.pod\.[^.]+\.pause$/,
    waits: {
      setup: "sets up the pod's network",
      teardown: "tears down the pod's network",
    },
  },
  informer: {
    at: /\.informer\.[^.]+$/,
    waits: {
      backoff: 'backs off before it watches again',
      retryAfter: 'waits as the API server has asked (Retry-After)',
    },
  },
  'leader-election': {
    at: /\.leader-election$/,
    waits: {
      leaseDuration: 'waits for the Lease to expire (leader-elect-lease-duration)',
      jitteredRetryPeriod: 'retries until the Lease is free (leader-elect-lease-duration, leader-elect-retry-period)',
      retryPeriod: 'keeps leading between renewals of its Lease (leader-elect-retry-period)',
      renewDeadline: 'tries to renew its Lease (leader-elect-renew-deadline)',
    },
  },
  kubelet: {
    at: /\.node\.[^.]+\.kubelet$/,
    waits: {
      reconnectPeriod: retry,
      ...nodeWaits,
      mirrorRetry: retry,
      victimTimeout: 'waits for preempted pods to end',
      nextLook: 'waits to check its eviction thresholds',
      cleanupPoll: 'waits for an evicted pod to be cleaned up',
      pressureEnd: 'keeps its pressure condition (evictionPressureTransitionPeriod)',
      nextCollection: 'waits to collect unused images',
      nextWipe: 'waits for a driver to return',
      regularGrace: 'waits for pods to end (shutdownGracePeriod)',
      criticalGrace: 'waits for critical pods to end (shutdownGracePeriodCriticalPods)',
      systemStop: 'waits for the machine to stop',
    },
  },
  'hollow-node': {
    at: /\.node\.[^.]+\.kubelet$/,
    waits: {
      ...nodeWaits,
      bootTime: 'boots',
      untilNextDue: 'waits for a container of the hollow node to start, get ready or end',
    },
  },
  'container-runtime': {
    at: /\.node\.[^.]+\.runtime$/,
    waits: {
      untilNextKill: 'waits for the rest of the grace period (terminationGracePeriodSeconds)',
      untilDiskReport: 'watches the disk fill',
      untilCrossing: 'watches the memory fill',
    },
  },
  network: {
    at: /\.node\.[^.]+\.network$/,
    waits: {
      canaryPeriod: 'waits for kube-proxy to notice the lost rules',
      untilDue: 'waits for an address that does not answer',
      lateAnswer: 'waits for a route',
    },
  },
  'reflected-routes': {
    at: /\.network\.routes$/,
  },
  'kube-proxy': {
    at: /\.node\.[^.]+\.kube-proxy$/,
    waits: {
      retryPeriod: retry,
      untilSync: 'collects changes (iptables-min-sync-period)',
    },
  },
  etcd: {
    at: /\.master\.etcd\.\d+$/,
    waits: {
      untilImpatient: "waits for a leader's heartbeat (election-timeout)",
      electionTimeout: 'waits for votes (election-timeout)',
      heartbeatInterval: 'waits to send a heartbeat (heartbeat-interval)',
      quorumInterval: 'waits to hear from a majority (election-timeout)',
      leaderlessGrace: 'waits for a leader',
      untilOverdue: 'waits for a request to be committed',
      untilNextLease: 'waits for a lease to expire',
      progressInterval: 'waits to report the progress of watches',
      lookInterval: 'waits to compact (auto-compaction-retention)',
      '10': 'lets a watch catch up',
      '1000': retry,
    },
    states: {
      'serving.raft.follower': 'follower',
      'serving.raft.preCandidate': 'pre-candidate',
      'serving.raft.candidate': 'candidate',
      'serving.raft.leader': 'leader',
    },
  },
  'kube-apiserver': {
    at: /\.master\.apiserver\.\d+$/,
    waits: {
      retry: retry,
      untilNextDue: 'waits for a timeout',
      compactionInterval: 'waits to compact etcd (etcd-compaction-interval)',
      presenceInterval: 'waits to renew its lease',
      requestTimeout: 'lets open requests finish (request-timeout)',
    },
  },
  'kube-scheduler': {
    at: /\.master\.scheduler\.\d+$/,
    waits: {
      untilNextDue: 'waits before it looks at a pod again',
      restartDelay: 'waits to be restarted',
    },
    states: { leading: 'leader', standby: 'standby' },
  },
  'kube-controller-manager': {
    at: /\.master\.controller-manager\.\d+$/,
    waits: { restartDelay: 'waits to be restarted' },
    states: { leading: 'leader', standby: 'standby' },
  },
  'taint-eviction-controller': {
    at: /\.taint-eviction-controller$/,
    waits: { untilNextDue: 'waits as long as the pod tolerates the taint (tolerationSeconds)' },
  },
  'node-lifecycle-controller': {
    at: /\.node-lifecycle-controller$/,
    waits: { untilNextDue: 'checks the heartbeats of nodes (node-monitor-grace-period, node-monitor-period)' },
  },
  'job-controller': {
    at: /\.job-controller$/,
    waits: {
      untilNextDue: 'waits to sync the Job',
      'untilNextDue>object.create':
        'delays the next pod: after a failure by a back-off that doubles from 10 s, otherwise by 1 s',
    },
  },
  'cronjob-controller': {
    at: /\.cronjob-controller$/,
    waits: { untilNextDue: 'waits for the next run (schedule)' },
  },
  'ttl-after-finished-controller': {
    at: /\.ttl-after-finished-controller$/,
    waits: { untilNextDue: 'keeps the finished Job (ttlSecondsAfterFinished)' },
  },
  'deployment-controller': {
    at: /\.deployment-controller$/,
    waits: { untilNextDue: 'waits for the rollout to progress (progressDeadlineSeconds), or to retry' },
  },
  'replicaset-controller': {
    at: /\.replicaset-controller$/,
    waits: { untilNextDue: 'waits for a pod to become available (minReadySeconds), or to retry' },
  },
  'horizontal-pod-autoscaler-controller': {
    at: /\.horizontal-pod-autoscaler-controller$/,
    waits: { untilNextDue: 'waits for new metrics (horizontal-pod-autoscaler-sync-period)' },
  },
  'persistentvolume-attach-detach-controller': {
    at: /\.persistentvolume-attach-detach-controller$/,
    waits: {
      untilNextDue: 'waits to check the volumes again',
      'untilNextDue>object.delete':
        'waits for the node to unmount the volume, for 6 min at most if the node is unhealthy',
    },
  },
  'csi-drivers': {
    at: /\.csi-drivers$/,
    waits: { untilNextDue: "waits for the cloud's disk" },
  },
  controller: {
    at: /\.controller-manager\.\d+\.[^.]+$/,
    waits: { untilNextDue: 'waits for a delayed item of its work queue' },
  },
  dns: {
    at: /\.master\.dns\.\d+$/,
  },
  'cluster-autoscaler': {
    at: /\.master\.cluster-autoscaler\.\d+$/,
    waits: {
      scanInterval: 'waits for its next scan (scan-interval)',
      restartDelay: 'waits to be restarted',
    },
    states: { leading: 'leader', standby: 'standby' },
  },
  'node-removal': {
    at: /\.removal\.[^.]+$/,
    waits: {
      conflictPause: retry,
      evictionPause: retry,
      settleTime: 'waits after tainting the node',
      lookPause: 'waits for evicted pods to end',
    },
  },
  'metrics-server': {
    at: /\.master\.metrics-server\.\d+$/,
    waits: {
      resolution: 'waits for its next scrape (metric-resolution)',
      batchPause: 'waits to scrape the next hollow nodes',
    },
  },
  cloud: {
    at: /\.cloud(\.\d+)?$/,
    waits: {
      untilNextBoot: 'waits for a machine to boot',
      monitorPeriod: 'waits to check for nodes without a machine',
      untilBalancerDue: 'waits for a load balancer',
    },
  },
  'device-driver': {
    at: /\.device-driver$/,
    waits: {
      registrationRetry: retry,
      nodeRetry: retry,
      writeRetry: retry,
      syncDelay: 'waits to publish its devices again',
    },
  },
  'device-controller': {
    at: /\.device-controller$/,
    waits: { retryPeriod: retry },
  },
  registry: {
    at: /^[^.]+\.registry$/,
    waits: { untilNextDue: 'transfers an image' },
  },
  user: {
    at: /\.client\.user-\d+$/,
    waits: { untilNext: 'waits for its next change' },
  },
  traffic: {
    at: /\.(client\.|actor\.traffic_)[^.]+$/,
    waits: {
      untilStart: 'waits to start (from)',
      untilEnd: 'sends requests (until)',
      untilDue: 'waits for its next request or a timeout',
    },
  },
};

const kinds = Object.values(actorWords);

function wordsAt(address: string): ActorWords | undefined {
  return kinds.find(({ at }) => at.test(address));
}

/** What is known of a wait besides its timer. */
export interface WaitFacts {
  readonly container?: unknown;
  /** The type of the message that ends it. */
  readonly next?: string;
  /** The words of add-ons. */
  readonly own?: ActorWords | undefined;
}

/** Says what an actor waits for. `timer` is `after DELAY`. */
export function phraseOfWait(address: string, timer: string, { container, next, own }: WaitFacts = {}): string {
  const delay = timer.replace(/^after /, '');
  const waits = kinds.find(({ at, waits = {} }) => at.test(address) && delay in waits)?.waits ?? own?.waits ?? {};
  const phrase = ownField(waits, `${delay}>${next}`) ?? ownField(waits, delay) ?? `waits for a timer (${delay})`;
  return fillPhrase(phrase, (path) => fieldAt(container, path));
}

/** Names the state of an actor; empty if it has no name. Add-ons without words keep the names of their states. */
export function nameOfState(address: string, value: unknown, own: ActorWords = {}): string {
  const builtIn = wordsAt(address);
  const named = Object.entries((builtIn ?? own).states ?? {}).find(([path]) => isActive(value, path.split('.')));
  return named?.[1] ?? (builtIn === undefined && own.states === undefined ? statesOfRegions(value).join(', ') : '');
}

/** Returns the active state of each parallel region, with the states inside of it: `trying › holding`. */
export function statesOfRegions(value: unknown): string[] {
  if (typeof value === 'string') return [value];
  const parts = Object.entries(value ?? {});
  if (parts.length !== 1) return parts.flatMap(([, below]) => statesOfRegions(below));
  const [name, inner] = parts[0]!;
  const below = statesOfRegions(inner);
  return below.length > 1 ? below : [[name, ...below].join(' › ')];
}

function isActive(value: unknown, [name, ...inner]: readonly string[]): boolean {
  if (name === undefined) return value !== undefined;
  return typeof value === 'string' ? value === name && inner.length === 0 : isActive(Object(value)[name], inner);
}

/** Joins the words of several add-ons. */
export function joinWords(all: readonly (ActorWords | undefined)[]): ActorWords {
  const joined: Record<string, ActorWords['waits']> = {};
  for (const words of all)
    for (const [part, phrases] of Object.entries(words ?? {})) joined[part] = { ...joined[part], ...phrases };
  return joined;
}
