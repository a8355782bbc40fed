/** What the runs of a check have shown about a changed object. */

import type { FilePosition } from '../../cluster/manifests/problem.ts';
import type { ManifestName } from '../../story/application/application.ts';
import { type ComparedFinding, failingFindings } from '../report/base.ts';
import type { ReleaseInput } from '../update/release.ts';
import type { PlayedChange } from './changed-target.ts';
import { type ChangeJudgement, changeKeyOf, deletionKeyOf, notJudged, onlyNamed, simulated } from './judgement.ts';
import type { ObjectChange, RenderedObject } from './object-diff.ts';
import { mayBeSame, writtenNamespaceOf } from './object-index.ts';

function isNamed(one: RenderedObject, { kind, name, namespace }: Partial<ManifestName>): boolean {
  const { object } = one;
  const isOfNamespace = object.metadata.namespace === undefined || mayBeSame(writtenNamespaceOf(one), namespace);
  return object.kind === kind && object.metadata.name === name && isOfNamespace;
}

const readByName = new WeakMap<ReleaseInput, Map<string, Pick<RenderedObject, 'object'>[]>>();

/** Returns whether a check has read an object. One that an API server refuses was left out. */
function hasRead(side: ReleaseInput | undefined, one: RenderedObject): boolean {
  if (side === undefined) return false;
  const byName = readByName.getOrInsertComputed(side, () =>
    Map.groupBy([...side.manifests, ...(side.release?.unplayed ?? [])], ({ object }) => object.metadata.name),
  );
  // A Rollout has become a Deployment, and has taken in the one that has its template.
  const isWorkload = () =>
    side.application.workloads.some(
      ({ object, templateObject = {} }) => isNamed(one, object) || isNamed(one, templateObject),
    );
  const namesakes = byName.get(one.object.metadata.name) ?? [];
  return namesakes.some(({ object }) => isNamed(one, { kind: object.kind, ...object.metadata })) || isWorkload();
}

/** Returns the check whose application has, or had, a changed object. */
export function findPlayed(
  { action, subject }: ObjectChange,
  played: readonly PlayedChange[],
): PlayedChange | undefined {
  return played.find(({ base, head }) => hasRead(action === 'deleted' ? base : head, subject));
}

/** Returns whether the runs of a check stand for a change, or why they do not. */
export function judgeByRuns({ action, subject }: ObjectChange, { report }: PlayedChange): ChangeJudgement {
  const key = action === 'deleted' ? deletionKeyOf(subject) : changeKeyOf(subject);
  // Only a report on an application that has started says what it left out.
  if (report.leftOut === undefined) {
    const reason = 'the application does not start in the simulation';
    const isReported = report.verdict === 'not-judged' || failingFindings(report).length > 0;
    return isReported ? onlyNamed(reason) : notJudged(reason, key);
  }
  const workload = report.application.workloads.find(({ object }) => isNamed(subject, object));
  if (workload === undefined) return simulated;
  const leftOut = report.leftOut.find(({ name }) => name === workload.name);
  if (leftOut !== undefined) return notJudged(`it was left out, since ${leftOut.what}`, key);
  const isAside = workload.role === 'telemetry' || workload.role === 'load-generator';
  if (isAside && !report.results.some((one) => one.workload === workload.name))
    return onlyNamed(
      `it is taken to be ${workload.role === 'telemetry' ? 'telemetry' : 'a load generator'}, which no client waits for`,
    );
  return simulated;
}

/** Returns the keys of the new or worse findings that are about an object, or point into it. */
export function findingsAbout(
  subject: RenderedObject,
  findings: readonly ComparedFinding[],
  all: readonly RenderedObject[],
): string[] {
  const isInside = ({ file, line = 1 }: FilePosition) => {
    const start = subject.position.line ?? 1;
    const beginsBetween = ({ position }: RenderedObject) =>
      position.file === file && (position.line ?? 1) > start && (position.line ?? 1) <= line;
    return file === subject.position.file && line >= start && !all.some(beginsBetween);
  };
  const regressions = findings.filter(({ sinceBase }) => sinceBase === 'new' || sinceBase === 'worse');
  return regressions
    .filter(({ object, position }) => isNamed(subject, object) || isInside(position))
    .map(({ key }) => key);
}
