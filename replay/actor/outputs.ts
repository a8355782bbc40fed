/** Compares the outputs of an actor in a recorded run with those of its replay. */

import type { ActorOutput } from '../../engine/core/actor-output.ts';
import { REQUEST, STREAM_OPEN } from '../../engine/core/envelope.ts';
import { deepEqual } from '../../protocol/deep-equal.ts';
import type {
  ActorEnded,
  ActorSpawned,
  ActorStepped,
  DiskWritten,
  EvidenceReported,
  LineLogged,
  MessageSent,
} from '../../protocol/trace/records.ts';

/** A record of something that an actor did. */
export type OutputRecord =
  MessageSent | ActorSpawned | ActorEnded | LineLogged | EvidenceReported | DiskWritten | ActorStepped;

/** An output in one of the two runs and the matching one in the other; one is undefined where nothing matches. */
export interface OutputPair {
  readonly recorded: OutputRecord | undefined;
  readonly replayed: ActorOutput | undefined;
}

/**
 * Returns whether an actor did what a record says. The numbers of its own requests and streams are not compared: one
 * more request would change the numbers of all that follow.
 */
export function isSame(recorded: OutputRecord, here: ActorOutput): boolean {
  if (!isSameKind(recorded, here)) return false;
  switch (here.what) {
    case 'message.sent':
      return isSameData((recorded as MessageSent).message.body, here.body);
    case 'actor.spawned':
      return isSameData((recorded as ActorSpawned).input, here.input);
    case 'actor.ended':
      return (recorded as ActorEnded).error === here.error;
    case 'line.logged':
      return isSameData((recorded as LineLogged).fields, here.fields);
    case 'evidence.reported':
      return isSameData((recorded as EvidenceReported).evidence, here.evidence);
    case 'disk.written':
      return isSameData((recorded as DiskWritten).records, here.records);
    case 'actor.stepped': {
      const { isAnswered, state } = recorded as ActorStepped;
      return isAnswered === here.isAnswered && isSameData(state, here.state);
    }
  }
}

/** Returns whether two outputs are of the same kind and for the same target; their content may differ. */
function isSameKind(recorded: OutputRecord, here: ActorOutput): boolean {
  if (recorded.what !== here.what) return false;
  switch (here.what) {
    case 'message.sent': {
      const { role, type, to, request, stream } = (recorded as MessageSent).message;
      if (role !== here.role || type !== here.type || to !== here.to) return false;
      return role === REQUEST || role === STREAM_OPEN || (request === here.request && stream === here.stream);
    }
    case 'actor.spawned': {
      const { address, kind, isDetached } = recorded as ActorSpawned;
      return address === here.address && kind === here.kind && isDetached === here.isDetached;
    }
    case 'actor.ended':
      return (recorded as ActorEnded).address === here.address && (recorded as ActorEnded).reason === here.reason;
    case 'line.logged':
      return (recorded as LineLogged).level === here.level && (recorded as LineLogged).message === here.message;
    case 'evidence.reported':
      return (recorded as EvidenceReported).evidence.type === here.evidence.type;
    case 'disk.written':
      return (recorded as DiskWritten).operation === here.operation && (recorded as DiskWritten).file === here.file;
    case 'actor.stepped':
      return (recorded as ActorStepped).event === here.event;
  }
}

function isSameData(left: unknown, right: unknown): boolean {
  return left === right || deepEqual(left, right);
}

/** In a step with more outputs than this, those that differ are paired by their order. */
const alignedMax = 1_000;

/** Pairs the recorded outputs of a step with the present ones. Both keep their order, and as many as possible match. */
export function alignOutputs(recorded: readonly OutputRecord[], here: readonly ActorOutput[]): OutputPair[] {
  const pairs: OutputPair[] = [];
  let from = 0;
  let to = recorded.length;
  let end = here.length;
  const pairUp = (i: number, j: number) => pairs.push({ recorded: recorded[i], replayed: here[j] });
  while (from < to && from < end && isSame(recorded[from] as OutputRecord, here[from] as ActorOutput))
    pairUp(from, from++);
  const tail: OutputPair[] = [];
  while (to > from && end > from && isSame(recorded[to - 1] as OutputRecord, here[end - 1] as ActorOutput)) {
    tail.push({ recorded: recorded[--to], replayed: here[--end] });
  }
  const restRecorded = recorded.slice(from, to);
  const restHere = here.slice(from, end);
  pairs.push(
    ...(restRecorded.length * restHere.length > alignedMax ** 2
      ? alignByIndex(restRecorded, restHere)
      : alignByKind(restRecorded, restHere)),
  );
  return [...pairs, ...tail.reverse()];
}

function alignByIndex(recorded: readonly OutputRecord[], here: readonly ActorOutput[]): OutputPair[] {
  const length = Math.max(recorded.length, here.length);
  return Array.from({ length }, (_, i) => ({ recorded: recorded[i], replayed: here[i] }));
}

/** Pairs outputs by the longest common subsequence of equal kinds. */
function alignByKind(recorded: readonly OutputRecord[], here: readonly ActorOutput[]): OutputPair[] {
  const width = here.length + 1;
  const longest = new Uint32Array((recorded.length + 1) * width);
  const at = (i: number, j: number) => longest[i * width + j] as number;
  const areSameKind = (i: number, j: number) => isSameKind(recorded[i] as OutputRecord, here[j] as ActorOutput);
  for (let i = recorded.length - 1; i >= 0; i--) {
    for (let j = here.length - 1; j >= 0; j--) {
      longest[i * width + j] = areSameKind(i, j) ? at(i + 1, j + 1) + 1 : Math.max(at(i + 1, j), at(i, j + 1));
    }
  }
  const pairs: OutputPair[] = [];
  for (let i = 0, j = 0; i < recorded.length || j < here.length;) {
    const isPair = i < recorded.length && j < here.length && areSameKind(i, j);
    if (isPair) pairs.push({ recorded: recorded[i++], replayed: here[j++] });
    else if (j === here.length || (i < recorded.length && at(i + 1, j) >= at(i, j + 1)))
      pairs.push({ recorded: recorded[i++], replayed: undefined });
    else pairs.push({ recorded: undefined, replayed: here[j++] });
  }
  return pairs;
}
