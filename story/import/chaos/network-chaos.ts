/** Converts the NetworkChaos of Chaos Mesh into faults of links. */

import type { StoryAction } from '../../format/step.ts';
import type { LinkSelector, MessageSelector } from '../../format/target.ts';
import { formatMs } from '../../value-formats.ts';
import { ignoreFields } from '../field-reads.ts';
import { delayForm, targetForm } from './chaos-form.ts';
import type { ChaosSpec, ConversionContext, DelaySpec } from './chaos-spec.ts';
import { NoCounterpartError, readDuration, readPart } from './experiment-plan.ts';
import { type PodSelector, podChoiceOf } from './pod-selection.ts';

/** Actions of which Chaos Mesh applies everything that is given, whatever the name of the action. */
const netemActions: readonly string[] = ['netem', 'delay', 'loss', 'duplicate', 'corrupt'];

/** The only device of pods here. */
const podDevice = 'eth0';

/** Converts an experiment. @throws NoCounterpartError */
export function convertNetworkChaos(spec: ChaosSpec, context: ConversionContext): StoryAction[] {
  const { action = '', externalTargets = [], device = podDevice, targetDevice = podDevice } = spec;
  if (externalTargets.length > 0) throw new NoCounterpartError('names targets outside the cluster');
  if (device !== podDevice || targetDevice !== podDevice)
    throw new NoCounterpartError(`pods only have the device ${podDevice} here`);
  const packets = packetsOf(spec, context);
  if (action === 'partition') {
    ignoreFields(spec, 'delay', 'loss', 'duplicate', 'corrupt', 'rate', 'bandwidth');
    return [spec.target === undefined ? { lose: packets } : { cut: packets }];
  }
  if (action === 'bandwidth') {
    ignoreFields(spec, 'delay', 'loss', 'duplicate', 'corrupt', 'rate');
    return [bandwidthOf(spec, packets, context)];
  }
  if (!netemActions.includes(action))
    throw new NoCounterpartError(action === '' ? 'has no action' : `unknown action ${action}`);
  ignoreFields(spec, 'bandwidth');
  const actions = emulatedFaults(spec, packets, context);
  if (actions.length === 0) throw new NoCounterpartError(`has the action ${action}, but no field of that name`);
  return actions;
}

/** Returns the packets of an experiment: those between two groups of pods, or all of one. */
function packetsOf(spec: ChaosSpec, context: ConversionContext): LinkSelector {
  const { direction = 'to', target, action } = spec;
  if (!['to', 'from', 'both'].includes(direction)) throw new NoCounterpartError(`unknown direction ${direction}`);
  const one = { pod: podChoiceOf(spec, context) };
  if (target === undefined) {
    if (direction !== 'to' && action !== 'partition')
      throw new NoCounterpartError(`the direction ${direction} needs a target`);
    const packets: MessageSelector = { message: 'packet.forward' };
    if (direction === 'both') return { ...packets, ...one };
    return direction === 'to' ? { ...packets, from: one } : { ...packets, to: one };
  }
  const other = { pod: podChoiceOf(readPart<PodSelector>(targetForm, target), context) };
  if (direction === 'both') return { between: [one, other] };
  return direction === 'to' ? { from: one, to: other } : { from: other, to: one };
}

/** Returns the faults of packets. The first one that concerns a packet decides, so lost packets come before late ones. */
function emulatedFaults(spec: ChaosSpec, packets: LinkSelector, { differs }: ConversionContext): StoryAction[] {
  const { loss, corrupt, duplicate, rate } = spec;
  const delay = spec.delay === undefined ? undefined : readPart<DelaySpec>(delayForm, spec.delay);
  const correlations = [loss, corrupt, duplicate, delay, delay?.reorder].map((one) => Number(one?.correlation ?? 0));
  if (correlations.some((percentage) => percentage > 0)) differs('no correlation: each packet is picked independently');
  if (duplicate !== undefined && delay !== undefined) differs('duplicated packets are not delayed');
  return [
    ...shareOf(loss?.loss).map((share) => ({ lose: { ...packets, ...share } })),
    ...shareOf(corrupt?.corrupt).map((share) => ({ corrupt: { ...packets, ...share } })),
    ...shareOf(duplicate?.duplicate).map((share) => ({ duplicate: { ...packets, ...share } })),
    ...(delay === undefined ? [] : lateness(delay, packets, differs)),
    ...(rate === undefined ? [] : [{ throttle: { ...packets, rate: rateOf(rate.rate) } }]),
  ];
}

/** Returns the share of a percentage, which is a text; nothing where it is 0 or not given. */
function shareOf(percentage: string | undefined): { share: string }[] {
  const percent = Number(percentage ?? 0);
  if (Number.isNaN(percent) || percent < 0 || percent > 100)
    throw new NoCounterpartError(`${percentage} is not a percentage`);
  return percent === 0 ? [] : [{ share: `${percent}%` }];
}

function lateness(delay: DelaySpec, packets: LinkSelector, differs: ConversionContext['differs']): StoryAction[] {
  const by = formatMs(readDuration(delay.latency) ?? 0);
  if ((readDuration(delay.jitter) ?? 0) > 0) differs(`no jitter: all packets are delayed by ${by}`);
  if (delay.reorder === undefined) return [{ slow: { ...packets, by } }];
  // As tc-netem(8): this share of every gap-th packet is sent at once, and all others are late.
  const { reorder, gap = 0 } = delay.reorder;
  const [{ share } = { share: '0%' }] = shareOf(reorder);
  const late = 100 - Number(share.slice(0, -1)) / Math.max(1, gap);
  return shareOf(String(Number(late.toFixed(2)))).map((one) => ({ reorder: { ...packets, by, ...one } }));
}

function bandwidthOf(spec: ChaosSpec, packets: LinkSelector, { differs }: ConversionContext): StoryAction {
  const { bandwidth } = spec;
  if (bandwidth === undefined) throw new NoCounterpartError('has the action bandwidth, but no field of that name');
  ignoreFields(bandwidth, 'limit', 'buffer', 'peakrate', 'minburst');
  differs('no limit, buffer or peak: packets above the rate are queued without limit');
  return { throttle: { ...packets, rate: rateOf(bandwidth.rate) } };
}

/** Converts a rate of `tc`: `1mbps` is a megabyte per second, `8mbit` is one too. */
export function rateOf(text: string): string {
  const [, amount = '', prefix = '', unit = ''] = /^([\d.]+)\s*([kmgt]?)(bps|bit)$/i.exec(text.trim()) ?? [];
  if (amount === '') throw new NoCounterpartError(`cannot parse the rate ${text}`);
  const suffix = prefix.toLowerCase() === 'k' ? 'k' : prefix.toUpperCase();
  return `${unit.toLowerCase() === 'bit' ? Number(amount) / 8 : amount}${suffix}/s`;
}
