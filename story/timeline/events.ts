/** Converts Kubernetes Events into timeline events. */

import { ownField } from '../../protocol/copy-object.ts';
import { localPathProvisioner } from '../../protocol/kubernetes/kinds/core/volume-binding.ts';
import type { KubernetesEvent } from '../../protocol/objects.ts';
import type { TimelineEvent } from './timeline-event.ts';

type EventText = Pick<TimelineEvent, 'weight' | 'before' | 'subject' | 'each' | 'after' | 'node'>;

/** Reasons that are left out: other Events say the same, or they occur for every node and container. */
const ignoredReasons = new Set([
  'Starting',
  'RegisteredNode',
  'NodeAllocatableEnforced',
  'NodeHasSufficientMemory',
  'NodeHasNoDiskPressure',
  'NodeHasSufficientPID',
  'Pulling',
  'Created',
  'SandboxChanged',
  'SawCompletedJob',
  'WaitForFirstConsumer',
  'Provisioning',
  'FailedComputeMetricsReplicas',
  // Both are retried at once. Their cause is a cache that is not up to date yet.
  'FailedToCreateEndpoint',
  'FailedToUpdateEndpoint',
]);

/** What the kubelet reports after it has already said that it cannot pull an image. */
const repeatedPullError = /^Error: (?:ErrImagePull|ImagePullBackOff)$/;

/** Describes an Event, by its reason. */
const describers: Readonly<Record<string, (event: KubernetesEvent, name: string) => EventText | undefined>> = {
  Scheduled: ({ message = '' }, name) => {
    const node = /to (\S+)$/.exec(message)?.[1];
    return { weight: 'plain', before: 'placed', subject: name, ...(node !== undefined && { each: ` on ${node}` }) };
  },
  Pulled: ({ message = '', source }) => {
    const image = /pulled image "([^"]+)"/.exec(message)?.[1];
    if (image === undefined) return undefined;
    return { weight: 'plain', before: 'pulled', subject: shortImage(image), ...nodeField(source?.host) };
  },
  Started: ({ source }, name) => ({ weight: 'plain', before: 'started', subject: name, ...nodeField(source?.host) }),
  Killing: ({ message = '', source }, name) => ({
    weight: 'plain',
    before: 'stopping',
    subject: name,
    ...nodeField(source?.host),
    ...(/failed|will be restarted|changed/.test(message) && { after: `: ${lowered(message)}` }),
  }),
  SuccessfulCreate: ({ message = '', involvedObject }) =>
    // The provisioner's own Event reports the volume.
    message.startsWith('Create Claim ')
      ? undefined
      : {
          weight: 'plain',
          before: 'created',
          subject: podNameIn(message),
          after: ` for ${shortKind(involvedObject.kind)}/${involvedObject.name}`,
        },
  SuccessfulDelete: ({ message = '', involvedObject }) => ({
    weight: 'plain',
    before: 'deleted',
    subject: podNameIn(message),
    after: ` of ${shortKind(involvedObject.kind)}/${involvedObject.name}`,
  }),
  SuccessfulRescale: ({ message = '' }, name) => {
    const [, size, why = ''] = /^New size: (\d+); reason: (.*)/.exec(message) ?? [];
    const after = ` wants ${size} replicas${why === '' ? '' : `: ${lowered(why).replace(/ \(.*?\)/, '')}`}`;
    return { weight: 'plain', before: '', subject: `hpa/${name}`, after };
  },
  // Without a provisioner for its class, a claim waits forever. That is worth a line.
  ExternalProvisioning: ({ message = '' }, name) => {
    const provisioner = /external provisioner '([^']*)'/.exec(message)?.[1];
    return provisioner === localPathProvisioner
      ? undefined
      : { weight: 'plain', before: '', subject: name, after: ` is waiting for a volume from ${provisioner}` };
  },
  SuccessfulAttachVolume: (_event, name) => ({ weight: 'plain', before: 'attached a volume for', subject: name }),
  ProvisioningSucceeded: (_event, name) => ({ weight: 'plain', before: 'provisioned a volume for', subject: name }),
  ScalingReplicaSet: ({ message = '' }, name) => {
    const [, direction, set, to] = /^Scaled (up|down) replica set (\S+) (?:from \d+ )?to (\d+)/.exec(message) ?? [];
    return direction === undefined
      ? { weight: 'plain', before: '', subject: name, after: `: ${lowered(message)}` }
      : { weight: 'plain', before: `scaled ${direction}`, subject: `rs/${set}`, each: ` to ${to}` };
  },
  Failed: (event, name) => (repeatedPullError.test(event.message ?? '') ? undefined : describeAnyEvent(event, name)),
  Unhealthy: ({ message = '' }, name) => ({
    weight: 'bad',
    before: '',
    subject: name,
    after: `: ${describeProbeFailure(message)}`,
  }),
  Rebooted: (_event, name) => ({ weight: 'bad', before: '', subject: name, after: ' has been rebooted' }),
  NodeReady: (_event, name) => ({ weight: 'good', before: '', subject: name, after: ' Ready' }),
  NodeNotReady: ({ involvedObject }, name) =>
    involvedObject.kind === 'Node'
      ? { weight: 'bad', before: '', subject: name, after: ' NotReady' }
      : { weight: 'bad', before: 'marked', subject: name, after: ' not ready, because the node is NotReady' },
  TaintManagerEviction: ({ message = '' }, name) =>
    message.startsWith('Cancel')
      ? { weight: 'good', before: 'spared', subject: name, after: ' from eviction' }
      : { weight: 'bad', before: 'evicts', subject: name },
  LeaderElection: ({ message = '' }) => ({
    weight: 'plain',
    before: '',
    subject: message.replace(/_[0-9a-f-]{36}/, ''),
  }),
  Completed: ({ involvedObject }, name) => ({
    weight: 'good',
    before: '',
    subject: `${shortKind(involvedObject.kind)}/${name}`,
    after: ' has completed',
  }),
  BackOff: ({ message = '' }, name) => ({
    weight: 'bad',
    before: '',
    subject: name,
    after: `: ${lowered(message).replace(/ in pod \S+$/, '')}`,
  }),
};

