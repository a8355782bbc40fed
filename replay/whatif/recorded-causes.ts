/** The faults and changes among the inputs of a run, in the smallest parts that a rerun can leave out. */

import type { EngineInput, RecordedInput } from '../../engine/core/engine-input.ts';
import { deepEqual } from '../../protocol/deep-equal.ts';
import { describeWrite, isWrite, type WriteBody } from '../../protocol/text/api-writes.ts';
import {
  type CommandInput,
  type FaultReport,
  FaultReports,
  inputsOf,
  isFaultCommand,
} from '../../trace/fault-reports.ts';
import type { RecordedRun } from '../rerun/recorded-run.ts';
import { ChangeStarts, nameOfInjection } from './outside-inputs.ts';

/** A fault on one target, or what a change does to one object. */
export interface RecordedCause {
  readonly kind: 'fault' | 'change';
  /** Several for faults that share their inputs, and so can only be left out together. */
  readonly names: string[];
  /** The times at which it can be said to begin, in ms since the beginning of the run. */
  readonly beginsMs: number[];
  /** With those that end it. */
  readonly inputs: RecordedInput[];
}

/** Returns the inputs of a run, without its checkpoints. */
export function inputsOfRun({ entries }: Pick<RecordedRun, 'entries'>): RecordedInput[] {
  return entries.filter((entry): entry is RecordedInput => 'deed' in entry);
}

/** Returns the faults, and then the changes. */
export function findCauses(inputs: readonly RecordedInput[]): RecordedCause[] {
  const reports = new FaultReports();
  for (const input of inputs) reports.handleInput(input, msOf(input));
  const reported = new Set<RecordedInput>(reports.all.flatMap(inputsOf));
  const others = inputs
    .filter((input) => isFaultCommand(input.deed) && !reported.has(input) && input.deed.args[1] !== 'registry.recover')
    .map((input) => causeOf('fault', describeInput(input.deed), msOf(input), [input]));
  return [...reportedFaults(reports.all), ...others, ...changesIn(inputs)];
}

/** Describes an input that has no name. */
export function describeInput(deed: EngineInput): string {
  if ('say' in deed) return describeWrite(String(deed.args[1]), deed.args[2] as WriteBody);
  const verb = deed.do === 'inject' ? deed.args[1] : deed.do.replace(/[A-Z]/, (letter) => ` ${letter.toLowerCase()}`);
  return nameOfInjection(deed) ?? (typeof deed.args[0] === 'string' ? `${verb} ${deed.args[0]}` : verb);
}

function reportedFaults(reports: readonly FaultReport[]): RecordedCause[] {
  const causes = new Map<FaultReport, RecordedCause>();
  const open = new Map<FaultReport, readonly CommandInput[]>();
  const join = (a: FaultReport, b: FaultReport) => {
    const kept = causes.get(a) as RecordedCause;
    const joined = causes.get(b) as RecordedCause;
    if (kept === joined) return;
    kept.names.push(...joined.names);
    kept.beginsMs.push(...joined.beginsMs);
    kept.inputs.push(...joined.inputs);
    for (const [report, cause] of causes) if (cause === joined) causes.set(report, kept);
  };
  for (const report of reports) {
    const own = inputsOf(report);
    const inputs = [...own, report.input];
    if (report.is !== 'end') {
      causes.set(report, { kind: 'fault', names: [report.what], beginsMs: inputs.map(msOf), inputs });
      if (own === report.step.inputs) join(report.step.reports[0] as FaultReport, report);
      for (const [other, earlier] of open)
        if (earlier.some((one) => own.some((later) => isIncludedIn(one, later)))) join(other, report);
      if (report.is === 'begin') open.set(report, own);
      continue;
    }
    const begin = [...open.keys()].findLast(({ id }) => id === report.id);
    if (begin === undefined) continue;
    open.delete(begin);
    // A lift has the number of its fault, which is more exact than the name.
    causes.get(begin)?.inputs.push(...inputs.filter(({ deed }) => deed.do !== 'lift'));
    // When a fault of an actor ends, the others of its kind are sent again: after its own end message, or in its place.
    for (const [other, earlier] of open) {
      const repeated = own.filter(
        ({ deed }) => deed.do === 'inject' && earlier.some((one) => deepEqual(one.deed, deed)),
      );
      causes.get(other)?.inputs.push(...repeated);
      if (repeated.some((one) => one === own.find(({ deed }) => deed.args[0] === one.deed.args[0]))) join(begin, other);
    }
  }
  return [...new Set(causes.values())].filter(({ inputs }) => inputs.some(({ deed }) => isFaultCommand(deed)));
}

/** The inputs for a disk, a clock or a pause have the sum of all faults that are in force there. */
function isIncludedIn({ deed }: CommandInput, later: CommandInput): boolean {
  const isSum = deed.do === 'setDisk' || deed.do === 'setClock' || deed.do === 'pause';
  return isSum && deed.do === later.deed.do && deed.args[0] === later.deed.args[0];
}

/** Returns the writes of clients, and each stop of a component with its next start. */
function changesIn(inputs: readonly RecordedInput[]): RecordedCause[] {
  const found = new Map<unknown, RecordedCause>();
  const starts = new ChangeStarts();
  const stopped = new Map<string, RecordedCause>();
  for (const input of inputs) {
    const { deed } = input;
    if ('say' in deed) {
      if (deed.say !== 'ask' || !isWrite(deed.args[1])) continue;
      const body = deed.args[2] as WriteBody;
      const what = describeInput(deed);
      const startMs = starts.startOf(deed.by, body, msOf(input));
      found.getOrInsertComputed(`${startMs} ${what}`, () => causeOf('change', what, startMs, [])).inputs.push(input);
    } else if (deed.do === 'stop') {
      const cause = causeOf('change', describeInput(deed), msOf(input), [input]);
      found.set(input, cause);
      stopped.set(deed.args[0], cause);
    } else if (deed.do === 'spawn') {
      stopped.get(deed.args[0])?.inputs.push(input);
      stopped.delete(deed.args[0]);
    }
  }
  return [...found.values()];
}

function causeOf(kind: RecordedCause['kind'], name: string, atMs: number, inputs: RecordedInput[]): RecordedCause {
  return { kind, names: [name], beginsMs: [atMs], inputs };
}

function msOf({ atUs }: RecordedInput): number {
  return atUs / 1000;
}
