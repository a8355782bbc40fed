/** The plans of a controller's test: one fault each, at a point that the undisturbed runs had. */

import { isResource } from '../../faults/client-write.ts';
import { closestWord } from '../../protocol/spelling.ts';
import { compareObjects, describeValue } from './differences.ts';
import type { Reference } from './learn.ts';
import { type BugPattern, bugPatterns, patterns } from './patterns.ts';
import type { ObjectVersion } from './recorded-run.ts';
import { isBeingDeleted } from './stable-objects.ts';
import { type Workload, writtenObjects } from './workload.ts';
import { formatNumbered, type NumberedWrite, numberWrites } from './write-difference.ts';

/** The patterns in which something happens to a write. */
type WritePattern = 'crash' | 'timeout' | 'conflict' | 'error' | 'lease';

/** A fault at one write of the controller. */
export type WritePlan = { readonly pattern: WritePattern } & NumberedWrite;

/** At the end the controller restarts, and first sees objects as they were after an earlier change. */
export type StalePlan = Pick<ObjectVersion, 'resource' | 'key' | 'nth'> & {
  readonly pattern: 'stale';
  /** The kinds that are stale. */
  readonly kinds: readonly string[];
  /** How the object was then: `spec.size 1, now 3`. */
  readonly past: string;
};

/** The controller's cache of a kind stays behind for a while: from one of its own writes on, or from what a step writes. */
export type LagPlan = { readonly pattern: 'lag' } & (NumberedWrite | LateStep);

interface LateStep {
  readonly resource: string;
  /** The first object of this kind that the step writes. */
  readonly name: string;
  readonly step: number;
}

/** The controller never sees what a step has made of an object, only what a later step makes of it. */
export interface HiddenPlan {
  readonly pattern: 'hidden';
  readonly resource: string;
  readonly name: string;
  readonly from: number;
  readonly to: number;
}

/** One fault. `replicas`: two replicas run all the time. */
export type TestPlan = WritePlan | StalePlan | LagPlan | HiddenPlan | { readonly pattern: 'replicas' };

/** The plans, and how many more of some patterns were left out as they cannot differ from an undisturbed run. */
export interface TestPlans {
  readonly plans: readonly TestPlan[];
  readonly omitted: Readonly<Partial<Record<BugPattern, number>>>;
  /** The writes without a plan, as not every undisturbed run had them. */
  readonly irregularWrites: readonly string[];
}

/** Makes all plans, in the order of their patterns. */
export function makePlans(reference: Reference, workload: Workload): TestPlans {
  const { writes, run } = reference;
  const stale = staleRestarts(reference, workload);
  const atWrites = (pattern: WritePattern, all = writes) => all.map((write): TestPlan => ({ pattern, ...write }));
  const { electsLeader, cachedKinds } = run;
  // What it does not read from a cache is never behind.
  const cachedWrites = writes.filter(({ write }) => cachedKinds.some((kind) => isResource(pluralOf(write), kind)));
  const plans = [
    ...atWrites('crash'),
    ...stale.plans,
    ...[...cachedWrites, ...lateSteps(reference, workload)].map((late): LagPlan => ({ pattern: 'lag', ...late })),
    ...hiddenTransitions(reference, workload),
    ...atWrites('timeout'),
    // Other verbs meet a conflict only if they name a version.
    ...atWrites(
      'conflict',
      writes.filter(({ write }) => write.startsWith('update ')),
    ),
    ...atWrites('error'),
    // Replicas with a leader never work at the same time, and without one nobody loses a lease.
    ...(electsLeader
      ? atWrites(
          'lease',
          writes.filter(({ nth }) => nth === 1),
        )
      : [{ pattern: 'replicas' } as const]),
  ];
  const regular = new Set(writes.map(formatNumbered));
  const all = numberWrites(run.writes).map(formatNumbered);
  return {
    plans,
    omitted: { stale: stale.omitted, lag: writes.length - cachedWrites.length },
    irregularWrites: all.filter((write) => !regular.has(write)),
  };
}

