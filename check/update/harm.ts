/** What goes wrong in a deployment, and how that gets into a report. */

import type { Manifest } from '../../cluster/manifests/manifests.ts';
import { keyOfObject, objectNameOf } from '../../story/application/play/workloads.ts';
import type { ComparedReport } from '../report/base.ts';
import type { RankedFinding } from '../report/certainty.ts';
import type { CheckReport } from '../report/check-report.ts';
import { withUnjudged } from '../report/reading-gaps.ts';
import { BrokenRun } from '../scenarios/scenario-player.ts';
import type { CheckInput } from '../start/check-input.ts';

/** One thing that goes wrong. */
export interface Harm
  extends Pick<RankedFinding, 'headline' | 'explanation' | 'advice' | 'question' | 'story'>,
    Partial<Pick<RankedFinding, 'loss' | 'isLasting' | 'chain'>> {
  /** The object of the head that it is about. */
  readonly subject: Pick<Manifest, 'object' | 'position' | 'locate'>;
  readonly field?: string;
  /** Whether any deployment of the base does the same. */
  readonly isOld?: boolean;
  /** Whether the deployer applies nothing because of it. */
  readonly stopsAll?: boolean;
}

/** What an installation or an update adds to a report. */
export interface DeploymentReport
  extends Partial<Pick<CheckReport, 'updates' | 'warnings' | 'notTried' | 'assumptions' | 'unread'>> {
  readonly found?: readonly RankedFinding[];
  readonly accepted?: CheckInput['accepted'];
}

/** Returns one finding for each workload or object. The first harm leads, and the others are named. */
export function findingsOfHarms(
  scenario: 'install' | 'update',
  harms: readonly Harm[],
  { application, accepted = {} }: Pick<CheckInput, 'application' | 'accepted'>,
): RankedFinding[] {
  const nameOf = ({ subject }: Harm) =>
    application.workloads.find(({ object }) => keyOfObject(object) === keyOfObject(objectNameOf(subject)))?.name ??
    subject.object.metadata.name;
  const sorted = harms.toSorted((a, b) => Number(a.isOld ?? false) - Number(b.isOld ?? false));
  return [...Map.groupBy(sorted, nameOf)].map(([workload, same]) => {
    const findingOf = (some: readonly Harm[]) => mergeHarms(scenario, workload, some, accepted);
    if (scenario === 'update') return findingOf(same);
    // An installation is compared with that of the base, in which another object or field may have been the trouble.
    const mistakes = same.map((harm) => {
      const { story, ...finding } = findingOf([harm]);
      return { ...finding, identity: { kind: harm.subject.object.kind, facts: [harm.field ?? ''] } };
    });
    return { ...findingOf(same), mistakes };
  });
}

function mergeHarms(
  scenario: 'install' | 'update',
  workload: string,
  same: readonly Harm[],
  accepted: NonNullable<CheckInput['accepted']>,
): RankedFinding {
  const { subject, field, isOld, stopsAll, explanation, ...first } = same[0] as Harm;
  const key = `${scenario}/${workload}`;
  const { loss = { kind: 0, harsh: 0 } } = same.find((one) => one.loss) ?? {};
  const { story } = same.find((one) => one.story) ?? {};
  const urgency = first.isLasting ? 2e9 : 1e9;
  return {
    key,
    scenario,
    workload,
    loss,
    isLasting: false,
    chain: [],
    isAssumed: false,
    ...first,
    explanation: [explanation, ...same.slice(1).map(({ headline }) => `Also: ${headline}`)].join(' '),
    object: objectNameOf(subject),
    position: field ? subject.locate(field) : subject.position,
    // An update is about to happen, and an installation is rare.
    weight: scenario === 'install' || isOld ? 900 : urgency + loss.harsh,
    ...(story && { story }),
    ...(scenario === 'update' && { sinceBase: isOld ? 'unchanged' : 'new' }),
    ...(Object.hasOwn(accepted, key) && { accepted: accepted[key] as string }),
  };
}

/** Returns a report with what a deployment has shown. */
export function withDeployment(report: ComparedReport, deployment: DeploymentReport): ComparedReport {
  const { found = [], updates, warnings = [], notTried = [], assumptions = [], unread = [] } = deployment;
  const isRepeated = ({ scenario, workload }: RankedFinding) =>
    scenario === 'install' &&
    found.some((one) => one.workload === workload && one.sinceBase === 'new' && one.accepted === undefined);
  const findings = [...found.filter(({ question }) => !question), ...report.findings.filter((one) => !isRepeated(one))];
  const joined: ComparedReport = {
    ...report,
    verdict: report.verdict === 'nothing-found' && findings.length > 0 ? 'found' : report.verdict,
    findings,
    questions: [...found.filter(({ question }) => question), ...report.questions],
    notTried: [...notTried, ...report.notTried],
    assumptions: [...assumptions, ...report.assumptions],
    ...(updates && { updates }),
    ...(warnings.length > 0 && { warnings }),
  };
  return withUnjudged(joined, unread, deployment.accepted ?? {});
}

/** Returns the report of a deployment whose run broke off. @throws any other error */
export function notSimulated(name: string, error: unknown, { accepted = {} }: CheckInput): DeploymentReport {
  if (!(error instanceof BrokenRun)) throw error;
  return {
    accepted,
    unread: [{ name, what: error.message, fix: `try it on a test cluster, and accept unread/${name}`, wasRead: true }],
  };
}
