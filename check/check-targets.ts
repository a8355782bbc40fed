/** Checks all targets of production, or those that a pull request changes, and joins their reports. */

import { describeProblem, ManifestError } from '../cluster/manifests/problem.ts';
import type { UnreadPart } from '../cluster/manifests/render/render-options.ts';
import { plural } from '../protocol/text/counts.ts';
import { throwMistakes } from '../story/parse-story.ts';
import { withChangedObjects } from './changes/account.ts';
import { type CheckInput, checkApplication } from './check-application.ts';
import { withChartValues } from './edit/chart-values.ts';
import { TriedEdits } from './edit/tried-edits.ts';
import { checkPullRequest, type PullRequestBase } from './pull-request.ts';
import { type BaseCommit, type ComparedReport, failingFindings } from './report/base.ts';
import { leadingFindings } from './report/certainty.ts';
import type { CheckReport } from './report/check-report.ts';
import { emptyReport, joinReports } from './report/joined-reports.ts';
import { withGaps, withUnjudged } from './report/reading-gaps.ts';
import { clusterLike } from './setup/nodes.ts';
import type { ChangedTargets, TargetSides, UnplayedTarget } from './targets/changed-targets.ts';
import { RenderedSources } from './targets/rendered-sources.ts';
import { renderedFolderOf } from './targets/target.ts';
import type { TargetChoice, TargetRead } from './targets/target-choice.ts';
import { orderedPartsOf } from './update/release.ts';

/** How targets are checked. */
export interface TargetsInput extends Pick<CheckInput, 'seed' | 'cluster' | 'play' | 'onProgress'> {
  readonly changes?: (ChangedTargets & { readonly commit: BaseCommit }) | undefined;
  /** Whether a change that was not simulated keeps the check from passing. */
  readonly isStrict?: boolean;
  /** Whether fixes are searched for in every target, and not only in the worst ones. */
  readonly fixesAll?: boolean;
  /** Called with what has been found, before fixes are searched for. */
  readonly onFindings?: (report: ComparedReport) => void;
  /** Returns the report of an earlier check that had the same inputs, or else makes it. */
  readonly cached?: (inputs: unknown, check: () => Promise<CheckReport>) => Promise<CheckReport>;
  /** Whether the files come from a pipe, and can be neither read again nor edited. */
  readonly isPiped?: boolean;
  /** After it, `play` fails. What has been found by then is kept. */
  readonly signal?: AbortSignal;
}

/** A target with its report, whose positions are still those in rendered output. */
export interface CheckedTarget {
  readonly head: TargetRead;
  readonly sources: RenderedSources;
  readonly edits: TriedEdits;
  readonly found: ComparedReport;
}

/** The search for fixes takes most of the time of a check. */
const fixedTargetsMax = 3;

/** One check of several targets. */
export class TargetsCheck {
  readonly #choice: TargetChoice;
  readonly #input: TargetsInput;
  readonly #sides: readonly TargetSides[];
  readonly #checked = new Map<TargetRead, CheckedTarget>();
  readonly #unjudged: UnreadPart[];
  readonly #notTried: string[] = [];
  /** Whether every pointer among the objects leads to a target of this check. */
  readonly #coversAll: boolean;

