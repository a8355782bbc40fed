/** Prints how many of the programs' own assertions were reached. That tells how deep a pass went. */

import { textOnly } from '../../engine/process/visible-text.ts';
import { assertionKinds, mergeAssertions, type ProgramAssertion } from '../../protocol/program-assertions.ts';
import type { TextOutput } from '../../protocol/text/text-output.ts';

/** The kinds that a thorough test has to reach, according to the SDK. */
const wantedKinds: readonly ProgramAssertion['kind'][] = ['Sometimes', 'Reachable', 'Always'];

/** Prints the counts of one run or of several, and names the assertions that none has reached. */
export function printAssertions(
  output: TextOutput,
  runs: readonly { readonly assertions?: readonly ProgramAssertion[] | undefined }[],
): void {
  const { print } = textOnly(output);
  const all = mergeAssertions(runs.flatMap(({ assertions = [] }) => assertions));
  if (all.length === 0) return;
  const counts = assertionKinds.flatMap((kind) => {
    const some = all.filter((one) => one.kind === kind);
    return some.length === 0 ? [] : `${some.filter(({ isReached }) => isReached).length} of ${some.length} ${kind}`;
  });
  print(`Assertions reached: ${counts.join(', ')}`);
  for (const { kind, message, place, isReached } of all) {
    const name = `${kind}${message && ` ${JSON.stringify(message)}`} (${place.split('/').at(-1)})`;
    if (!isReached && wantedKinds.includes(kind)) print(`  not reached: ${name}`);
    // It is no finding of its own if a disk error explains it, or if its run had failed before.
    else if (isReached && kind === 'Unreachable') print(`  reached: ${name}`);
  }
}
