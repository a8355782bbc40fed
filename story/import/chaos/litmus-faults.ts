/** The experiments of Litmus that have a counterpart here, and what each becomes. */

import type { StoryAction } from '../../format/step.ts';
import type { PodChoice } from '../../format/target.ts';
import { formatMs } from '../../value-formats.ts';
import { NoCounterpartError, type NoteDifference, type TimedAction } from './experiment-plan.ts';
import type { LitmusSettings } from './litmus-settings.ts';
import { type EngineApplication, nodeOf, podsOf } from './litmus-targets.ts';
import { rateOf } from './network-chaos.ts';

/** An experiment with its settings. */
interface LitmusExperiment {
  readonly application: EngineApplication;
  readonly settings: LitmusSettings;
  readonly lengthMs: number;
  readonly differs: NoteDifference;
}

/** By name. Times count from the beginning of each experiment. */
export const litmusFaults: Readonly<Record<string, (experiment: LitmusExperiment) => TimedAction[]>> = {
  'pod-delete': (one) => {
    one.settings.ignore('TARGET_CONTAINER');
    const action: StoryAction = {
      delete: { pod: podOf(one), ...(one.settings.text('FORCE') === 'true' && { force: true }) },
    };
    const deletions = repeated(one, action);
    if (deletions.times === 1) return [deletions];
    // litmus-go, chaoslib/litmus/pod-delete: after each interval it waits until the pods of the workload are ready.
    one.differs(
      'between deletions it waits until everything applied is ready, whereas Litmus waits only for the workload',
    );
    return [{ ...deletions, waitFor: { ready: 'all' } }];
  },
  'container-kill': (one) => {
    const signal = one.settings.text('SIGNAL', 'SIGKILL');
    if (signal !== 'SIGKILL') one.differs(`killed immediately, not with ${signal}`);
    const pod = podOf(one);
    const kills = repeated(one, { crash: { pod, container: containerOf(one) } });
    const { everyMs = 0, times } = kills;
    if (times === 1) return [kills];
    one.differs(
      `it runs every ${formatMs(everyMs)}, ${times} times in total, whereas Litmus also waits each time until the container has restarted; if recovery takes longer than the interval, the story does more harm than the experiment`,
    );
    if (typeof pod !== 'string' && pod.pick !== 'all')
      one.differs('the pods are picked again each time, whereas Litmus keeps the ones it picked first');
    return [kills];
  },
  'pod-network-loss': (one) =>
    lasting(one, { lose: { ...packetsOf(one), share: percentOf(one, 'NETWORK_PACKET_LOSS_PERCENTAGE') } }),
  'pod-network-corruption': (one) =>
    lasting(one, { corrupt: { ...packetsOf(one), share: percentOf(one, 'NETWORK_PACKET_CORRUPTION_PERCENTAGE') } }),
  'pod-network-duplication': (one) =>
    lasting(one, { duplicate: { ...packetsOf(one), share: percentOf(one, 'NETWORK_PACKET_DUPLICATION_PERCENTAGE') } }),
  'pod-network-latency': (one) => {
    const by = formatMs(one.settings.number('NETWORK_LATENCY', 2000));
    if (one.settings.number('JITTER', 0) > 0) one.differs(`no jitter: all packets are delayed by ${by}`);
    return lasting(one, { slow: { ...packetsOf(one), by } });
  },
  'pod-network-rate-limit': (one) => {
    one.settings.ignore('BURST', 'LIMIT', 'MIN_BURST', 'PEAK_RATE');
    one.differs('no burst or limit: packets above the rate are queued without limit');
    return lasting(one, {
      throttle: { ...packetsOf(one), rate: rateOf(one.settings.text('NETWORK_BANDWIDTH', '1mbit')) },
    });
  },
  'pod-network-partition': (one) => lasting(one, partitionOf(one)),
  'pod-memory-hog': (one) => {
    one.differs('the memory stays in use until the container restarts');
    // The workers share the size.
    one.settings.ignore('NUMBER_OF_WORKERS');
    const rate = `${one.settings.number('MEMORY_CONSUMPTION', 500)}Mi/s`;
    return [{ atMs: 0, action: { leak: { pod: podOf(one), container: containerOf(one), rate }, for: '1s' } }];
  },
  'node-drain': (one) => {
    const node = nodeOf(one.application, one.settings, one.differs);
    const name = typeof node === 'string' ? node : 'drained';
    return [
      { atMs: 0, action: { drain: typeof node === 'string' ? node : { ...node, as: name } } },
      { atMs: one.lengthMs, action: { uncordon: name } },
    ];
  },
  'node-restart': (one) => [
    { atMs: 0, action: { restart: { node: nodeOf(one.application, one.settings, one.differs) } } },
  ],
  'kubelet-service-kill': (one) => lasting(one, crashOnNode(one, 'kubelet')),
  'docker-service-kill': (one) => lasting(one, crashOnNode(one, 'container-runtime')),
};