/** Returns the plural name of the kind in a write such as `update shop/pods/web status`. */
function pluralOf(write: string): string {
  return write.split(' ')[1]?.split('/').at(-2) ?? '';
}

/**
 * What a step writes can come late to a controller that hears of something else meanwhile: of another kind in the same
 * step, or of objects that are deleted with their owner. Otherwise it only begins later.
 */
function lateSteps({ run: { versions, cachedKinds } }: Reference, workload: Workload): LateStep[] {
  const writes = writtenObjects(workload).filter(({ resource }) => cachedKinds.includes(resource));
  const deletesOthers = (resource: string, name: string) => {
    const place = versions.findIndex(({ key, wanted }) => key === `${resource} ${name}` && wanted === '');
    const later = place < 0 ? [] : versions.slice(place);
    return later.some((other) => other.wanted === '' && other.resource !== resource);
  };
  return writes.flatMap(({ step, verb, resource, name }, i) => {
    const isKnown = writes.slice(0, i).some((one) => one.step === step && one.resource === resource);
    const hearsMore = writes.some((one) => one.step === step && one.resource !== resource);
    if (isKnown || !(hearsMore || (verb === 'delete' && deletesOthers(resource, name)))) return [];
    return [{ resource, name, step }];
  });
}

/** A restart can be stale for each earlier version of an object, unless that wanted the same as another one. */
function staleRestarts(
  { run: { versions, cachedKinds } }: Reference,
  workload: Workload,
): { readonly plans: readonly StalePlan[]; readonly omitted: number } {
  const lastOf = new Map(versions.map((version) => [version.key, version]));
  const userKinds = new Set(writtenObjects(workload).map(({ resource }) => resource));
  const known = new Set([...lastOf.values()].map(({ key, wanted }) => `${key} ${wanted}`));
  let omitted = 0;
  const plans = versions.flatMap((version, i): StalePlan[] => {
    const { resource, key, nth, wanted } = version;
    const last = lastOf.get(key);
    if (last === version) return [];
    if (!cachedKinds.includes(resource) || wanted === '' || known.has(`${key} ${wanted}`)) {
      omitted++;
      return [];
    }
    known.add(`${key} ${wanted}`);
    const plan = { pattern: 'stale', resource, key, nth, past: describePast(wanted, last?.wanted ?? '') } as const;
    const changedSince = new Set(versions.slice(i + 1).map((later) => later.resource));
    const others = cachedKinds.filter((kind) => kind !== resource && changedSince.has(kind));
    // Users change their own kinds: what others were then is what the controller had made until then.
    const isAllToo = others.length > 0 && userKinds.has(resource);
    return [{ ...plan, kinds: [resource] }, ...(isAllToo ? [{ ...plan, kinds: [resource, ...others] }] : [])];
  });
  return { plans, omitted };
}

/** Describes how an earlier version differs from the present one. Both are JSON. */
function describePast(before: string, now: string): string {
  if (isBeingDeleted(before)) return 'being deleted';
  if (now === '') return 'now deleted';
  const [difference] = compareObjects({ it: JSON.parse(before) }, { it: JSON.parse(now) });
  const [field] = difference?.fields ?? [];
  return field === undefined
    ? ''
    : `${field.path} ${describeValue(field.expected)}, now ${describeValue(field.actual)}`;
}

/** A transition can be hidden where two steps write the same object, of a kind that the controller reads. */
function hiddenTransitions({ run: { versions } }: Reference, workload: Workload): TestPlan[] {
  const readKinds = new Set(versions.map(({ resource }) => resource));
  const writes = writtenObjects(workload);
  return writes.flatMap(({ step, verb, resource, name }) => {
    const next = writes.find((later) => later.step > step && later.resource === resource && later.name === name);
    if (next === undefined || !readKinds.has(resource)) return [];
    // The controller itself has to end such a deletion, so it cannot miss it.
    const isFinalized = versions.some(({ key, wanted }) => key === `${resource} ${name}` && isBeingDeleted(wanted));
    if (verb === 'delete' && isFinalized) return [];
    return [{ pattern: 'hidden', resource, name, from: step, to: next.step }];
  });
}

