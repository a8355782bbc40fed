/** Injects the faults of a step into the run, with the same code as `troupe fault`. */

import { readCloudPart } from '../../../faults/cluster-inventory.ts';
import { isOnApiPath } from '../../../faults/commands/api-path.ts';
import { type AimedFault, applyFault, selectFields } from '../../../faults/commands/apply-fault.ts';
import { describeCloudPart, describeFaultOf } from '../../../faults/commands/describe-fault.ts';
import { writeFault } from '../../../faults/commands/write-fault.ts';
import type { ActiveFault, FaultContext } from '../../../faults/fault-context.ts';
import { type AimForm, messageFields } from '../../../faults/fault-definition.ts';
import { FaultError } from '../../../faults/fault-error.ts';
import { type FaultTarget, isPod, type NamedTarget, type PodTarget } from '../../../faults/fault-target.ts';
import { type FaultKind, faultCatalog, formOf } from '../../../faults/kinds/fault-catalog.ts';
import { localHost, localInventory } from '../../../faults/make-inventory.ts';
import { findByAnyName, groupResource } from '../../../protocol/kubernetes/resources.ts';
import type { CloudPart, ZonePart } from '../../../protocol/messages/cloud.ts';
import { podOf } from '../../../protocol/subjects.ts';
import type { StoryActions } from '../../format/step.ts';
import type { MessageSelector, Target } from '../../format/target.ts';
import { describeUnknownKind } from '../../value-formats.ts';
import type { BegunFault, FaultEffect } from '../fault-record.ts';
import type { ActionContext } from '../run-context.ts';
import { StoryError } from '../story-error.ts';
import { endByRestart, markEnded } from './fault-effect.ts';
import { reachOf } from './fault-reach.ts';
import { resolveLinks } from './links.ts';
import { resolveTargets } from './resolve-targets.ts';

type FaultAction = NonNullable<StoryActions[FaultKind]>;

/** Injects a fault into all its targets. Returns what was done, and the effect on each target. */
export function injectFault(
  context: ActionContext,
  kind: FaultKind,
  action: FaultAction,
): { verb: string; effects: FaultEffect[] } {
  const faults = faultsOf(context, kind, action);
  const begin = faultStarterOf(context);
  const { inventory } = faultContextOf(context);
  const effects = faults.map((fault) =>
    effectOf(context, fault, begin(fault, String(context.faults.length)), reachOf(inventory, fault)),
  );
  return { verb: faults[0] === undefined ? kind : describeFaultOf(faults[0]), effects };
}

/** Powers machines on or restarts processes. Returns the names of the targets, and whether one had crashed. */
export function restart(context: ActionContext, target: Target): { titles: string[]; hasEndedFault: boolean } {
  const faults = faultsOf(context, 'restart', target);
  const begin = faultStarterOf(context);
  for (const fault of faults) begin(fault, '');
  const titles = faults.map(({ title }) => title);
  return { titles, hasEndedFault: endByRestart(context, titles) };
}

/** Loses the message at which the step is triggered. */
export function loseMessage({ engine, message }: ActionContext): FaultEffect[] {
  if (message === undefined) return [];
  const { type, from, to, seq } = message;
  const touched = engine.dropNextMessage(from, seq) ? 1 : 0;
  return [
    { target: `${type} from ${from} to ${to}`, impact: { unit: 'messages', count: () => touched }, endedBy: undefined },
  ];
}

/** What a fault of a step aims at, with the names that people read. */
interface ResolvedAim extends Pick<AimedFault, 'aimedAt'> {
  /** `node node-2`, `the link between node node-1 and etcd`. */
  readonly title: string;
  /** For a link: the targets at its ends. For a whole pod: its containers. */
  readonly ends?: readonly string[];
}

/** Resolves what an action aims at, for each form of targets. */
const resolvers: {
  readonly [Form in AimForm]: (context: ActionContext, action: never, kind: FaultKind) => ResolvedAim[];
} = {
  links: (context, selector: MessageSelector) =>
    resolveLinks(context, selector).flatMap(({ link, ...names }) =>
      link === undefined ? [] : [{ aimedAt: link, ...names }],
    ),
  messages: (context, selector: MessageSelector, kind) =>
    resolveLinks(context, selector).map(({ link, ...names }, _, { length }) => ({
      aimedAt: {
        ...selectFields(selector, messageFields),
        ...customResourceOf(context, selector),
        ...(length > 1 && ['slow', 'reorder', 'duplicate'].includes(kind) && { group: context.faults.length }),
        link,
      },
      ...names,
    })),
  target(context, target: Target, kind) {
    const named = resolveTargets(context, target, kind === 'restart' ? 'down' : 'leader');
    if (faultCatalog[kind].isOfWholePod && target.pod !== undefined && target.container === undefined)
      return wholePodsOf(named);
    return named.map((one) => ({ aimedAt: one.target, title: one.title }));
  },
  client: (context, target, kind) => resolvers.target(context, target, kind),
  registry: (_, failure: 'unavailable' | 'silent') => [{ aimedAt: failure, title: failure }],
  zone: (context, { zone }: ZonePart) => [resolveCloudPart(context, { zone })],
  cloud: (context, part: CloudPart | 'everywhere') => [resolveCloudPart(context, part === 'everywhere' ? {} : part)],
};