function podOf({ application, settings, differs }: LitmusExperiment): PodChoice {
  return podsOf(application, settings, differs);
}

/** Returns the container of an experiment; by default it is the first of the pod. */
function containerOf({ settings }: LitmusExperiment): string | number {
  const name = settings.text('TARGET_CONTAINER');
  return name === '' ? 0 : name;
}

function crashOnNode({ application, settings, differs }: LitmusExperiment, component: 'kubelet' | 'container-runtime') {
  return { crash: { component, node: nodeOf(application, settings, differs) } };
}

function lasting({ lengthMs }: LitmusExperiment, action: StoryAction): TimedAction[] {
  return [{ atMs: 0, action: { ...action, for: formatMs(lengthMs) } }];
}

/** Repeats an action in each interval of the experiment. */
function repeated({ settings, lengthMs, differs }: LitmusExperiment, action: StoryAction): TimedAction {
  const everyMs = Math.max(1, settings.number('CHAOS_INTERVAL', 10)) * 1000;
  if (settings.text('RANDOMNESS') === 'true') differs(`always every ${formatMs(everyMs)}, not at random intervals`);
  return { atMs: 0, action, everyMs, times: Math.max(1, Math.ceil(lengthMs / everyMs)) };
}

/** Returns the packets that leave the pods: the experiments change the queue of their network interface. */
function packetsOf(one: LitmusExperiment) {
  const { settings, differs } = one;
  // All containers of a pod share its network.
  settings.ignore('TARGET_CONTAINER');
  if (settings.text('DESTINATION_IPS') + settings.text('DESTINATION_HOSTS') !== '')
    throw new NoCounterpartError('specifies the destination by address: select pods in the story instead');
  if (settings.text('NETWORK_INTERFACE', 'eth0') !== 'eth0')
    throw new NoCounterpartError('pods only have the device eth0 here');
  if (settings.number('CORRELATION', 0) > 0) differs('no correlation: each packet is picked independently');
  return { from: { pod: podOf(one) }, message: 'packet.forward' };
}

function percentOf({ settings }: LitmusExperiment, name: string): string {
  return `${settings.number(name, 100)}%`;
}

/** The experiment makes a NetworkPolicy for all pods with the label, which allows nothing but what it names. */
function partitionOf({ application, settings }: LitmusExperiment): StoryAction {
  if (typeof application === 'string' || application.matching === undefined)
    throw new NoCounterpartError('needs an application label');
  const allowed = ['POD_SELECTOR', 'NAMESPACE_SELECTOR', 'PORTS', 'DESTINATION_IPS', 'DESTINATION_HOSTS'];
  if (allowed.some((name) => settings.text(name) !== ''))
    throw new NoCounterpartError('allows some peers: apply its NetworkPolicy in the story');
  const { matching, namespace } = application;
  const pod: PodChoice = { matching, ...(namespace && { namespace }), pick: 'all' };
  const direction = settings.text('POLICY_TYPES', 'all').toLowerCase();
  const message = 'packet.forward';
  if (direction === 'ingress') return { lose: { to: { pod }, message } };
  return { lose: direction === 'egress' ? { from: { pod }, message } : { pod, message } };
}