/** Describes a plan: `crash after delete statefulsets/web`. */
export function describePlan(plan: TestPlan): string {
  switch (plan.pattern) {
    case 'crash':
      return `crash after ${formatNumbered(plan)}`;
    case 'timeout':
    case 'conflict':
    case 'error':
      return `${patterns[plan.pattern].mark}: ${formatNumbered(plan)}`;
    case 'lease':
      return `paused after ${formatNumbered(plan)}, while another replica takes over`;
    case 'replicas':
      return 'two replicas at once';
    case 'stale': {
      const others = plan.kinds.length - 1;
      const more = others === 0 ? '' : `, and ${others} more ${others === 1 ? 'kind' : 'kinds'} as they were then`;
      return `stale restart: ${plan.key} at version ${plan.nth} (${plan.past})${more}`;
    }
    case 'lag':
      return 'write' in plan
        ? `lagging cache from ${formatNumbered(plan)} on`
        : `lagging cache of ${plan.resource} from step ${plan.step + 1} on`;
    case 'hidden':
      return `hidden transition: ${plan.resource} ${plan.name} after step ${plan.from + 1}, until step ${plan.to + 1}`;
  }
}

/** A plan as a list shows it. `--plan` takes its name and its number. */
export interface ListedPlan {
  readonly plan: string;
  /** Its number among those of its pattern, sorted by name: `crash:3`. */
  readonly number: string;
  readonly pattern: BugPattern;
  readonly description: string;
}

const numeric = new Intl.Collator('en', { numeric: true });

/** Sorts plans by pattern and name. The order in which they are made is that of the writes, which may race. */
export function sortPlans<Plan extends TestPlan>(plans: readonly Plan[]): Plan[] {
  const named = plans.map((plan) => ({ plan, name: planName(plan), place: bugPatterns.indexOf(plan.pattern) }));
  named.sort(
    (a, b) => a.place - b.place || numeric.compare(a.name, b.name) || Number(a.name > b.name) - Number(a.name < b.name),
  );
  return named.map(({ plan }) => plan);
}

/** Lists some of all plans, sorted. */
export function listPlans(plans: readonly TestPlan[], all: readonly TestPlan[]): ListedPlan[] {
  const sorted = sortPlans(all);
  return sortPlans(plans).map((plan) => {
    const { pattern } = plan;
    const number = sorted.filter((one) => one.pattern === pattern).indexOf(plan) + 1;
    return { plan: planName(plan), number: `${pattern}:${number}`, pattern, description: describePlan(plan) };
  });
}

/** Returns what the name of a plan does not say. */
export function detailOf(plan: TestPlan): string {
  if (plan.pattern === 'stale') return plan.past;
  return plan.pattern === 'hidden' ? `after step ${plan.from + 1}, until step ${plan.to + 1}` : '';
}

/** Returns the name that `--plan` takes. It stays the same where a controller writes in another order. */
export function planName(plan: TestPlan): string {
  switch (plan.pattern) {
    case 'replicas':
      return 'replicas:2';
    case 'stale':
      return `stale:${plan.key} #${plan.nth}${plan.kinds.length > 1 ? ' and all' : ''}`;
    case 'lag':
      return `lag:${'write' in plan ? formatNumbered(plan) : `${plan.resource} ${plan.name} #${plan.step + 1}`}`;
    case 'hidden':
      return `hidden:${plan.resource} ${plan.name} #${plan.from + 1}`;
    default:
      return `${plan.pattern}:${formatNumbered(plan)}`;
  }
}

/** Finds a plan by its name, or by its number among those of its pattern: `crash:18`. */
export function findPlan(plans: readonly TestPlan[], name: string): TestPlan | undefined {
  const plan = plans.find((one) => planName(one) === name);
  const [, pattern, number] = /^([a-z]+):(\d+)$/.exec(name) ?? [];
  return plan ?? sortPlans(plans.filter((one) => one.pattern === pattern))[Number(number) - 1];
}

/** Returns the plan that an unknown name may mean. */
export function suggestPlan(plans: readonly TestPlan[], name: string): string | undefined {
  return closestWord(name, plans.map(planName));
}
