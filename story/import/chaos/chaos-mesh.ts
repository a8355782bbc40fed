/** Converts the faults of Chaos Mesh: each kind of experiment, and what it becomes in a story. */

import type { StoryAction } from '../../format/step.ts';
import { formatMs } from '../../value-formats.ts';
import { ignoreFields } from '../field-reads.ts';
import type { ChaosSpec, ConversionContext } from './chaos-spec.ts';
import { NoCounterpartError, readDuration } from './experiment-plan.ts';
import { convertNetworkChaos } from './network-chaos.ts';
import { labelSelectorOf, podChoiceOf } from './pod-selection.ts';

/** Converts an experiment into actions without a duration. */
type Converter = (spec: ChaosSpec, context: ConversionContext) => StoryAction[];

const converters: Readonly<Record<string, Converter>> = {
  networkchaos: convertNetworkChaos,
  podchaos: convertPodChaos,
  stresschaos: convertStressChaos,
  iochaos: convertIOChaos,
  timechaos: convertTimeChaos,
};

/** Actions that are over at once, so that a duration has no meaning. */
const instantActions: readonly string[] = ['delete', 'crash'];

/** Returns the actions of an experiment that lasts for `lengthMs`. @throws NoCounterpartError */
export function convertChaos(
  kind: string,
  spec: ChaosSpec,
  lengthMs: number,
  context: ConversionContext,
): StoryAction[] {
  const name = kind.toLowerCase();
  const convert = Object.hasOwn(converters, name) ? converters[name] : undefined;
  if (convert === undefined) throw new NoCounterpartError('this fault is not supported');
  return convert(spec, context).map((action) => {
    const isOver = 'for' in action || instantActions.some((instant) => instant in action);
    return isOver ? action : { ...action, for: formatMs(lengthMs) };
  });
}

function convertPodChaos(spec: ChaosSpec, context: ConversionContext): StoryAction[] {
  const pod = podChoiceOf(spec, context);
  const { action = '' } = spec;
  if (action === 'container-kill') {
    ignoreFields(spec, 'gracePeriod');
    return containersOf(spec).map((one) => ({ crash: { pod, ...one } }));
  }
  // These concern whole pods.
  ignoreFields(spec, 'containerNames');
  if (action === 'pod-kill') return [{ delete: { pod, ...gracePeriodOf(spec, context) } }];
  if (action !== 'pod-failure')
    throw new NoCounterpartError(action === '' ? 'has no action' : `unknown action ${action}`);
  ignoreFields(spec, 'gracePeriod');
  context.differs('commands and exec probes still run, although the real pause image has no programs');
  return [{ failPod: { pod } }];
}

function gracePeriodOf({ gracePeriod = 0 }: ChaosSpec, { differs }: ConversionContext): { force?: true } {
  if (gracePeriod === 0) return { force: true };
  differs(`the pods terminate within their own grace period, not within ${gracePeriod}s`);
  return {};
}

/** Returns the containers of an experiment. Without names it concerns the first one of each pod. */
function containersOf({ containerNames = [] }: ChaosSpec): { container: string | number }[] {
  return containerNames.length === 0 ? [{ container: 0 }] : containerNames.map((container) => ({ container }));
}

function convertStressChaos(spec: ChaosSpec, context: ConversionContext): StoryAction[] {
  const { memory, cpu } = spec.stressors ?? {};
  if (memory?.size === undefined || memory.workers === 0)
    throw new NoCounterpartError('only memory stress of a given size is supported');
  if (cpu !== undefined) context.differs('no CPU stress');
  ignoreFields(spec.stressors, 'cpu');
  // Memory counts for the container, whichever of its processes the kernel ends.
  ignoreFields(memory, 'oomScoreAdj');
  const [, amount = '', unit = ''] = /^([\d.]+)\s*([KMGT]?i?)B?$/i.exec(memory.size) ?? [];
  if (amount === '') throw new NoCounterpartError(`memory of ${memory.size} is not supported: use a size like 256MB`);
  context.differs('the memory stays in use until the container restarts');
  const seconds = Math.max(1, (readDuration(memory.time) ?? 0) / 1000);
  // The workers share the size.
  const rate = `${Math.ceil(Number(amount) / seconds)}${unit === 'K' ? 'k' : unit}/s`;
  const pod = podChoiceOf(spec, context);
  return containersOf(spec).map((one) => ({ leak: { pod, ...one, rate }, for: `${seconds}s` }));
}

/** The errors of disks, by their numbers in Linux. */
const diskErrors: Readonly<Record<number, string>> = { 5: 'input/output error', 30: 'read-only file system' };
const noSpaceError = 28;

function convertIOChaos(spec: ChaosSpec, { differs }: ConversionContext): StoryAction[] {
  const { action = '', delay, errno = 5, percent = 100 } = spec;
  const node = nodeOf(spec);
  differs('the whole disk of the node that runs most of these pods');
  ignoreFields(spec, 'volumePath', 'path', 'methods', 'containerNames');
  if (percent < 100) differs(`all writes, not ${percent}% of them`);
  if (action === 'latency' && typeof delay === 'string')
    return [{ disk: { node, fsync: formatMs(readDuration(delay) ?? 0) } }];
  if (action !== 'fault') throw new NoCounterpartError(`unknown disk action ${action}`);
  if (errno === noSpaceError) return [{ disk: { node, full: true } }];
  return [{ disk: { node, failure: diskErrors[errno] ?? `error ${errno}` } }];
}

function convertTimeChaos(spec: ChaosSpec, { differs }: ConversionContext): StoryAction[] {
  const { timeOffset, clockIds = ['CLOCK_REALTIME'] } = spec;
  const offsetMs = readDuration(timeOffset);
  if (!offsetMs) throw new NoCounterpartError('has no timeOffset');
  if (!clockIds.includes('CLOCK_REALTIME')) throw new NoCounterpartError('only CLOCK_REALTIME can be shifted');
  const node = nodeOf(spec);
  differs('the clock of the whole node that runs most of these pods');
  ignoreFields(spec, 'containerNames');
  const offset = formatMs(Math.abs(offsetMs));
  return [{ skew: { node, ...(offsetMs < 0 ? { behind: offset } : { ahead: offset }) } }];
}

/** Returns the node of the selected pods, for faults that only machines have. */
function nodeOf(spec: ChaosSpec) {
  const most = labelSelectorOf(spec.selector ?? {});
  if (most === '') throw new NoCounterpartError('this fault applies only to machines: select the pods by label');
  // The report says which node is meant instead of these pods.
  ignoreFields(spec, 'mode', 'value');
  ignoreFields(spec.selector, 'namespaces', 'podPhaseSelectors');
  return { most };
}
