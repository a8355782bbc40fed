/** Adds to a report what the files left open: unread workloads, warnings, and values that only a pipeline knows. */

import type { UnreadPart } from '../../cluster/manifests/render/render-options.ts';
import { isJsonObject } from '../../protocol/json-object.ts';
import { joinNames } from '../../protocol/text/lists.ts';
import type { OpenValue, PipelineGaps } from '../sources/pipeline-gaps.ts';
import type { ApplicationRead } from '../sources/read-application.ts';
import type { ComparedFinding, ComparedReport } from './base.ts';
import type { RankedFinding } from './certainty.ts';
import type { UnjudgedPart } from './check-report.ts';

/**
 * Returns a report that claims no more than the files say. Its fixes have the placeholders of the files.
 * If the command `coversAll` targets, a pointer among the objects is no gap.
 */
export function withGaps(
  report: ComparedReport,
  { gaps, accepted }: Pick<ApplicationRead, 'gaps' | 'accepted'>,
  coversAll = false,
): ComparedReport {
  const { unread } = gaps;
  const asked = (finding: ComparedFinding): ComparedFinding => {
    const open = gaps.openValues.find((one) => decides(one, finding));
    const { restsOn, isChoice }: RankedFinding = finding;
    const isUnsure = unread.length > 0 && restsOn?.absence;
    const placeholder = gaps.placeholderIn(restsOn?.names?.join() ?? '');
    const question =
      finding.question ??
      (open && `What does your pipeline set for ${open.placeholder}? ${describePlayed(open)}`) ??
      (placeholder && `What does your pipeline set for ${placeholder}?`) ??
      (isUnsure ? `Does ${unread[0]?.name}, which could not be read, have what is missing?` : undefined);
    const { fix } = finding;
    const restored = fix && {
      ...fix,
      changes: fix.changes.map((one) => ({ ...withPlaceholders(one, gaps), position: one.position })),
    };
    const caveat = isChoice && open && { isChoice: false };
    return { ...finding, ...caveat, ...(question && { question }), ...(restored && { fix: restored }) };
  };
  const all = report.findings.map(asked);
  const findings = all.filter(({ question }) => question === undefined);
  const questions = [...all.filter((one) => !findings.includes(one)), ...report.questions.map(asked)];
  const verdict = report.verdict === 'not-judged' ? report.verdict : findings.length > 0 ? 'found' : 'nothing-found';
  const warnings = gaps.warnings.length > 0 && {
    warnings: [...new Set([...(report.warnings ?? []), ...gaps.warnings])],
  };
  const parts = [...unread.filter(({ isTarget }) => !isTarget || !coversAll), ...skippedDrains(report)];
  return withUnjudged({ ...report, verdict, findings, questions, ...warnings }, parts, accepted);
}

/** Returns a report that does not pass without some parts, unless the team accepts that. */
export function withUnjudged(
  report: ComparedReport,
  parts: readonly UnreadPart[],
  accepted: ApplicationRead['accepted'],
): ComparedReport {
  const added = parts.map(({ isTarget, ...part }) => {
    const reason = accepted[`unread/${part.name}`];
    return { ...part, ...(reason !== undefined && { accepted: reason }) };
  });
  return withOpenParts(report, added);
}

/** The same, for parts that have the team's reasons already. */
export function withOpenParts(report: ComparedReport, added: readonly UnjudgedPart[]): ComparedReport {
  if (added.length === 0) return report;
  const open = added.filter((part) => part.accepted === undefined);
  const isPartial = open.length > 0 && report.findings.every((one) => one.accepted !== undefined);
  return {
    ...report,
    ...(isPartial && { verdict: 'not-judged', obstacles: [...open, ...report.obstacles] }),
    unread: [...(report.unread ?? []), ...added],
  };
}

/** A single bare pod keeps a check from draining any node. */
function skippedDrains({ application, results, verdict }: ComparedReport): UnreadPart[] {
  const bare = application.workloads.filter(({ object }) => object.kind === 'Pod').map(({ name }) => name);
  if (bare.length === 0 || verdict === 'not-judged' || results.some(({ scenario }) => scenario === 'drain')) return [];
  const what = `no drain was simulated, since no known controller would replace the pod ${joinNames(bare)}`;
  return [{ name: 'drains', what, fix: 'give it a Deployment, or leave it out of the check', wasRead: true }];
}

/** Returns whether a finding could be gone with another value. */
function decides({ workload, field }: OpenValue, { object, scenario, fix, restsOn }: RankedFinding): boolean {
  if (scenario === 'install' || scenario === 'update') return false;
  if (workload !== undefined && workload.name !== object.name) return false;
  if (scenario === 'scaling') return /[rR]eplica/.test(field);
  const isPort = /[pP]ort(\.number)?$/.test(field);
  if (restsOn !== undefined) return isPort && restsOn.ports === true;
  if (isPort) return scenario === 'start';
  if (workload === undefined) return scenario === 'drain';
  if (!/[rR]eplica/.test(field)) return scenario !== 'data';
  const addsPods = fix?.changes.some((one) => one.type === 'set' && /[rR]eplica/.test(one.path.join())) ?? false;
  return addsPods || !['rollout', 'start', 'data', 'budget'].includes(scenario);
}

function describePlayed({ field, played }: OpenValue): string {
  return played === undefined
    ? `This was simulated without ${field}.`
    : `This was simulated with ${played} for ${field}.`;
}

function withPlaceholders<Value>(value: Value, gaps: PipelineGaps): Value {
  if (typeof value === 'string') return gaps.restore(value) as Value;
  if (Array.isArray(value)) return value.map((item) => withPlaceholders(item, gaps)) as Value;
  if (!isJsonObject(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, withPlaceholders(inner, gaps)])) as Value;
}
