/** The simulated `awk`. */

import { LimitError } from '../../../kernel/files/limits.ts';
import { AwkMachine, type AwkMemory, makeAwkMemory } from './awk-machine.ts';
import { parseAwk } from './awk-parser.ts';
import { memoOf, noteNotRun, ScriptInterrupt, type ShellProgram, spend } from './command-run.ts';
import { failWithMessage, readLines, writeOutput } from './standard-streams.ts';

/** Runs a program on its input: first `BEGIN`, then a piece of the input in each call, and `END` with the last. */
export const awk: ShellProgram = (run, args) => {
  const assignments: [string, string][] = [];
  const rest: string[] = [];
  for (let i = 0; i < args.length; i++) {
    const [, flag = '', joined = ''] = /^-([vF])(.*)$/s.exec(args[i] ?? '') ?? [];
    if (flag === '' || rest.length > 0) rest.push(args[i] ?? '');
    else {
      const value = joined === '' ? (args[++i] ?? '') : joined;
      const at = value.indexOf('=');
      assignments.push(flag === 'F' ? ['FS', value] : [value.slice(0, at), value.slice(at + 1)]);
    }
  }
  const [program = '', ...paths] = rest;
  const isFirst = run.call.memo === undefined;
  const memory = memoOf(run, (): AwkMemory => makeAwkMemory(run.proc.variables, assignments));
  const machine = new AwkMachine(run, memory);
  try {
    spend(run, program.length / 5, 0);
    const rules = parseAwk(program);
    if (isFirst) run.isUnfinished = machine.runBlocks(rules, 'BEGIN') && rules.some(({ when }) => when !== 'BEGIN');
    else if (!machine.runLines(rules, readLines(run, paths))) run.isUnfinished = false;
    if (!run.isUnfinished) machine.runBlocks(rules, 'END');
    writeOutput(run, machine.output);
  } catch (error) {
    if (error instanceof ScriptInterrupt || error instanceof LimitError || error instanceof RangeError) throw error;
    noteNotRun(run, `awk '${program}'`, 'fails');
    failWithMessage(run, `awk: ${(error as Error).message}`, 2);
    run.isUnfinished = false;
  }
};
