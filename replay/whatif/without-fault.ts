/** Leaves out faults of a recorded run: all that began at one moment, and what ended them. Or else the change of that moment. */

import type { EngineInput, RecordedInput } from '../../engine/core/engine-input.ts';
import { nodeOf } from '../../protocol/subjects.ts';
import { isWrite, type WriteBody } from '../../protocol/text/api-writes.ts';
import { atOnceMs } from '../../trace/fault-spans.ts';
import type { RecordedRun } from '../rerun/recorded-run.ts';
import type { RunChange } from './change.ts';
import { ChangeStarts, isFaultCommand } from './outside-inputs.ts';

/** Changes nothing. */
const idleInput: EngineInput = { do: 'place', args: ['outside', {}] };

/**
 * Returns the change, and its exact time in ms since the beginning; undefined where nothing began at `atMs`. Commands
 * print times rounded to ms, so what begins within one ms counts. With `isChange`, the faults of that time stay.
 */
export function withoutFault(
  option: string,
  { header, entries }: Pick<RecordedRun, 'header' | 'entries'>,
  atMs: number,
  isChange = false,
): { change: RunChange; atMs: number } | undefined {
  const inputs = entries.filter((entry): entry is RecordedInput => 'deed' in entry);
  const faults = isChange ? new Set<RecordedInput>() : inputsOfFaultsAt(inputs, atMs);
  const firstFault = inputs.find((input) => faults.has(input) && isFault(input));
  const left = firstFault === undefined ? inputsOfChangeAt(inputs, atMs) : faults;
  const [first] = firstFault === undefined ? left : [firstFault];
  if (first === undefined) return undefined;
  addShutdownEnds(inputs, left);
  const numbers = newNumbers(inputs, left);
  const names = new Set([...left].flatMap((input) => nameOf(input) ?? []));
  const repairs = repairsOf(inputs, left, header.isSupervised);
  const change: RunChange = {
    option,
    make: () => () => true,
    adaptInput: (entry) => {
      if (!('deed' in entry)) return entry;
      const { deed } = entry;
      if (left.has(entry) || repairs.has(entry) || names.has(nameOf(entry) ?? '')) return { ...entry, deed: idleInput };
      if (!('do' in deed) || deed.do !== 'lift') return entry;
      const number = numbers.get(deed.args[0]);
      return { ...entry, deed: number === undefined ? idleInput : { do: 'lift', args: [number] } };
    },
  };
  return { change, atMs: Math.floor(first.atUs / 1000) };
}

/**
 * Returns the inputs of the faults that began at a time. A lasting fault is named after its inputs, and in a live cluster
 * the clock moves meanwhile: its time is that of its name.
 */
function inputsOfFaultsAt(inputs: readonly RecordedInput[], atMs: number): Set<RecordedInput> {
  const isThen = ({ atUs }: RecordedInput) => Math.abs(atUs - atMs * 1000) < 1000;
  const found = new Set<RecordedInput>();
  let unnamed: RecordedInput[] = [];
  for (const input of inputs) {
    const { deed, atUs } = input;
    if (isFault(input)) {
      const last = unnamed.at(-1);
      if (last !== undefined && (atUs - last.atUs >= atOnceMs * 1000 || verbOf(last) !== verbOf(input))) unnamed = [];
      unnamed.push(input);
      if (isThen(input)) found.add(input);
    } else if ('do' in deed && deed.do === 'tellFault') {
      const own = atUs - (unnamed.at(-1)?.atUs ?? atUs) < atOnceMs * 1000 ? unnamed : [];
      unnamed = [];
      // What ends a fault is none, though it may be the same kind of input.
      if (deed.args[1].is === 'end') for (const one of own) found.delete(one);
      else if (isThen(input) || own.some(isThen)) for (const one of [...own, input]) found.add(one);
    }
  }
  return found;
}

/**
 * Returns the inputs of the change that began at a time: the writes of a client that follow each other, or the stop of a
 * component and its next start.
 */
function inputsOfChangeAt(inputs: readonly RecordedInput[], atMs: number): Set<RecordedInput> {
  const found = new Set<RecordedInput>();
  const changes = new ChangeStarts();
  const stopped = new Set<string>();
  for (const input of inputs) {
    const { deed, atUs } = input;
    const isThen = Math.abs(atUs - atMs * 1000) < 1000;
    if ('say' in deed) {
      if (deed.say !== 'ask' || !isWrite(deed.args[1])) continue;
      if (Math.abs(changes.startOf(deed.by, deed.args[2] as WriteBody, atUs / 1000) - atMs) < 1) found.add(input);
    } else if (deed.do === 'stop' && isThen) {
      stopped.add(deed.args[0]);
      found.add(input);
    } else if (deed.do === 'spawn' && stopped.delete(deed.args[0])) found.add(input);
  }
  return found;
}

/** Adds the power cut with which each left-out shutdown ended, some time after it began. */
function addShutdownEnds(inputs: readonly RecordedInput[], left: Set<RecordedInput>): void {
  const closing = new Set<string | undefined>();
  for (const input of inputs) {
    const { deed } = input;
    if (!('do' in deed)) continue;
    if (deed.do === 'inject' && deed.args[1] === 'node.shutdown' && left.has(input)) closing.add(nodeOf(deed.args[0]));
    else if (deed.do === 'powerOff' && closing.delete(deed.args[0])) left.add(input);
  }
}

/** Returns the inputs that start again what the left-out faults have stopped. Without those faults they would do harm. */
function repairsOf(
  inputs: readonly RecordedInput[],
  left: ReadonlySet<RecordedInput>,
  isSupervised: boolean,
): Set<RecordedInput> {
  const repairs = new Set<RecordedInput>();
  const spared = new Set<string>();
  for (const input of inputs) {
    const { deed } = input;
    if (!('do' in deed)) continue;
    // A supervisor restarts a crashed process by itself, so a later restart is another fault.
    if (deed.do === 'powerOff' || (deed.do === 'crash' && !isSupervised)) {
      if (left.has(input)) spared.add(deed.args[0]);
      else spared.delete(deed.args[0]);
    } else if ((deed.do === 'powerOn' || deed.do === 'restart') && spared.delete(deed.args[0])) repairs.add(input);
  }
  return repairs;
}

/** Returns the numbers that the other cuts and message faults have then, by their recorded ones. */
function newNumbers(inputs: readonly RecordedInput[], left: ReadonlySet<RecordedInput>): Map<number, number> {
  const numbers = new Map<number, number>();
  let count = 0;
  for (const input of inputs) {
    if (verbOf(input) !== 'cut' && verbOf(input) !== 'fault') continue;
    if (!left.has(input)) numbers.set(count, numbers.size);
    count++;
  }
  return numbers;
}

function verbOf({ deed }: RecordedInput): string {
  return 'do' in deed ? deed.do : '';
}

function isFault(input: RecordedInput): boolean {
  return isFaultCommand(input.deed);
}

/** Returns the id under which a lasting fault is reported at its beginning and its end. */
function nameOf({ deed }: RecordedInput): string | undefined {
  return 'do' in deed && deed.do === 'tellFault' ? deed.args[1].id : undefined;
}