  /** @throws InputError if there is only one thing to check, and it cannot be read */
  constructor(choice: TargetChoice, input: TargetsInput) {
    const { changes } = input;
    this.#choice = choice;
    this.#input = input;
    this.#sides = changes?.sides ?? choice.readAll().map((head) => ({ head }));
    throwMistakes(this.#sides.flatMap(({ head }) => head.mistakes));
    this.#unjudged = [...(changes?.unjudged ?? choice.unreadable)];
    this.#coversAll = choice.targets.length > 0 && (changes ? choice.named : choice.wanted) === undefined;
  }

  get checked(): CheckedTarget[] {
    return [...this.#checked.values()];
  }

  /** @throws ManifestError if an API server refuses objects of the only target */
  async run(): Promise<ComparedReport> {
    const { changes, signal } = this.#input;
    const fixesAtOnce = changes !== undefined || this.#sides.length === 1;
    try {
      for (const sides of this.#sides) await this.#check(sides, fixesAtOnce);
      if (!fixesAtOnce) await this.#fixWorst();
    } catch (error) {
      if (!signal?.aborted || this.#checked.size === 0) throw error;
      const left = this.#sides.length - this.#checked.size;
      const what = `the check was interrupted before ${left > 0 ? plural(left, 'more target', 'more targets') : 'it had tried all fixes'}`;
      this.#unjudged.unshift({ name: 'the remaining runs', what, fix: 'run it again', wasRead: true });
    }
    return this.#report();
  }

  async #fixWorst(): Promise<void> {
    const { fixesAll, onFindings } = this.#input;
    const weightOf = ({ found }: CheckedTarget) => leadingFindings(found)[0]?.weight ?? 0;
    const weak = this.checked
      .filter(({ found }) => failingFindings(found).length + found.questions.length > 0)
      .sort((a, b) => weightOf(b) - weightOf(a));
    const left = fixesAll ? 0 : weak.splice(fixedTargetsMax).length;
    if (left > 0)
      this.#notTried.push(`Fixes in ${plural(left, 'more target', 'more targets')}; --all and --fix try them.`);
    onFindings?.(this.#report());
    for (const { head } of weak) await this.#check({ head }, true);
  }

  async #check({ head, base, objects }: TargetSides, triesFixes: boolean): Promise<void> {
    const { changes, seed = 1, play, cluster = clusterLike(head.nodes ?? []), onProgress, onFindings } = this.#input;
    const { target, files, manifests } = head;
    const sources = new RenderedSources(files, target?.source.overrides, target?.fetched);
    const edits = new TriedEdits(this.#choice, head, sources, this.#input.isPiped);
    const keep = (report: ComparedReport) =>
      this.#checked.set(head, { head, sources, edits, found: edits.place(withGaps(report, head, this.#coversAll)) });
    const isOneOfMany = this.#sides.length > 1;
    const number = this.#sides.findIndex((one) => one.head === head) + 1;
    const prefix = isOneOfMany ? `target ${number}/${this.#sides.length}, ` : '';
    const input: CheckInput = {
      ...head,
      seed,
      cluster,
      triesFixes,
      play,
      deployer: target?.deployer,
      onProgress: (one) => onProgress?.({ ...one, stage: prefix + one.stage }),
      onFindings: (report) => {
        if (this.#checked.has(head)) return;
        keep(report);
        onFindings?.(this.#report());
      },
    };
    // The lines that a report names depend on the texts.
    const written = new Set(manifests.flatMap(({ position }) => (renderedFolderOf(position) ? [] : position.file)));
    const shown = () => [
      head.notes,
      head.details,
      head.accepted,
      manifests.map(({ position }) => position),
      [...written].map((file) => sources.textOf(file)),
    ];
    try {
      const report = await (changes
        ? checkPullRequest(input, { ...this.#baseOf(changes.commit, base, input), objects })
        : isOneOfMany
          ? this.#cached(input, shown())
          : checkApplication(input));
      keep(
        withChartValues(report, files, sources, {
          ...this.#choice.renderOptions,
          ...target?.source,
        }),
      );
    } catch (error) {
      if (!(error instanceof ManifestError) || !isOneOfMany || target === undefined) throw error;
      for (const problem of error.problems.slice(0, 1))
        this.#unjudged.push({
          name: target.name,
          what: `${target.name} is refused: ${describeProblem(problem)}`,
          fix: problem.fix,
        });
    }
  }

  #baseOf(commit: BaseCommit, read: TargetRead | undefined, { onProgress }: CheckInput): PullRequestBase {
    const [mistake] = read?.mistakes ?? [];
    return {
      commit,
      content: mistake === undefined ? read : { obstacle: [mistake.field, mistake.what].filter(Boolean).join(': ') },
      check: (input) =>
        this.#cached({ ...input, onProgress: (one) => onProgress?.({ ...one, stage: `${commit.ref}, ${one.stage}` }) }),
    };
  }

  /** The order of the objects counts, as it decides where pods are placed. */
  #cached(input: CheckInput, shown?: unknown): Promise<CheckReport> {
    const { manifests, application, cluster, seed, triesFixes } = input;
    // At a base, the origin of a fact names a temporary file.
    const known = JSON.stringify(application, (key, value) => (key === 'detail' && !shown ? undefined : value));
    const inputs = [
      seed,
      cluster,
      triesFixes,
      known,
      manifests.map(({ object }) => object),
      orderedPartsOf(input.release),
      input.deployer,
      input.release?.charts.length,
      input.release?.helmVersion,
      shown,
    ];
    return this.#input.cached?.(inputs, () => checkApplication(input)) ?? checkApplication(input);
  }

  /** A simulated target may have borrowed some of its objects, such as an Ingress beside a HelmRelease. */
  #reportOnUnplayed({ head, objects }: UnplayedTarget): ComparedReport {
    const { changes, seed = 1 } = this.#input;
    const played = this.#sides.flatMap((sides) => {
      const report = this.#checked.get(sides.head)?.found;
      return report === undefined ? [] : { base: sides.base, head: sides.head, report };
    });
    const report = withChangedObjects(emptyReport(seed, changes?.commit), objects, played);
    if (head === undefined) return report;
    return new RenderedSources(head.files, head.target?.source.overrides, head.target?.fetched).relocate(report);
  }

  #report(): ComparedReport {
    const { changes, seed = 1 } = this.#input;
    const { checked } = this;
    const choice = this.#choice;
    const reports = new Map(
      checked.map(({ head, sources, found }) => [head.target?.name ?? '', sources.relocate(found)]),
    );
    for (const unplayed of changes?.unplayed ?? []) {
      const { name } = unplayed.objects.input;
      reports.set(reports.has(name) ? `${name}@${reports.size}` : name, this.#reportOnUnplayed(unplayed));
    }
    const joined = joinReports(reports) ?? emptyReport(seed, changes?.commit);
    const reason =
      changes && this.#coversAll && choice.targets.length > 1
        ? `since it differs from ${changes.commit.ref}`
        : undefined;
    const done = checked.flatMap(({ head }) => head.target ?? []);
    const targets = choice.list(done, reason, changes?.skipped ?? choice.excluded);
    const judged = checked.filter(
      ({ found }) => found.results.length + found.findings.length > 0 || found.verdict !== 'not-judged',
    );
    const countOf = ({ found }: CheckedTarget) =>
      new Set([...found.results, ...found.findings].map(({ workload }) => workload)).size;
    const coverage = {
      targets: { judged: judged.length, of: this.#sides.length + (changes ? 0 : choice.unreadable.length) },
      workloads: {
        judged: judged.reduce((sum, one) => sum + countOf(one), 0),
        of: this.#sides.reduce((sum, { head }) => sum + head.application.workloads.length, 0),
      },
    };
    return {
      ...withUnjudged(joined, this.#unjudged, choice.accepted),
      ...(this.#input.isStrict && { isStrict: true }),
      coverage,
      assumptions: [...new Set([...joined.assumptions, ...choice.fetched])],
      notTried: [...this.#notTried, ...joined.notTried],
      ...(targets.length > 0 && { targets }),
    };
  }
}
