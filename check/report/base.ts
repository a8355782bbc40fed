/** Compares a check with that of an earlier commit, the base: what is new, what is clearly worse, and what is gone. */

import { fieldAt } from '../../cluster/manifests/field-values.ts';
import type { Manifest } from '../../cluster/manifests/object.ts';
import { listOf } from '../../protocol/kubernetes/tables/fields.ts';
import { type Application, type Guesses, guessNames, type ServiceCall } from '../../story/application/application.ts';
import type { ChangeResult, CheckFinding, CheckReport, ScenarioResult, UnsimulatedChange } from './check-report.ts';
import { explainWithOthers, findNewMistakes } from './new-mistakes.ts';
import { findObject } from './object-changes.ts';

/** A finding or a question, which may have been compared with a base. */
export interface ComparedFinding extends CheckFinding {
  readonly sinceBase?: 'new' | 'worse' | 'unchanged';
  /** What the same scenario cost at the base, if it was played there. */
  readonly baseLoss?: ScenarioResult['loss'];
}

/** The commit that a check is compared with. */
export interface BaseCommit {
  /** As the user named it. */
  readonly ref: string;
  readonly commit: string;
}

/** A report, which may have been compared with a base. */
export interface ComparedReport extends CheckReport {
  readonly findings: readonly ComparedFinding[];
  readonly questions: readonly ComparedFinding[];
  readonly base?: BaseCommit & {
    /** `missing`: the base has none of the manifests, so all is new. */
    readonly verdict: CheckReport['verdict'] | 'missing';
    /** Why the base could not be judged. */
    readonly obstacle?: string;
    /** The findings of the base that are no findings now. */
    readonly gone: readonly CheckFinding[];
  };
}

/** A finding is worse if its loss grows by this many seconds, and by `growthMin`, under both guesses. */
const growthMinSeconds = 5;
const growthMin = 1.5;

/** Compares a report with that of the base. The base may have no manifests, or a sentence on why they cannot be read. */
export function compareWithBase(
  head: CheckReport,
  base: CheckReport | { readonly obstacle: string } | undefined,
  commit: BaseCommit,
): ComparedReport {
  if (base !== undefined && ('obstacle' in base || base.verdict === 'not-judged')) {
    const obstacle = 'obstacle' in base ? base.obstacle : (base.obstacles[0]?.what ?? '');
    return { ...head, base: { ...commit, verdict: 'not-judged', obstacle, gone: [] } };
  }
  const broken = (head.leftOut ?? []).filter(
    ({ name, isScaledToZero }) => !isScaledToZero && base !== undefined && workedAt(base, name),
  );
  const sides = new ComparedSides(head, base);
  const isJudged = head.verdict !== 'not-judged' && broken.length === 0;
  const compared = [...head.findings, ...head.questions].flatMap((one) => sides.compare(one));
  return {
    ...head,
    ...(broken.length > 0 && { verdict: 'not-judged', obstacles: broken }),
    findings: compared.filter(({ question }) => question === undefined),
    questions: compared.filter(({ question }) => question !== undefined),
    base: { ...commit, verdict: base?.verdict ?? 'missing', gone: isJudged ? sides.findGone() : [] },
  };
}

/** Finds the same scenario on both sides. */
class ComparedSides {
  readonly #head: CheckReport;
  readonly #base: CheckReport | undefined;
  readonly #formerNames: ReadonlyMap<string, string>;

  constructor(head: CheckReport, base: CheckReport | undefined) {
    this.#head = head;
    this.#base = base;
    this.#formerNames = formerNamesOf(head.application, base?.application);
  }

  /** Compares a finding. A new mistake leads the old ones with its key, or stands beside them if it is only a question. */
  compare(now: CheckFinding): ComparedFinding[] {
    const byKey = this.#compareByKey(now);
    const added = this.#newMistakesIn(now);
    const [first] = added;
    if (first === undefined) return [byKey];
    const { identity, ...mistake } = first;
    const certain = (now.mistakes ?? []).filter(({ question }) => question === undefined);
    const isBeside = first.question !== undefined && now.question === undefined;
    const leading: ComparedFinding = {
      ...(first.headline === now.headline ? now : mistake),
      explanation: explainWithOthers(first, isBeside ? added : [...added, ...certain]),
      mistakes: added,
      sinceBase: 'new',
    };
    return isBeside ? [byKey, leading] : [leading];
  }

  /** Returns nothing where the base has no mistake with the key: then the key alone decides. */
  #newMistakesIn(now: CheckFinding) {
    const base = this.#base;
    const before = base && this.#find(now, [...base.findings, ...base.questions]);
    if (base === undefined || before?.mistakes === undefined) return [];
    return findNewMistakes(
      { mistakes: now.mistakes ?? [], application: this.#head.application },
      { mistakes: before.mistakes, application: base.application },
    );
  }

