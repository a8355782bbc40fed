/** The report of a check as its page has it: all sentences are written, so that the page only draws them. */

import { describeFix, formatLine, listChanges } from '../../check/edit/fix-text.ts';
import { describeEachChange } from '../../check/output/change-sentences.ts';
import { groupFindings } from '../../check/output/finding-groups.ts';
import { costOf, matrixOf, type ResultTable } from '../../check/output/result-table.ts';
import {
  describeApplication,
  describeConclusion,
  describeQuestion,
  detailsOf,
  fixOf,
  remarksOf,
  remarksOn,
} from '../../check/output/sentences.ts';
import { type ComparedFinding, type ComparedReport, conclusionOf } from '../../check/report/base.ts';
import { leadingFindings } from '../../check/report/certainty.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import type { Application } from '../../story/application/application.ts';
import { parseMs } from '../../story/value-formats.ts';

/** All that the page of a check shows. */
export interface CheckContents extends ResultTable {
  /** What was checked. */
  readonly name: string;
  readonly conclusion: ReturnType<typeof conclusionOf>;
  readonly summary: string;
  readonly about: string;
  readonly seed: number;
  /** The version of Troupe. */
  readonly troupe?: string | undefined;
  readonly application: Application;
  /** What stands above the finding that is shown first, if there is one. */
  readonly lead?: { readonly key: string; readonly label: string } | undefined;
  /** Like findings are one group, the worst first. */
  readonly sections: readonly { readonly title: string; readonly groups: readonly (readonly ShownFinding[])[] }[];
  readonly obstacles: readonly ShownObstacle[];
  readonly notes: readonly { readonly title: string; readonly sentences: readonly string[] }[];
  /** The ends of the stories, which many of them share. */
  readonly manifests: readonly string[];
}

/** A finding or a question. */
export interface ShownFinding
  extends Pick<ComparedFinding, 'key' | 'scenario' | 'workload' | 'headline' | 'question' | 'chain'> {
  /** In a few words: `5 to 29 s`. Empty where nothing is lost. */
  readonly cost: string;
  /** Whether requests fail. A blocked drain and lost data are findings too. */
  readonly failsRequests: boolean;
  readonly details: readonly string[];
  readonly fix: readonly { readonly caption: string; readonly yaml: string }[];
  /** The fix in a few words, or the advice. */
  readonly remedy: string;
  readonly remarks: readonly string[];
  /** The file and line of the workload. */
  readonly place: string;
  readonly story: ShownStory;
}

/** Why nothing could be judged. */
export interface ShownObstacle {
  readonly what: string;
  readonly fix: string;
  readonly place?: string | undefined;
  readonly story?: ShownStory;
}

/** The ways to watch a story. */
export interface ShownStory {
  readonly command?: string;
  /** Its text is `plot`, followed by one of the report's `manifests`. It is watched from `fromMs` on. */
  readonly played?: {
    readonly plot: string;
    readonly manifests: number;
    readonly seed: string;
    readonly fromMs: number;
  };
}

/** How a report is shown. */
export interface CheckPageOptions extends Pick<CheckContents, 'name' | 'troupe'> {
  /** The file of each story, by the key of its finding or `obstacle/N`. */
  readonly storyFiles?: ReadonlyMap<string, string>;
  /** Whether the page can play stories. They contain the manifests, so a file that is passed on has none. */
  readonly playsStories: boolean;
}

/** Returns what the page of a report shows. */
export function checkContentsOf(report: ComparedReport, options: CheckPageOptions): CheckContents {
  const { application, seed, findings, questions, base } = report;
  const manifests: string[] = [];
  const storyOf = (key: string, text: string | undefined): ShownStory => {
    const file = options.storyFiles?.get(key);
    return {
      ...(file !== undefined && { command: `troupe run ${shellQuote(file)} --page` }),
      ...(text !== undefined && options.playsStories && { played: splitStory(text, manifests) }),
    };
  };
  const leading = leadingFindings(report);
  const isCompared = base?.verdict === 'found' || base?.verdict === 'nothing-found';
  const isOpen = (one: ComparedFinding) => one.accepted === undefined && !leading.includes(one);
  const sections = Object.entries({
    [isCompared ? 'New or worse' : 'All findings']: leading,
    Unchanged: findings.filter(isOpen),
    Questions: questions.filter(isOpen),
    Accepted: [...findings, ...questions].filter(({ accepted }) => accepted !== undefined),
  }).map(([title, some]) => ({
    title,
    groups: groupFindings(some).map(({ first, others }) =>
      [first, ...others].map((one) => shownFindingOf(one, storyOf(one.key, one.story))),
    ),
  }));
  const [first] = leading;
  const change = first?.sinceBase === 'new' ? 'New in' : 'Worse in';
  const notes = Object.entries({
    'Gone since the base': base?.gone.map(({ headline }) => headline) ?? [],
    'Objects that differ': describeEachChange(report),
    'What was not tried': report.notTried,
    'What was assumed': remarksOn(report),
  }).map(([title, sentences]) => ({ title, sentences }));
  return {
    name: options.name,
    troupe: options.troupe,
    conclusion: conclusionOf(report),
    summary: describeConclusion(report),
    about: describeApplication(report),
    seed,
    application,
    lead: first && { key: first.key, label: `${isCompared ? change : 'The weakest point is'} ${first.workload}` },
    sections: sections.filter(({ groups }) => groups.length > 0),
    obstacles: report.obstacles.map(({ what, fix, key, position, story }, i) => ({
      what,
      fix: fixOf({ what, fix, ...(key && { key }) }),
      place: position && formatLine(position),
      story: storyOf(`obstacle/${i + 1}`, story),
    })),
    ...matrixOf(report),
    notes: notes.filter(({ sentences }) => sentences.length > 0),
    manifests,
  };
}

function shownFindingOf(finding: ComparedFinding, story: ShownStory): ShownFinding {
  const { key, scenario, workload, headline, question, chain, loss, fix, advice = '', position } = finding;
  return {
    key,
    scenario,
    workload,
    headline,
    chain,
    story,
    ...(question !== undefined && { question: describeQuestion(finding) }),
    cost: costOf(finding),
    failsRequests: loss.harsh > 0 || loss.kind > 0,
    details: detailsOf(finding),
    fix: describeFix(finding),
    remedy: fix === undefined ? advice : `Fix: ${listChanges(fix.changes)}.`,
    remarks: remarksOf(finding),
    place: formatLine(position),
  };
}

/** A story is watched from this long before its first step, in ms. */
const leadInMs = 2000;

/** Splits the text of a story before its manifests, which are added to `known` unless they are in it. */
function splitStory(text: string, known: string[]): NonNullable<ShownStory['played']> {
  const cut = Math.max(0, text.search(/^manifests:/m));
  const plot = text.slice(0, cut);
  const rest = text.slice(cut);
  if (!known.includes(rest)) known.push(rest);
  const [, seed = '1'] = /^seed: (\d+)$/m.exec(plot) ?? [];
  const [, at = '0s'] = /^story:\n {2}- at: (\S+)$/m.exec(plot) ?? [];
  return { plot, manifests: known.indexOf(rest), seed, fromMs: Math.max(0, parseMs(at) - leadInMs) };
}
