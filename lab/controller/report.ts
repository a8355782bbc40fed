/** Tells the results of a controller's test: as lines for people, and as a JUnit report for CI systems. */

import { appendTo } from '../../protocol/multimap.ts';
import { plural } from '../../protocol/text/counts.ts';
import { formatJunit, type JunitCase } from '../../story/report/junit-xml.ts';
import { type CommandForPlan, describeErrors } from './describe-error.ts';
import { errorSignature, missingWrite } from './judge.ts';
import type { Reference } from './learn.ts';
import { bugPatterns, patterns } from './patterns.ts';
import { describePlan, planName, type TestPlan, type TestPlans } from './plan.ts';
import type { PlanResult } from './play.ts';
import type { RecordedRun } from './recorded-run.ts';
import { describeDifference, formatNumbered, numberWrites, type WriteDifference } from './write-difference.ts';

/** Fields that are named of those that differ by themselves. */
const shownMasks = 8;

/** Describes fields that differ by themselves, one a line. */
export function describeMasks(masks: readonly string[]): string[] {
  const more = masks.length - shownMasks;
  return [...masks.slice(0, shownMasks), ...(more > 0 ? [`and ${more} more`] : [])].map((line) => `         ${line}`);
}

/** Describes why the status of what users write is not compared: see `unfinishedFields`. */
export function describeUnfinished(runs: readonly RecordedRun[]): string[] {
  const error = runs.find(({ connectionError }) => connectionError !== undefined)?.connectionError;
  if (error === undefined) return [];
  return [
    "         it cannot reach a server even without faults, so the status of the workload's objects is not compared:",
    `         ${error}`,
  ];
}

/** Describes what an undisturbed run that has failed tells of the cause, one thing a line. */
export function describeCauses({
  lastLines,
  isBroken,
  causes = [],
  firstError,
  lostStatuses = [],
  omissions = [],
}: RecordedRun): string[] {
  return [
    ...lastLines,
    ...lostStatuses,
    ...omissions,
    ...(firstError === undefined || lastLines.includes(firstError) ? [] : [`it logs: ${firstError}`]),
    // A controller that does not run has done nothing.
    ...(isBroken ? [] : causes),
  ];
}

/** Describes what undisturbed runs say against the controller or the test: writes in vain, omissions, empty claims, writes without plans. */
export function describeWarnings(runs: readonly RecordedRun[]): string[] {
  const leftOut = [...new Set(runs.flatMap((run) => run.leftOut ?? []))];
  const more = leftOut.length - shownMasks;
  const names = [...leftOut.slice(0, shownMasks), ...(more > 0 ? [`${more} more`] : [])].join(', ');
  return [
    ...new Set(runs.flatMap(({ lostStatuses = [], omissions = [] }) => [...lostStatuses, ...omissions])),
    ...new Set(runs.flatMap(({ uncheckedClaims = [] }) => uncheckedClaims)),
    ...(leftOut.length === 0 ? [] : [`excluded from faults and comparison: ${names}`]),
  ];
}

/** Describes what the undisturbed runs had: `23 writes from 2 runs; 5 fields vary between runs`. */
export function describeReference({ writes, masked }: Reference): string {
  return `${plural(writes.length, 'write', 'writes')} from 2 runs; ${plural(masked.size, 'field varies', 'fields vary')} between runs`;
}

/** Describes the plans by their patterns: `23 crashes, 1 hidden transition`. */
export function describePlans({ plans, omitted, irregularWrites }: TestPlans): string {
  const parts = bugPatterns.flatMap((pattern) => {
    const [one, many] = patterns[pattern].names;
    const number = plans.filter((plan) => plan.pattern === pattern).length;
    return number === 0 ? [] : [plural(number, one, many)];
  });
  const has = (isOne: (plan: TestPlan) => boolean) => plans.some(isOne);
  const left = Object.values(omitted).reduce((sum, number) => sum + number, 0);
  const irregular = has((plan) => 'write' in plan) && irregularWrites.length > 0;
  return [
    parts.length === 0 ? 'none' : parts.join(', '),
    ...(left > 0 ? [`${left} skipped because they cannot change the result`] : []),
    ...(irregular ? [`none for ${irregularWrites.join(', ')}, which not every run has`] : []),
  ].join('; ');
}

/** Returns the lines about a plan that found something. */
export function describeResult(
  reference: Reference,
  { plan, errors, sameAs, run }: PlanResult,
  again: CommandForPlan,
): string[] {
  if (sameAs !== undefined) return [describePlan(plan), `    same errors as ${sameAs}`];
  const missing = 'write' in plan ? missingWrite(reference, run, plan) : undefined;
  const difference = firstDifference(reference, plan, run);
  const differing = difference === undefined ? [] : describeDifference(difference);
  return [
    describePlan(plan),
    ...describeErrors(errors),
    ...('write' in plan ? [`    between:  ${formatNumbered(plan)}   ← ${patterns[plan.pattern].mark}`] : []),
    ...(missing === undefined ? [] : [`              ${missing}   never happened`]),
    // What never came is named already.
    ...differing.slice(missing !== undefined && difference?.write === missing ? 1 : 0),
    ...labelled('exited:', run.lastLines),
    ...labelled('log:', run.log ?? []),
    `    repeat:   ${again(planName(plan))}`,
  ];
}

