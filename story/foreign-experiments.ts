/** Recognizes experiments of other tools, and says what to do instead. */

import { disk } from '../cluster/files/disk.ts';
import { decodeBeginning } from '../cluster/manifests/text-file.ts';
import { InputError, type Mistake } from '../protocol/text/input-error.ts';

/** A tool, and a field that only its files have. */
interface ForeignTool {
  readonly tool: string;
  readonly pattern: RegExp;
  readonly fix: string;
}

const writeSteps =
  'write its faults as steps of a story, such as "delete: { pod: { matching: app=web, pick: random } }"; see docs/reference/stories.md#story';

const foreignTools: readonly ForeignTool[] = [
  {
    tool: 'a Chaos Toolkit experiment',
    // Only the method is required.
    pattern: /(?:^|")steady-state-hypothesis"?[ \t]*:|(?:^|")method"?[ \t]*:[\s\S]*?\bprovider"?[ \t]*:/m,
    fix: `${writeSteps}. Its steady-state hypothesis belongs under expect`,
  },
  {
    tool: 'a PowerfulSeal policy',
    pattern: /^[ \t-]*"?(?:podAction|nodeAction|probeHTTP|kubectl|runStrategy|podScenarios|nodeScenarios)"?[ \t]*:/m,
    fix: writeSteps,
  },
  {
    tool: 'a krkn configuration or scenario',
    pattern:
      /^"?kraken"?[ \t]*:|^[ \t]*"?chaos_scenarios"?[ \t]*:|^[ \t]*"?(?:namespace_pattern|node_scenarios|krkn_pod_recovery_time)"?[ \t]*:/m,
    fix: writeSteps,
  },
];

/** Returns what to say of a text that belongs to another tool; undefined for any other text. */
export function foreignExperiment(text: string): Pick<Mistake, 'what' | 'fix'> | undefined {
  const found = foreignTools.find(({ pattern }) => pattern.test(text));
  return found && { what: `is ${found.tool}, which Troupe cannot run`, fix: found.fix };
}

/** Fields of API objects and stories, which may well contain the text of another tool. */
const ownField = /^[ \t{]*"?apiVersion"?[ \t]*:|^"?(?:kind|cluster|story)"?[ \t]*:/m;

/** Returns an error with one mistake for each file of another tool, in place of all that it lacks as a story. */
export function withForeignExperiments(error: InputError): InputError {
  const found = new Map<string, Mistake>();
  for (const file of new Set(error.mistakes.map((one) => one.file))) {
    const text = beginningOf(file);
    const foreign = ownField.test(text) ? undefined : foreignExperiment(text);
    if (foreign !== undefined) found.set(file, { file, ...foreign });
  }
  if (found.size === 0) return error;
  const others = error.mistakes.filter(({ file }) => !found.has(file));
  return new InputError([...found.values(), ...others], error.code);
}

/** Returns the beginning of a file; empty where it cannot be read, which its own mistake says. */
function beginningOf(file: string): string {
  try {
    for (const part of disk.read(file)) return decodeBeginning(part);
  } catch {
    return '';
  }
  return '';
}
