/**
 * Finds each fault of a story on a live cluster once. Every host records what its engine does for the fault, and a
 * little later one of them records the fault's name.
 */

import { isCrashCommand } from './fault-reports.ts';
import type { FaultOrigin } from './recorded-fault.ts';

/** How far apart the records of one fault can be, in ms of a clock that may run many times faster than real time. */
const apartMsMax = 3000;

/**
 * Returns the faults of a trace without the records that only repeat another one. `hasSteps` tells whether the name of
 * a pause says enough to stand for its processes.
 */
export function withoutRepeats<Origin extends FaultOrigin>(
  origins: readonly Origin[],
  hasSteps: (origin: Origin) => boolean = () => true,
): Origin[] {
  const named = origins.filter(({ spec, input }) => spec === undefined && input === undefined);
  const namedPauses = named.filter(({ what }) => what.startsWith('pause '));
  const pausedProcesses = origins.filter((one) => commandOf(one) === 'pause');
  const skips = origins.filter((one) => commandOf(one) === 'skip');
  const specified = origins.filter(({ spec, isOfStory }) => spec !== undefined && isOfStory);
  const isRepeat = (origin: Origin): boolean => {
    if (origin.input !== undefined && specified.some((step) => isPartOf(origin, step))) return true;
    switch (commandOf(origin)) {
      case 'lift':
        return true;
      case 'skip':
        return skips.slice(0, skips.indexOf(origin)).some(({ fromMs }) => isNear(fromMs, origin.fromMs));
      case 'cut':
      case 'fault':
        return named.some(({ fromMs }) => isNear(fromMs, origin.fromMs));
      case 'setClock':
        return named.some(({ fromMs, toMs }) => isNear(fromMs, origin.fromMs) || isNear(toMs, origin.fromMs));
      case 'pause': {
        const names = namedPauses.filter((one) => isNear(one.fromMs, origin.fromMs));
        return names.length > 0 && names.every(hasSteps);
      }
      default:
        // The paused processes stand in for a name that cannot be read.
        return (
          namedPauses.includes(origin) &&
          !hasSteps(origin) &&
          pausedProcesses.some(({ fromMs }) => isNear(fromMs, origin.fromMs))
        );
    }
  };
  return origins.filter((origin) => !isRepeat(origin));
}

/** Returns whether a host has recorded an input for a fault that the story has specified. */
function isPartOf(origin: FaultOrigin, { spec, fromMs, toMs }: FaultOrigin): boolean {
  const { input } = origin;
  if (input === undefined) return false;
  if (!isCrashOrRestart(origin)) return isNear(fromMs, origin.fromMs) || isNear(toMs, origin.fromMs);
  const { kind, whom } = Object(spec);
  const isMeanwhile = fromMs - apartMsMax <= origin.fromMs && origin.fromMs <= (toMs ?? Infinity) + apartMsMax;
  return kind === 'shutdown' && isMeanwhile && 'do' in input.deed && whom === `machine/${input.deed.args[0]}`;
}

function commandOf({ input }: FaultOrigin): string | undefined {
  return input !== undefined && 'do' in input.deed ? input.deed.do : undefined;
}

function isNear(aMs: number | undefined, bMs: number): boolean {
  return aMs !== undefined && Math.abs(aMs - bMs) <= apartMsMax;
}

/** Returns whether a fault is an input that ends or starts processes. A story gives those no name. */
export function isCrashOrRestart({ input }: FaultOrigin): boolean {
  return input !== undefined && isCrashCommand(input.deed);
}
