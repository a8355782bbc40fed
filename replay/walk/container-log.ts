/** The log of a container at a position in a trace, also after the container or its node has ended. */

import { composeLog } from '../../actors/node/container/app/log-lines.ts';
import { readableLine } from '../../actors/node/container/app/request-line.ts';
import type { AppContainerState } from '../../actors/node/container/app/state.ts';
import type { LogLine } from '../../protocol/messages/streaming.ts';
import { ActorNames } from '../actor-names.ts';
import { lifeOf } from './actor-life.ts';
import type { TraceCursor } from './trace-cursor.ts';
import { explainUnknownState } from './unknown-state.ts';
import { WalkError } from './walk-error.ts';

/** Returns the lines of the container's latest run, or of the one before it. @throws WalkError */
export function containerLog(cursor: TraceCursor, address: string, isPrevious: boolean): readonly LogLine[] {
  const name = ActorNames.of(cursor.records.reader).withNames(address);
  const life = lifeOf(cursor, address, isPrevious ? 1 : 0);
  if (life === undefined) {
    throw isPrevious
      ? new WalkError(`${name} has not been restarted by this time`, 'omit --previous')
      : new WalkError(`${name} has not started by this time`, 'move forward: until +10s');
  }
  if (life.actor === undefined || !life.isExact) {
    const fix = 'troupe trace replay shows whether this version can replay it';
    throw explainUnknownState(cursor, address) ?? new WalkError(`the log of ${name} cannot be rebuilt`, fix);
  }
  const { actor, atMs } = life;
  const { input, plan, log = [], startedAt, startedMs, ended } = actor.state as AppContainerState;
  const lines = log.map(readableLine);
  if (startedAt === 0) return lines;
  // The actor's clock stands at its last input.
  const ageMs =
    ended === undefined ? actor.monotonic() + atMs - actor.nowMs - startedMs : (ended.finishedAt ?? 0) - startedAt;
  const facts = { config: input.config, image: input.workload, servesFromMs: plan?.servesFromMs, startedAt };
  return composeLog({ ...facts, untilMs: ageMs }, lines);
}
