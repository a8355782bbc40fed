/** Joins the reports of several targets into the one that a command prints. */

import { listWords } from '../../protocol/text/lists.ts';
import type { Application } from '../../story/application/application.ts';
import { type BaseCommit, type ComparedReport, conclusionOf } from './base.ts';
import { largestFirst, leadingFindings } from './certainty.ts';
import type { ChangeResult, CheckFinding, Obstacle, ScenarioResult } from './check-report.ts';

/** Returns a report in which nothing was played. */
export function emptyReport(seed: number, base?: BaseCommit): ComparedReport {
  return {
    verdict: 'nothing-found',
    application: { entries: [], workloads: [], services: [], calls: [] },
    cluster: { nodes: 0, zones: 0 },
    seed,
    findings: [],
    questions: [],
    results: [],
    obstacles: [],
    notTried: [],
    assumptions: [],
    ...(base && { base: { ...base, verdict: 'nothing-found', gone: [] } }),
  };
}

/**
 * Returns the worst report, with all that the others have. A key names its target if several targets have such a
 * workload, and in a pull request.
 */
export function joinReports(byTarget: ReadonlyMap<string, ComparedReport>): ComparedReport | undefined {
  const rankOf = (report: ComparedReport) => ['failed', 'not-judged', 'passed'].indexOf(conclusionOf(report));
  const weightOf = (report: ComparedReport) => leadingFindings(report)[0]?.weight ?? 0;
  // The base of the first stands for all, and one that was not judged would make the others' old findings count.
  const lacksBase = ({ base }: ComparedReport) => Number(base?.verdict === 'not-judged');
  const ranked = [...byTarget].sort(
    ([, a], [, b]) => rankOf(a) - rankOf(b) || lacksBase(a) - lacksBase(b) || weightOf(b) - weightOf(a),
  );
  const [, worst] = ranked[0] ?? [];
  if (worst === undefined || ranked.length === 1) return worst;
  const all = <Item>(itemsOf: (report: ComparedReport) => readonly Item[] | undefined, named: Naming<Item>) =>
    ranked.flatMap(([target, report]) => (itemsOf(report) ?? []).map((item) => named(item, target)));
  const application = joinApplications(ranked.map(([, report]) => report.application));
  const namesakes = Map.groupBy(application.workloads, ({ name }) => name);
  const isAmbiguous = ({ workload }: ScenarioResult) =>
    worst.base !== undefined || namesakes.get(workload)?.length !== 1;
  const withKey = <Item extends ScenarioResult>(item: Item, target: string): Item => ({
    ...item,
    target,
    key: isAmbiguous(item) ? `${item.key} in ${target}` : item.key,
  });
  const withHeadline: Naming<CheckFinding> = (item, target) => ({
    ...withKey(item, target),
    headline: isAmbiguous(item) ? asSentence(item.headline, target) : item.headline,
  });
  const sentences = (field: 'warnings' | 'notTried' | 'assumptions' | 'routine') => {
    const said = ranked.flatMap(([target, report]) => [...new Set(report[field])].map((text) => ({ text, target })));
    return [...Map.groupBy(said, ({ text }) => text)].map(([text, some]) =>
      some.length === ranked.length
        ? text
        : asSentence(
            text,
            listWords(
              some.map(({ target }) => target),
              1,
            ),
          ),
    );
  };
  return {
    ...worst,
    application,
    // A target without workloads has no cluster.
    cluster: ranked.find(([, { cluster }]) => cluster.nodes > 0)?.[1].cluster ?? worst.cluster,
    findings: largestFirst(all(({ findings }) => findings, withHeadline)),
    questions: largestFirst(all(questionsOf, withHeadline)),
    results: all(({ results }) => results, withKey),
    ...(worst.base && {
      updates: all(
        ({ updates }) => updates,
        (one, target) => ({ ...one, target }),
      ),
      changes: all(({ changes }) => changes, changeIn),
    }),
    obstacles: all(({ obstacles }) => obstacles, withWhat),
    leftOut: all(({ leftOut }) => leftOut, withWhat),
    unread: all(({ unread }) => unread, withWhat),
    warnings: sentences('warnings'),
    notTried: sentences('notTried'),
    assumptions: sentences('assumptions'),
    routine: sentences('routine'),
    ...(worst.base && { base: { ...worst.base, gone: all(({ base }) => base?.gone, withHeadline) } }),
  };
}

/** The questions of a new target are no regressions. */
function questionsOf({ questions, base }: ComparedReport): ComparedReport['questions'] {
  return base?.verdict === 'missing' ? questions.map(({ sinceBase, ...one }) => one) : questions;
}

/** Returns all that some applications have. */
export function joinApplications(all: readonly Application[]): Application {
  return {
    entries: all.flatMap(({ entries }) => entries),
    workloads: all.flatMap(({ workloads }) => workloads),
    services: all.flatMap(({ services }) => services),
    calls: all.flatMap(({ calls }) => calls),
  };
}

type Naming<Item> = (item: Item, target: string) => Item;

const asSentence = (text: string, target: string) => `In ${target}: ${text}`;
const withWhat = <Item extends Obstacle>(item: Item, target: string): Item => ({
  ...item,
  what: asSentence(item.what, target),
  ...(item.key !== undefined && { key: keyIn(item.key, target) }),
});

/** Other targets may have an object of the same name, but a kind is accepted for all of them. */
function keyIn(key: string, target: string): string {
  const isOfObject = /^(delete|change)\/[^/]*\//.test(key);
  return isOfObject ? `${key} in ${target}` : key;
}

function changeIn(own: ChangeResult, target: string): ChangeResult {
  const notSimulated = own.notSimulated?.map((one) => ({ ...one, key: keyIn(one.key, target) }));
  const change = { ...own, ...(notSimulated && { notSimulated }) };
  if (change.outcome === 'finding')
    return { ...change, target, findings: change.findings.map((key) => `${key} in ${target}`) };
  if (change.outcome === 'not-judged' && change.key !== undefined)
    return { ...change, target, key: keyIn(change.key, target) };
  return { ...change, target };
}
