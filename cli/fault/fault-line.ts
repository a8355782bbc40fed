/** Reads a fault as it is typed after `troupe fault`, for programs that send the line as a text. */

import { readFaultWords } from '../../faults/commands/fault-arguments.ts';
import type { FaultCommand } from '../../faults/commands/fault-command.ts';
import { readUsage } from './fault-options.ts';
import { makeFaultCommand } from './send-fault.ts';

/** Reads the words of a line such as `crash node-2 --for 5m`. @throws UsageError */
export function parseFaultLine(words: readonly string[]): FaultCommand {
  const { fault, ...duration } = readUsage(() => readFaultWords(words));
  return makeFaultCommand(fault, duration);
}
