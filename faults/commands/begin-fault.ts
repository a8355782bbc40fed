/** Begins a fault in a cluster of one host, and refuses a fault whose target does not exist. */

import { closestWord } from '../../protocol/spelling.ts';
import { faultAims } from '../fault-definition.ts';
import { FaultError } from '../fault-error.ts';
import { faultCatalog, formOf } from '../kinds/fault-catalog.ts';
import type { FaultCommand, FaultSpec } from './fault-command.ts';
import type { FaultAnswer, FaultRequest } from './fault-requests.ts';

/** The answer of a host that has accepted a fault. */
export type AppliedFault = Extract<FaultAnswer, { id: string }>;

/** Begins a fault. Without `forMs` it lasts until it is healed, unless it is over at once. @throws FaultError */
export async function beginFault(
  ask: (request: FaultRequest) => FaultAnswer | Promise<FaultAnswer>,
  command: Partial<FaultCommand> & Pick<FaultCommand, 'fault'>,
): Promise<AppliedFault> {
  let answer = await ask({ do: 'fault', command: { isForever: command.forMs === undefined, ...command } });
  if (answer.did === 'refused' && answer.field === 'command.isForever') answer = await ask({ do: 'fault', command });
  if (answer.did === 'refused') throw new FaultError(answer.field, answer.what, answer.fix);
  const applied = answer as AppliedFault;
  const missing = missingTarget(command.fault, [applied]);
  if (missing === undefined) return applied;
  await ask({ do: 'heal', ids: [applied.id] });
  throw missing;
}

/** Returns the error for a fault whose target, or an end of whose link, no host knows. */
export function missingTarget(fault: FaultSpec, applied: readonly AppliedFault[]): FaultError | undefined {
  const isNowhere = applied.every(({ met }) => met.length === 0);
  const form = formOf(fault.kind);
  if (form === 'cloud' && isNowhere) {
    const fix = 'start the host of the first controller manager, which also runs the cloud';
    return new FaultError('fault', 'the cloud is not running', fix);
  }
  const name =
    isNowhere && 'whom' in fault
      ? fault.whom
      : applied[0]?.missingEnds?.find((end) => applied.every(({ missingEnds }) => missingEnds?.includes(end)));
  if (name === undefined) return undefined;
  const aim = faultAims[faultCatalog[fault.kind].aim];
  if ('missing' in aim) return new FaultError('fault', `${aim.missing} at ${name}`, 'choose another target');
  const close = closestWord(
    name,
    applied.flatMap(({ near = [] }) => near).flatMap((near) => [near, near.slice(near.indexOf('.') + 1)]),
  );
  const fix = close === undefined ? 'name something that runs, or a pattern with > or *' : `did you mean "${close}"?`;
  return new FaultError('fault', `nothing is running at ${name}`, fix);
}
