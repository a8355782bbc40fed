/** Why a walk does not know the state of an actor that may well be alive. */

import type { ActorSaved, RecordsLost } from '../../protocol/trace/records.ts';
import { bitsOf } from '../../trace/format/trace-index.ts';
import { leftOutLine } from '../../trace/left-out.ts';
import { isResumable } from '../actor/actor-replayer.ts';
import { problemOfAddons } from '../rerun/recorded-addons.ts';
import { livingAt } from './living-actors.ts';
import type { TraceCursor } from './trace-cursor.ts';
import { WalkError } from './walk-error.ts';

const lostBits = bitsOf(['records.lost']);

/** Returns the places before the cursor at which records are missing. */
export function lossesBefore({ records, position }: TraceCursor): RecordsLost[] {
  const losses: RecordsLost[] = [];
  for (const one of records.from(0, ({ kinds }) => (kinds & lostBits) !== 0)) {
    if (one.position >= position) break;
    if (one.record.what === 'records.lost') losses.push(one.record);
  }
  return losses;
}

/** Explains why an actor could not be replayed to the cursor; undefined where the trace shows that it is not alive. */
export function explainUnknownState(cursor: TraceCursor, address: string): WalkError | undefined {
  const { difference } = cursor.actor(address);
  const isListed = livingAt(cursor).some((actor) => actor.address === address);
  const hasLosses = lossesBefore(cursor).length > 0;
  if (!isListed && !hasLosses) return undefined;
  const unknown = (why: string, fix: string) => new WalkError(`the state of ${address} is unknown here: ${why}`, fix);
  const steps = `list ${address} shows the messages that it receives`;
  if (isListed && !hasLosses && difference !== undefined) {
    const [missing] = problemOfAddons(cursor.header)?.mistakes ?? [];
    if (missing !== undefined) return unknown(`${missing.file} is not loaded`, missing.fix ?? steps);
    return unknown(difference.why ?? 'this version cannot start it', steps);
  }
  const saved = nextSaved(cursor, address);
  if (saved !== undefined && !isResumable(saved))
    return unknown(
      'a trace does not save the memory of a Go or Node.js program, and this one does not have all its inputs',
      steps,
    );
  const savedMs = saved && saved.clockMs - cursor.beginMs;
  const fix =
    savedMs === undefined
      ? steps
      : `the trace has its state at a later time: until ${(Math.ceil(savedMs + 0.001) / 1000).toFixed(3)}s`;
  if (cursor.header.leavesOutPackets && !hasLosses) return unknown(leftOutLine, fix);
  return unknown(hasLosses ? 'records are missing before this point' : 'the trace has not saved it yet', fix);
}

/** Returns the next saved state of an actor. */
function nextSaved({ records, position }: TraceCursor, address: string): ActorSaved | undefined {
  const blocks = new Set(records.reader.index.saved.get(address));
  for (const { record } of records.from(position, (_, block) => blocks.has(block))) {
    if (record.what === 'actor.saved' && record.address === address) return record;
  }
  return undefined;
}