function labelled(label: string, lines: readonly string[]): string[] {
  return lines.map((line, i) => `    ${(i === 0 ? label : '').padEnd(10)}${line}`);
}

/** Returns the first write that a fault has changed. Where something happened to a write, that is one that never came after it. */
export function firstDifference(reference: Reference, plan: TestPlan, run: RecordedRun): WriteDifference | undefined {
  const missing = 'write' in plan && plan.pattern !== 'lag' ? missingWrite(reference, run, plan) : undefined;
  const [noted = []] = reference.noted;
  const place = numberWrites(noted.map(({ write }) => write)).findIndex((write) => formatNumbered(write) === missing);
  const found = noted[place];
  if (missing === undefined || found === undefined) return run.difference;
  return { write: missing, object: found.object, fields: [], isMissing: true, cause: found.cause };
}

/** Describes the failed plans whose runs differ in the same way as an earlier one, below the name of that one. */
export function describeAlike(results: readonly Pick<PlanResult, 'plan' | 'verdict' | 'errors'>[]): string[] {
  const groups = new Map<string, string[]>();
  for (const { verdict, errors, plan } of results)
    if (verdict === 'failed') appendTo(groups, errorSignature(errors), planName(plan));
  return [...groups.values()].flatMap(([first, ...others]) =>
    others.length === 0
      ? []
      : [
          `${plural(others.length, 'more plan fails', 'more plans fail')} in the same way as ${first}`,
          ...others.map((name) => `    ${name}`),
        ],
  );
}

/** Plans that are named of those that were not played for one reason. */
const shownUnplayed = 3;

/** Describes the plans that were not played, by their reasons. */
export function describeUnplayed(results: readonly PlanResult[]): string[] {
  const byReason = new Map<string, string[]>();
  for (const { verdict, reason = '', plan } of results)
    if (verdict === 'not played') appendTo(byReason, reason, planName(plan));
  return [...byReason].flatMap(([reason, names]) => {
    const more = names.length - shownUnplayed;
    return [
      `not run: ${reason}`,
      ...names.slice(0, shownUnplayed).map((name) => `    ${name}`),
      ...(more > 0 ? [`    and ${more} more`] : []),
    ];
  });
}

/** Formats the results as a JUnit report. */
export function controllerJunit(
  name: string,
  reference: Reference,
  results: readonly PlanResult[],
  again: CommandForPlan,
  planned: readonly TestPlan[] = [],
): string {
  const cases = results.map((result): JunitCase => {
    const { plan, verdict, reason, errors } = result;
    const passed = { classname: name, name: describePlan(plan) };
    if (verdict === 'passed') return passed;
    if (verdict !== 'failed' && !isIntermittent(result))
      return {
        ...passed,
        problem: { type: 'skipped', message: reason === undefined ? verdict : `${verdict}: ${reason}` },
      };
    const text = describeResult(reference, result, again).join('\n');
    return { ...passed, problem: { type: 'failure', message: errors[0]?.key ?? '', text } };
  });
  const played = new Set(results.map(({ plan }) => planName(plan)));
  const problem = { type: 'skipped', message: 'not run, since the test was stopped' } as const;
  for (const plan of planned)
    if (!played.has(planName(plan))) cases.push({ classname: name, name: describePlan(plan), problem });
  return formatJunit(name, cases, [], { hasTimes: false });
}

/** Returns the plans of some patterns; all without any. */
export function selectPatterns(all: TestPlans, patterns: readonly string[]): TestPlans {
  if (patterns.length === 0) return all;
  const omitted = Object.entries(all.omitted).filter(([pattern]) => patterns.includes(pattern));
  const plans = all.plans.filter(({ pattern }) => patterns.includes(pattern));
  return { ...all, plans, omitted: Object.fromEntries(omitted) };
}

/** Returns whether a fault has led to a wrong state, but not each time. That is how a race shows. */
export function isIntermittent({ verdict, isNatural }: Pick<PlanResult, 'verdict' | 'isNatural'>): boolean {
  return verdict === 'unsure' && isNatural !== true;
}

/** Returns the word for a whole test. It has not passed if no plan has, or if one has an intermittent error. */
export function wordForTest(
  results: readonly Pick<PlanResult, 'verdict' | 'isNatural'>[],
  planned: number,
): 'FAILED' | 'PASSED' | 'ENDED' {
  const has = (verdict: PlanResult['verdict']) => results.some((one) => one.verdict === verdict);
  if (has('failed')) return 'FAILED';
  return results.length === planned && has('passed') && !results.some(isIntermittent) ? 'PASSED' : 'ENDED';
}
