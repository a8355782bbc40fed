/** The commands that play a run again with a change, as the page does. */

import type { ShownRecording } from '../../snapshot/page-messages.ts';

/** A change at a moment; without a fault and a setting, the fault that began then is left out. */
export interface WantedChange {
  readonly atMs: number;
  readonly fault?: string;
  readonly set?: string;
}

/** Returns the commands, each on a line. */
export function commandOf({ atMs, fault, set }: WantedChange, recording: ShownRecording | undefined): string {
  const { file = '', madeBy } = recording ?? {};
  const changed = fault === undefined ? `--set ${quote(set ?? '')}` : `--fault ${quote(fault)}`;
  const option = fault === undefined && set === undefined ? '--without-fault' : changed;
  const whatIf = `troupe trace whatif ${quote(file)} --at ${atMs / 1000}s ${option}`;
  return madeBy === undefined ? whatIf : `${madeBy}\n${whatIf}`;
}

/** Reads the option of a change that was made, which is not quoted: `--fault crash: { node: node-2 }`. */
export function splitOption(option: string): Pick<WantedChange, 'fault' | 'set'> {
  const [, name, value = ''] = /^--(fault|set) (.*)$/s.exec(option) ?? [];
  return name === undefined ? {} : { [name]: value };
}

/** Quotes a word for a shell where it has to be. */
function quote(word: string): string {
  return /^[\w./:=,@%+-]+$/.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`;
}