  #compareByKey(now: CheckFinding): ComparedFinding {
    const { findings, questions, results } = this.#base ?? {};
    const isQuestion = now.question !== undefined;
    const known = this.#find(now, findings) ?? (isQuestion ? this.#find(now, questions) : undefined);
    const before = known ?? this.#find(now, questions) ?? this.#find(now, results);
    if (before === undefined) return { ...now, sinceBase: wasHidden(now, this.#base) ? 'unchanged' : 'new' };
    const guesses = isQuestion ? (['harsh'] as const) : guessNames;
    // A loss that was just too small to be reported, and now is just large enough, is not new.
    const isNew = known === undefined && guesses.some((one) => hasGrown(before, now, [one], 0));
    const isWorse = hasGrown(before, now, guesses, growthMinSeconds);
    if (!isNew && !isWorse && this.#hasWorseSide(now)) return { ...now, sinceBase: 'worse' };
    return { ...now, sinceBase: isNew ? 'new' : isWorse ? 'worse' : 'unchanged', baseLoss: before.loss };
  }

  /** Returns the findings of the base that are none now. One may also have become a part of another. */
  findGone(): CheckFinding[] {
    const sameIn = (some: readonly ScenarioResult[], { key }: CheckFinding) =>
      some.find((one) => this.#keyAtBase(one) === key);
    return (this.#base?.findings ?? []).filter((before) => {
      const now = sameIn(this.#head.results, before);
      const isSmaller = now === undefined ? !wasHidden(before, this.#head) : hasGrown(now, before, guessNames, 0);
      return sameIn(this.#head.findings, before) === undefined && isSmaller;
    });
  }

  /** The finding on a single pod also stands for the death of its node, which may cost more than before. */
  #hasWorseSide({ scenario, workload }: CheckFinding): boolean {
    const { findings, questions, results } = this.#head;
    const isOfNode = (one: ScenarioResult) => one.workload === workload && one.scenario === 'node';
    const now = scenario === 'pod' && ![...findings, ...questions].some(isOfNode) ? results.find(isOfNode) : undefined;
    const before = now && this.#find(now, this.#base?.results);
    return now !== undefined && before !== undefined && hasGrown(before, now, guessNames, growthMinSeconds);
  }

  #find<One extends ScenarioResult>(now: ScenarioResult, atBase: readonly One[] = []): One | undefined {
    const key = this.#keyAtBase(now);
    return atBase.find((one) => one.key === key);
  }

  #keyAtBase({ scenario, workload }: ScenarioResult): string {
    return `${scenario}/${this.#formerNames.get(workload) ?? workload}`;
  }
}

/** Returns whether another check could not play the scenario of a finding, since something on its way did not work. */
function wasHidden(
  { loss, isLasting, scenario, workload, chain }: CheckFinding,
  other: CheckReport | undefined,
): boolean {
  const isPlayed = scenario !== 'start' && (isLasting || loss.harsh > 0);
  const isOnTheWay = (broken: CheckFinding) =>
    broken.workload === workload || chain.includes(broken.chain.at(-1) ?? '');
  return (
    isPlayed &&
    other?.application.workloads.some(({ name }) => name === workload) === true &&
    stoppedPartsOf(other).some(isOnTheWay)
  );
}

/** Returns the findings and questions on the parts that no request gets through. */
export function stoppedPartsOf({ findings, questions }: Pick<CheckReport, 'findings' | 'questions'>): CheckFinding[] {
  return [
    ...findings.filter(({ scenario, isLasting }) => scenario === 'start' && isLasting),
    ...questions.filter(({ asks }) => asks === 'scaled-to-zero'),
  ];
}

/** Returns whether a loss has become lasting, or has grown by half and by some seconds under all these guesses. */
function hasGrown(before: ScenarioResult, now: ScenarioResult, guesses: readonly Guesses[], seconds: number): boolean {
  const isLarger = (one: Guesses) =>
    now.loss[one] >= Math.max(before.loss[one] * growthMin, before.loss[one] + seconds);
  return (now.isLasting && !before.isLasting) || guesses.every(isLarger);
}

/** Returns whether a check had a workload or Service, and did not have to leave it out. */
function workedAt({ application: { workloads, services }, leftOut = [] }: CheckReport, name: string): boolean {
  return [...workloads, ...services].some((one) => one.name === name) && !leftOut.some((one) => one.name === name);
}

/** Returns the names that renamed workloads had: those that are gone, and had the same Service, container or image. */
export function formerNamesOf(head: Application, base: Application | undefined): Map<string, string> {
  const names = new Map<string, string>();
  if (base === undefined) return names;
  const onlyIn = (one: Application, other: Application) =>
    one.workloads.filter(({ name }) => !other.workloads.some((same) => same.name === name));
  const servicesOf = ({ services }: Application, workload: string) =>
    services.filter(({ workloads }) => workloads.includes(workload)).map(({ name }) => name);
  const removed = new Set(onlyIn(base, head));
  for (const { name, container, image } of onlyIn(head, base)) {
    const services = servicesOf(head, name);
    const former =
      [...removed].find((one) => servicesOf(base, one.name).some((service) => services.includes(service))) ??
      [...removed].find((one) => one.container === container) ??
      [...removed].find((one) => image !== undefined && one.image === image);
    if (former === undefined) continue;
    removed.delete(former);
    names.set(name, former.name);
  }
  return names;
}

/**
 * Returns an application with the calls that only the other side of a comparison has, so that a difference is not due
 * to a call that was found on one side only. A call needs its caller and its port, and must not close a ring.
 */
export function withCallsOf(own: Application, manifests: readonly Manifest[], other: Application): Application {
  let calls = own.calls;
  const workloadsOf = (name: string) => own.services.find((one) => one.name === name)?.workloads ?? [];
  const hasPort = ({ to, port }: ServiceCall) => {
    const name = own.services.find((one) => one.name === to)?.object;
    const service = name && findObject(manifests, name, ({ object }) => object)?.object;
    return listOf(fieldAt(service, ['spec', 'ports'])).some((one) => fieldAt(one, ['port']) === port);
  };
  const closesRing = (call: ServiceCall) => {
    const reached = new Set(workloadsOf(call.to));
    for (const workload of reached) {
      for (const next of calls.filter(({ from }) => from === workload))
        for (const one of workloadsOf(next.to)) reached.add(one);
    }
    return reached.has(call.from);
  };
  for (const call of other.calls) {
    const isKnown = calls.some(({ from, to, isAssumed }) => from === call.from && to === call.to && !isAssumed);
    const hasCaller = own.workloads.some(({ name }) => name === call.from);
    if (call.isAssumed || isKnown || !hasCaller || !hasPort(call) || closesRing(call)) continue;
    calls = [...calls.filter(({ to, isAssumed }) => to !== call.to || !isAssumed), call];
  }
  return { ...own, calls };
}

/** Returns what fails a check: findings, or with a base the findings and questions that are new or worse. Accepted ones never do. */
export function failingFindings({ findings, questions, base }: ComparedReport): ComparedFinding[] {
  const isRegression = ({ sinceBase }: ComparedFinding) => sinceBase === 'new' || sinceBase === 'worse';
  const failing =
    base === undefined
      ? findings
      : [...findings, ...(base.verdict === 'missing' ? [] : questions)].filter(isRegression);
  return failing.filter(({ accepted }) => accepted === undefined);
}

/** Returns how a check ends. An application that worked at the base, and no longer does, fails. */
export function conclusionOf(report: ComparedReport): 'passed' | 'failed' | 'not-judged' {
  const { verdict, findings, base } = report;
  if (failingFindings(report).some(({ scenario }) => scenario === 'update')) return 'failed';
  if (isPartial(report)) return failingFindings(report).length > 0 ? 'failed' : 'not-judged';
  if (verdict === 'not-judged')
    return base?.verdict === 'found' || base?.verdict === 'nothing-found' ? 'failed' : verdict;
  if (base?.verdict === 'not-judged' && findings.some(({ accepted }) => accepted === undefined)) return base.verdict;
  if (failingFindings(report).length > 0) return 'failed';
  return needsReview(report) ? 'not-judged' : 'passed';
}

/** Returns what was not simulated of a change, without what the team accepts. */
export function unreviewedIn({ notSimulated = [] }: ChangeResult): UnsimulatedChange[] {
  return notSimulated.filter(({ accepted }) => accepted === undefined);
}

/** Returns whether a strict check has such changes or, of a running cluster, questions that are not accepted. */
export function needsReview({ isStrict, changes = [], rehearsal, questions }: CheckReport): boolean {
  const hasOpenQuestion = rehearsal !== undefined && questions.some(({ accepted }) => accepted === undefined);
  return isStrict === true && (hasOpenQuestion || changes.some((one) => unreviewedIn(one).length > 0));
}

/** Returns whether all that could be read was played, but not all could be read. */
export function isPartial({ unread = [], obstacles }: CheckReport): boolean {
  const open = new Set(unread.flatMap(({ accepted, what }) => (accepted === undefined ? what : [])));
  return open.size > 0 && obstacles.every(({ what }) => open.has(what));
}
