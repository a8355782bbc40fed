/** Parses the change of `troupe trace whatif` and its time. */

import { InputError } from '../../../protocol/text/input-error.ts';
import { shellQuote } from '../../../protocol/text/shell-quote.ts';
import { ActorNames } from '../../../replay/actor-names.ts';
import type { RecordedRun } from '../../../replay/rerun/recorded-run.ts';
import { lossChange, type RunChange, settingChange, stepChange } from '../../../replay/whatif/change.ts';
import { definedObjects, nodeNames } from '../../../replay/whatif/names.ts';
import { readSetting, readStep } from '../../../replay/whatif/requested-change.ts';
import { causesAt, withoutCauses } from '../../../replay/whatif/without-fault.ts';
import { causeChainOf } from '../../../trace/causality.ts';
import { messageOf } from '../../../trace/record-filter.ts';
import { TraceReader } from '../../../trace/trace-reader.ts';
import { UsageError } from '../../shared/arguments.ts';
import { printNote } from '../../shared/terminal.ts';
import type { SecretsArgs } from '../secrets.ts';
import { parseCauseId } from '../selection.ts';
import { parseDurationOption } from '../units.ts';

/** The options that describe the change. */
export interface WhatIfOptions extends SecretsArgs {
  readonly at?: string | undefined;
  readonly fault?: string | undefined;
  readonly set?: string | undefined;
  readonly 'without-fault'?: boolean | undefined;
  readonly only?: string | undefined;
  readonly 'drop-message'?: string | undefined;
}

/** A change and its time, in ms after the beginning of the run. */
export interface TimedChange {
  readonly change: RunChange;
  readonly atMs: number;
  /** The names of what it leaves out. */
  readonly omitted?: readonly string[];
}

/**
 * Parses the options. `recorded` returns the path of a trace of the run with messages.
 *
 * @throws UsageError, InputError
 */
export function parseWhatIfChange(options: WhatIfOptions, run: RecordedRun, recorded: () => string): TimedChange {
  const lost = options['drop-message'];
  const atMs = parseChangeTime(options);
  if (lost !== undefined) return parseMessageLoss(lost, run, recorded());
  if (options['without-fault'] === true) return parseOmission(options, run, atMs);
  return { atMs, change: parseChangeAt(options, run, atMs) };
}

/** Chooses what to leave out, and says what else begins then. @throws InputError */
function parseOmission({ at, only }: WhatIfOptions, run: RecordedRun, atMs: number): TimedChange {
  const { exact, near } = causesAt(run, atMs);
  const causes =
    only === undefined || near.length === 0 ? exact : chooseByName(near, ({ names }) => names.join('; '), only);
  if (causes.length === 0) {
    const fix = `see when they begin: troupe trace info ${shellQuote(run.path)}`;
    throw new InputError([{ file: `--at ${at}`, what: 'no fault or change begins at that time', fix }]);
  }
  const kept = near.filter((one) => !causes.includes(one)).flatMap(({ names }) => names);
  if (kept.length > 0) printNote(`still in the run: ${kept.join('; ')}`);
  if (only === undefined && near.length > 1) printNote('--only TEXT chooses among the faults and changes of this time');
  const option = only === undefined ? '--without-fault' : `--without-fault --only ${shellQuote(only)}`;
  return { ...withoutCauses(option, run, causes), omitted: causes.flatMap(({ names }) => names) };
}

/** Returns those whose names have the text of `--only`, as whole words: node-1 is not node-10. @throws InputError */
export function chooseByName<T>(all: readonly T[], nameOf: (one: T) => string, only: string): T[] {
  const wordsOf = (text: string) => ` ${text} `.replace(/\W+/g, ' ');
  const chosen = all.filter((one) => wordsOf(nameOf(one)).includes(wordsOf(only)));
  if (chosen.length > 0) return chosen;
  const fix = `use words from one of these: ${all.map(nameOf).join('; ')}`;
  throw new InputError([{ file: `--only ${only}`, what: 'matches no fault or change of that time', fix }]);
}

/** Checks that there is one change, and returns the ms of `--at`; 0 for a message, which has its own time. @throws UsageError */
export function parseChangeTime(options: WhatIfOptions): number {
  const { at, fault, set, 'drop-message': lost, 'without-fault': without } = options;
  if ([fault, set, lost, without || undefined].filter((one) => one !== undefined).length !== 1) {
    throw new UsageError(
      'troupe trace whatif needs exactly one change',
      'write one of --fault, --without-fault, --set and --drop-message',
    );
  }
  if (options.only !== undefined && without !== true)
    throw new UsageError('--only needs --without-fault', 'add it, or omit --only');
  if (lost !== undefined) return 0;
  if (at === undefined) throw new UsageError('troupe trace whatif needs --at', 'write, for example, --at 92.3s');
  return parseDurationOption('at', at);
}

/** Parses `--set` or `--fault` for a time of a run. @throws InputError */
export function parseChangeAt({ fault, set }: WhatIfOptions, run: RecordedRun, atMs: number): RunChange {
  const { cluster } = run.header;
  if (set !== undefined) return settingChange(`--set ${set}`, readSetting(set, cluster), cluster);
  return stepChange(
    `--fault ${fault}`,
    readStep(fault ?? '', cluster, nodeNames(run, atMs), definedObjects(run, atMs)),
  );
}

/** Returns the loss of a message, at the time at which it was sent. @throws UsageError, InputError */
function parseMessageLoss(id: string, { header, path }: RecordedRun, recorded: string): TimedChange {
  const words = `--drop-message ${id}`;
  const given = new TraceReader(path);
  const reader = new TraceReader(recorded);
  try {
    if (recorded !== path && given.header?.level !== 'inputs') {
      const what = 'is an id from the run of another version, and may be another message in the run of this one';
      const fix = `run troupe trace rerun ${shellQuote(path)} --record new.troupe, and use that trace and its ids`;
      throw new InputError([{ file: words, what, fix }]);
    }
    const lost = parseCauseId('drop-message', id, { header, beginMs: header.epochMs, names: ActorNames.of(reader) });
    const record = causeChainOf(reader, lost).records.at(-1);
    const message = record && messageOf(record);
    if (message !== undefined) return { atMs: message.sentAt - header.epochMs, change: lossChange(words, lost) };
    const what = record === undefined ? 'was not sent in this run' : 'is not a message id';
    throw new InputError([{ file: words, what, fix: `copy an id from troupe trace cat ${shellQuote(path)}` }]);
  } finally {
    given.close();
    reader.close();
  }
}