/** Converts an Event; returns undefined for one that is left out. */
export function timelineEventOf(event: KubernetesEvent, atMs: number): TimelineEvent | undefined {
  const { reason = '', involvedObject, source, reportingComponent } = event;
  if (ignoredReasons.has(reason)) return undefined;
  const name = involvedObject.name ?? '';
  // Some components outside Kubernetes add what they provision to their name:
  // `rancher.io/local-path_local-path-provisioner`.
  // controller-runtime reports leader elections as `POD_UUID`.
  const component = (source?.component || reportingComponent || '').replace(/_[0-9a-f-]{36}$/, '').replace(/^.*_/, '');
  const who = component.replace('default-scheduler', 'kube-scheduler');
  const text = (ownField(describers, reason) ?? describeAnyEvent)(event, name);
  return text === undefined ? undefined : { atMs, who, ...text };
}

function describeAnyEvent({ reason, message = '', type }: KubernetesEvent, name: string): EventText {
  const weight = type === 'Warning' ? 'bad' : 'plain';
  return { weight, before: '', subject: name, after: `: ${reason}: ${message.trim()}` };
}

/**
 * Returns the reason of a failed probe without the pod's address, so that equal failures of several pods are grouped.
 */
function describeProbeFailure(message: string): string {
  return lowered(message).replace(/(probe failed: )(?:Get "[^"]*": )?(?:dial tcp \S+: )?/, '$1');
}

function nodeField(node: string | undefined): { node?: string } {
  return node === undefined || node === '' ? {} : { node };
}

/** Returns an image name without its registry and path. */
function shortImage(image: string): string {
  return image.slice(image.lastIndexOf('/') + 1);
}

/** Returns the pod's name from `Created pod: web-x7k2p` or `Create Pod db-0 in StatefulSet db successful`. */
function podNameIn(message: string): string {
  return / Pod (\S+) in /.exec(message)?.[1] ?? message.slice(message.lastIndexOf(' ') + 1);
}

/** Returns the short name of a kind, as in kubectl. */
export function shortKind(kind: string | undefined): string {
  const short: Record<string, string> = {
    ReplicationController: 'rc',
    ReplicaSet: 'rs',
    Deployment: 'deploy',
    StatefulSet: 'sts',
    DaemonSet: 'ds',
    HorizontalPodAutoscaler: 'hpa',
    PersistentVolumeClaim: 'pvc',
  };
  return ownField(short, kind ?? '') ?? (kind ?? '').toLowerCase();
}

function lowered(text: string): string {
  return text.charAt(0).toLowerCase() + text.slice(1);
}
