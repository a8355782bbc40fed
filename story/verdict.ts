/** The three verdicts of a run, and the one rule by which a run that has not failed does not pass either. */

import type { AssumptionName } from '../protocol/assumptions.ts';
import type { AssumptionSummary } from './assumptions/assumption.ts';
import { isUsualAssumption } from './assumptions/wording.ts';
import type { IncompleteCause, IncompleteRun, RunWarning } from './outcome.ts';

export type Verdict = 'passed' | 'incomplete' | 'failed';

/** A run, or one seed of a lab. */
interface JudgedRun {
  readonly passed: boolean;
  readonly incomplete?: IncompleteRun | undefined;
}

export function verdictOf({ passed, incomplete }: JudgedRun): Verdict {
  if (passed) return 'passed';
  return incomplete === undefined ? 'failed' : 'incomplete';
}

export function hasFailed(run: JudgedRun): boolean {
  return verdictOf(run) === 'failed';
}

/** What a run has noted beside its claims. */
export interface RunEvidence {
  readonly assumptions?: readonly AssumptionSummary[] | undefined;
  readonly warnings?: readonly RunWarning[] | undefined;
}

/** The warnings which show that claims were not tested, each with what resolves it. */
const warningFixes: Partial<Record<RunWarning['name'], string>> = {
  'no-subject': 'correct the names and labels in the claim',
  unchecked: 'let the story do what the claim is about, or correct the claim',
  unreadable: 'keep plain data in that part of the context, or let the claim read another part',
  'clients-unchecked': 'check the invariants, and heal all faults before the end of the story',
  'never-done': 'correct the action, or prepare what it needs in the setup of the rule',
  'never-served': 'make it start, or let the story expect that it does not',
  'never-reached': 'add that server to the manifests, and give the program its address',
  'missed-fault': 'correct that step of the finding, or delete the finding and search again',
  'silent-server': 'run that file and read the logs, or add a rule or an adapter, whose clients must be served again',
  'dropped-client': 'move it to the manifests of the story, where the search runs it',
  'dropped-expectations': 'add an expectation that holds after any faults, such as "ready: all" or "answers: all"',
};

/** The names of these warnings. */
export const incompleteWarnings: readonly string[] = Object.keys(warningFixes);

/** What resolves each of the assumptions that can change a pass. */
const assumptionFixes: Partial<Record<AssumptionName, string>> = {
  programs: 'change the program so that it runs here as written',
  traffic: 'set its "from", or find out what is not ready',
  'hollow-nodes': 'run these pods on full nodes',
  calls: 'describe the calls with "dependencies" in the image of the caller',
  commands: 'do without it, or for a script, describe it with "commands" or "files" in the image',
  'image-files': 'add a file with "include", or run the real image with "linux"',
  probes: 'set "ports" or "replies" in the image',
  disks: 'give the claim a local volume, where a power cut loses unsynced writes',
  kinds: 'replace it with a NetworkPolicy, or check by hand what it allows',
  'left-out': 'replace it with a NetworkPolicy, or check by hand what it allows',
  pages: 'set "replies" in the image',
  memory: 'set "memoryBytes" in the image',
  protocols: 'run the real server with "linux: docker" in the workload of its image, or set "rawReplies" there',
};

/** Returns the evidence that a run which has not failed did not test its claims, whether its story accepts it or not. */
export function findIncompleteCauses({ assumptions = [], warnings = [] }: RunEvidence): IncompleteCause[] {
  const ofWarnings = warnings.flatMap((warning) => {
    const fix = warningFixes[warning.name];
    return fix === undefined || warning.isMinor ? [] : { ...warning, fix };
  });
  const ofAssumptions = assumptions.flatMap(({ name, text, effect }) => {
    if (effect === undefined || isUsualAssumption(name)) return [];
    return { name, text, effect, fix: assumptionFixes[name] ?? 'see docs/reference/assumptions.md' };
  });
  return [...ofAssumptions, ...ofWarnings];
}

/** Returns the causes that a story does not accept with its `assume`; undefined if none is left. */
export function incompleteOf(
  all: readonly IncompleteCause[],
  assume: readonly string[] = [],
): IncompleteRun | undefined {
  const causes = all.filter(({ name }) => !assume.includes(name));
  if (causes.length === 0) return undefined;
  return { causes, assume: [...new Set([...assume, ...causes.map(({ name }) => name)])] };
}

/** Returns a key that is the same for one cause in all runs of a story. Texts have counts and the names of pods. */
export function keyOfCause({ name, claim = '' }: IncompleteCause): string {
  return `${name} ${claim}`;
}

/** Returns why any of several runs is incomplete, with each cause once. */
export function commonIncomplete(runs: readonly Pick<JudgedRun, 'incomplete'>[]): IncompleteRun | undefined {
  const all = runs.flatMap(({ incomplete }) => incomplete ?? []);
  if (all.length === 0) return undefined;
  const firstRuns = new Map<string, readonly IncompleteCause[]>();
  for (const { causes } of all)
    for (const [key, alike] of Map.groupBy(causes, keyOfCause)) if (!firstRuns.has(key)) firstRuns.set(key, alike);
  return { causes: [...firstRuns.values()].flat(), assume: [...new Set(all.flatMap(({ assume }) => assume))] };
}
