/** The commands that play a run again with a change, as the page does. */

import { shellQuote } from '../../../protocol/text/shell-quote.ts';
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
  const changed = fault === undefined ? `--set ${shellQuote(set ?? '')}` : `--fault ${shellQuote(fault)}`;
  const option = fault === undefined && set === undefined ? '--without-fault' : changed;
  const whatIf = `troupe trace whatif ${shellQuote(file)} --at ${atMs / 1000}s ${option}`;
  return madeBy === undefined ? whatIf : `${madeBy}\n${whatIf}`;
}

/** Reads the option of a change that was made, which is not quoted: `--fault crash: { node: node-2 }`. */
export function splitOption(option: string): Pick<WantedChange, 'fault' | 'set'> {
  const [, name, value = ''] = /^--(fault|set) (.*)$/s.exec(option) ?? [];
  return name === undefined ? {} : { [name]: value };
}