/** Joins the containers of each pod into one target. Healing one of them heals the pod. */
function wholePodsOf(containers: readonly NamedTarget[]): ResolvedAim[] {
  const byPod = Map.groupBy(containers, ({ target }) => podOf((target as PodTarget).addresses?.[0] ?? '') ?? '');
  return [...byPod].map(([address, all]) => {
    const { pod, namespace } = (all[0] as NamedTarget).target as PodTarget;
    return {
      aimedAt: { pod, namespace, addresses: [address] },
      title: `pod ${pod}`,
      ends: all.map(({ title }) => title),
    };
  });
}

/** Returns the full name of the custom resource that a selector names: hosts know none of its other names. */
function customResourceOf({ kinds }: ActionContext, { resource }: MessageSelector): { resource?: string } {
  if (resource === undefined || findByAnyName(resource) !== undefined) return {};
  const kind = kinds.findCustom(resource);
  if (kind === undefined) throw new StoryError(describeUnknownKind(resource));
  return { resource: groupResource(kind) };
}

function resolveCloudPart(context: ActionContext, part: CloudPart): ResolvedAim {
  const aimedAt = stopIfRefused(() => readCloudPart(faultContextOf(context).inventory, part));
  return { aimedAt, title: describeCloudPart(aimedAt) };
}

/** Runs a task. @throws StoryError in place of a FaultError */
function stopIfRefused<Result>(task: () => Result): Result {
  try {
    return task();
  } catch (error) {
    if (error instanceof FaultError) throw new StoryError(`${error.what}: ${error.fix}`);
    throw error;
  }
}

/** Returns the faults of a step: one for each target or link. They are chosen now. @throws StoryError where there is none */
export function faultsOf(context: ActionContext, kind: FaultKind, action: FaultAction): (AimedFault & ResolvedAim)[] {
  const given = selectFields(Object(action), Object.keys(faultCatalog[kind].parameters));
  const parameters = { ...given, ...customResourceOf(context, given) };
  const aims = resolvers[formOf(kind)](context, action as never, kind);
  return aims.map((aim) => ({ kind, parameters, ...aim }));
}

function faultContextOf({ engine, cluster, engineFaults, random }: ActionContext): FaultContext {
  return {
    engine,
    host: localHost,
    inventory: localInventory(cluster.spec, cluster.nodes),
    inForce: engineFaults,
    random,
  };
}

/** Applies a fault to the actors of one engine, and counts its impact. @throws FaultError */
export function beginFault(context: FaultContext, fault: AimedFault, id: string): BegunFault {
  const { endedBy, measure } = faultCatalog[fault.kind];
  const measured = measure?.(context, fault.aimedAt as never, fault.parameters as never);
  const active = applyFault(context, fault, { id });
  // The impact of a crash is over at once, even if the machine stays without power.
  if (endedBy === 'restart') measured?.stop?.();
  return { active, impact: measured ?? { count: () => active.affectedCount() } };
}

/** Returns a function that begins faults where the cluster runs. */
function faultStarterOf(context: ActionContext): (fault: AimedFault, id: string) => BegunFault {
  const { site } = context;
  if (site !== undefined) return (fault) => site.beginFault(fault);
  const faultContext = faultContextOf(context);
  return (fault, id) => stopIfRefused(() => beginFault(faultContext, fault, id));
}

function effectOf(
  context: ActionContext,
  fault: AimedFault & ResolvedAim,
  { active, impact }: BegunFault,
  reach: FaultEffect['reach'],
): FaultEffect {
  const { kind, aimedAt, title, ends } = fault;
  const { endedBy, missing } = faultCatalog[kind];
  if (missing !== undefined && active.targets.length === 0) throw new StoryError(`${title} ${missing}`);
  // The kubelet restarts containers by itself.
  const isEnded = endedBy === 'nothing' || (endedBy === 'restart' && isPod(aimedAt as FaultTarget));
  const isDelayed = 'afterFileCalls' in fault.parameters || (kind === 'decay' && isPod(aimedAt as FaultTarget));
  const effect: FaultEffect = {
    target: active.detail === undefined ? title : `${title}: ${active.detail}`,
    ...(ends !== undefined && { ends }),
    impact: { unit: faultCatalog[kind].impact, ...impact },
    endedBy: isEnded ? undefined : endedBy,
    end: () => active.end(),
    reach,
    ...(isOnApiPath(fault) && { isOnApiPath: true }),
    ...(kind === 'hold' && { isHold: true }),
    ...(isDelayed && { isDelayed }),
    ...diskHarmOf(fault, active),
    ...(context.site !== undefined && { spec: writeFault(context.cluster.spec.name, fault) }),
  };
  return active.endsWithProcess && endedBy === 'heal' ? endWithProcess(context, effect, active) : effect;
}

function diskHarmOf({ kind, parameters, aimedAt }: AimedFault, active: ActiveFault): Pick<FaultEffect, 'diskHarm'> {
  if (kind === 'decay')
    return isPod(aimedAt as FaultTarget) && active.affectedCount?.() === 0 ? {} : { diskHarm: 'damage' };
  const hasErrors = kind === 'fill' || (kind === 'disk' && ('failure' in parameters || 'full' in parameters));
  return hasErrors ? { diskHarm: 'errors' } : {};
}

/** Returns an effect that also ends when the process that has the fault does. */
function endWithProcess(context: ActionContext, effect: FaultEffect, { targets }: ActiveFault): FaultEffect {
  const { impact } = effect;
  const unwatch = context.engine.record({
    ended: ({ address }) => targets.includes(address) && markEnded(context, watched),
  });
  const stop = () => {
    unwatch();
    impact.stop?.();
  };
  const watched: FaultEffect = { ...effect, impact: { ...impact, stop } };
  if (targets.length === 0) markEnded(context, watched);
  return watched;
}
