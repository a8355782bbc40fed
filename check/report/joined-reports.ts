/** Joins the reports of several targets into the one that a command prints. */

import { type BaseCommit, type ComparedReport, conclusionOf } from './base.ts';
import type { ScenarioResult } from './check-report.ts';

/** Returns a report in which nothing was played. */
export function emptyReport(seed: number, base?: BaseCommit): ComparedReport {
  return {
    verdict: 'nothing-found',
    application: { entries: [], workloads: [], services: [], calls: [] },
    cluster: { nodes: 0, zones: 0 },
    seed,
    ...{ findings: [], questions: [], results: [], obstacles: [], notTried: [], assumptions: [] },
    ...(base && { base: { ...base, verdict: 'nothing-found', gone: [] } }),
  };
}

/** Returns the worst report, with all that the others have. Keys and sentences then name their targets. */
export function joinReports(byTarget: ReadonlyMap<string, ComparedReport>): ComparedReport | undefined {
  const rankOf = (report: ComparedReport) => ['failed', 'not-judged', 'passed'].indexOf(conclusionOf(report));
  const ranked = [...byTarget].sort(([, a], [, b]) => rankOf(a) - rankOf(b));
  const [, worst] = ranked[0] ?? [];
  if (worst === undefined || ranked.length === 1) return worst;
  const all = <Item>(itemsOf: (report: ComparedReport) => readonly Item[] | undefined, named: Naming<Item>) =>
    ranked.flatMap(([target, report]) => (itemsOf(report) ?? []).map((item) => named(item, target)));
  const application = (field: keyof ComparedReport['application']) =>
    ranked.flatMap(([, report]): readonly never[] => report.application[field] as readonly never[]);
  return {
    ...worst,
    application: {
      entries: application('entries'),
      workloads: application('workloads'),
      services: application('services'),
      calls: application('calls'),
    },
    findings: all(({ findings }) => findings, withHeadline),
    questions: all(({ questions }) => questions, withHeadline),
    results: all(({ results }) => results, withKey),
    obstacles: all(({ obstacles }) => obstacles, withWhat),
    unread: all(({ unread }) => unread, withWhat),
    warnings: all(({ warnings }) => warnings, asSentence),
    notTried: all(({ notTried }) => notTried, asSentence),
    assumptions: all(({ assumptions }) => assumptions, asSentence),
    ...(worst.base && { base: { ...worst.base, gone: all(({ base }) => base?.gone, withHeadline) } }),
  };
}

type Naming<Item> = (item: Item, target: string) => Item;

const asSentence = (text: string, target: string) => `In ${target}: ${text}`;
const withKey = <Item extends ScenarioResult>(item: Item, target: string): Item => ({
  ...item,
  key: `${item.key} in ${target}`,
});
const withHeadline = <Item extends ScenarioResult & { headline: string }>(item: Item, target: string): Item => ({
  ...withKey(item, target),
  headline: asSentence(item.headline, target),
});
const withWhat = <Item extends { what: string }>(item: Item, target: string): Item => ({
  ...item,
  what: asSentence(item.what, target),
});
