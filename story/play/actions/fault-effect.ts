/** Records the faults that a story has injected: their targets, how long they lasted, and their impact. Heals them. */

import { listTargets } from '../../../protocol/text/lists.ts';
import type { Target } from '../../format/target.ts';
import type { InjectedFault } from '../../outcome.ts';
import { formatMs } from '../../value-formats.ts';
import type { FaultEffect, FaultInjection } from '../fault-record.ts';
import { type ActionContext, elapsed } from '../run-context.ts';
import { StoryError } from '../story-error.ts';
import { resolveTargets } from './resolve-targets.ts';

/** Records a fault that begins now, also in the trace. */
export function recordFault(context: ActionContext, verb: string, effects: readonly FaultEffect[]): FaultInjection {
  const { faults } = context;
  const fault = { what: describeFaultInjection(verb, effects), atMs: elapsed(context), effects };
  faults.push(fault);
  for (const effect of effects) {
    if (effect.endedBy === undefined) markEnded(context, effect);
    nameInTrace(context, verb, effect);
  }
  return fault;
}

/** Writes the name of a fault to the trace: of one that lasts until it is healed or is delayed, and on a live cluster of any. */
export function nameInTrace(context: ActionContext, verb: string, effect: FaultEffect): void {
  const { engine, site, faults } = context;
  const { spec, endedBy, untilMs, target, isOnApiPath, isDelayed } = effect;
  const isLasting = endedBy !== undefined && untilMs === undefined;
  // The hosts record crashes by themselves.
  const isRecorded = site === undefined ? !isLasting || endedBy !== 'heal' : spec?.kind === 'crash';
  if (isRecorded && !isDelayed) return;
  const name = `${verb} ${target}`;
  // Faults with the same name may overlap, and an import needs each.
  const id = site === undefined ? name : `${name}, fault ${faults.length} at ${formatMs(elapsed(context))}`;
  if (isLasting) effect.traced = { name, id };
  engine.reportFault(name, {
    id,
    is: isLasting ? 'begin' : 'once',
    ...(spec !== undefined && { fault: spec }),
    ...(isLasting && isOnApiPath && { isOnApiPath }),
  });
}

/** Describes a fault: `cut off node node-1, node node-2`. */
export function describeFaultInjection(verb: string, effects: readonly FaultEffect[]): string {
  return [verb, listTargets(effects.map(({ target }) => target))].join(' ');
}

/** Records that an effect has ended, and stops counting its impact. */
export function markEnded(context: ActionContext, effect: FaultEffect): void {
  if (effect.untilMs !== undefined) return;
  effect.untilMs = elapsed(context);
  if (effect.isDelayed) return;
  effect.touched = effect.impact.count();
  effect.impact.stop?.();
}

/** Ends an effect that still lasts. */
export function endEffect(context: ActionContext, effect: FaultEffect): void {
  if (effect.untilMs !== undefined) return;
  effect.end?.();
  reportEnd(context, effect);
}

function reportEnd(context: ActionContext, effect: FaultEffect): void {
  if (effect.traced !== undefined)
    context.engine.reportFault(`${effect.traced.name}: healed`, { id: effect.traced.id, is: 'end' });
  effect.traced = undefined;
  markEnded(context, effect);
}

/**
 * Reports the effects that have ended with their process. That happens within a step of the engine, which takes no
 * input. Until they are reported, the invariants take the cluster for broken, and do not check its recovery.
 */
export function reportEarlyEnds(context: ActionContext): void {
  for (const { effects } of context.faults)
    for (const effect of effects) if (effect.untilMs !== undefined) reportEnd(context, effect);
}

/** Records that a restart has ended the effects on these targets. Returns whether there were any. */
export function endByRestart(context: ActionContext, targets: readonly string[]): boolean {
  const ended = context.faults
    .flatMap(({ effects }) => effects)
    .filter(
      ({ endedBy, untilMs, target }) => endedBy === 'restart' && untilMs === undefined && targets.includes(target),
    );
  for (const effect of ended) reportEnd(context, effect);
  return ended.length > 0;
}

/** Ends all faults of the image registry. */
export function healRegistry(context: ActionContext): void {
  for (const effect of context.faults.flatMap(({ effects }) => effects))
    if (effect.endedBy === 'registry') endEffect(context, effect);
}

/** Returns whether any effect lasts that the cluster cannot make up for, as it can for a crash. */
export function hasLastingEffects({ faults }: Pick<ActionContext, 'faults'>): boolean {
  return faults.some(({ effects }) =>
    effects.some(({ endedBy, untilMs }) => endedBy !== 'restart' && untilMs === undefined),
  );
}

/** Returns a summary of all faults until now. */
export function injectedFaults({ faults }: Pick<ActionContext, 'faults'>): InjectedFault[] {
  return faults.map(({ what, atMs, effects }) => {
    const ends = effects.map(({ untilMs }) => untilMs ?? Number.POSITIVE_INFINITY);
    const untilMs = Math.max(atMs, ...ends);
    return {
      what,
      atMs,
      ...(untilMs < Number.POSITIVE_INFINITY && { untilMs }),
      touched: effects.reduce((sum, { touched, impact }) => sum + (touched ?? impact.count()), 0),
      unit: effects[0]?.impact.unit ?? 'messages',
    };
  });
}

/**
 * Ends all lasting faults, or those of a target. Returns the names of the targets.
 *
 * @throws StoryError where there is none
 */
export function endFaults(context: ActionContext, target: 'all' | Target): string[] {
  const selectedTitles =
    target === 'all' ? undefined : resolveTargets(context, target, 'all').map(({ title }) => title);
  const effects = context.faults
    .flatMap((fault) => fault.effects)
    .filter(({ endedBy, isHealed }) => endedBy === 'heal' && !isHealed)
    .filter(
      ({ target, ends = [target] }) => selectedTitles === undefined || ends.some((end) => selectedTitles.includes(end)),
    );
  if (effects.length === 0) throw new StoryError('there is nothing to heal there');
  const healed = [...new Set(effects.map(({ target }) => target))];
  const byTarget = healed.flatMap((title) => effects.filter(({ target }) => target === title));
  for (const effect of byTarget.sort((a, b) => Number(a.isHold ?? false) - Number(b.isHold ?? false))) {
    endEffect(context, effect);
    effect.isHealed = true;
  }
  return healed;
}
