/** Tries a fix as it will be printed: edits a copy of the files, and renders each environment that they are a part of. */

import type { Change } from '../../story/application/remedies/changes.ts';
import type { CheckFinding, CheckReport } from '../report/check-report.ts';
import { changeKey } from '../report/object-changes.ts';
import { withChanges } from '../setup/test-bed.ts';
import { isUnchanged } from '../targets/changed-targets.ts';
import type { RenderedSources } from '../targets/rendered-sources.ts';
import { renderedFolderOf } from '../targets/target.ts';
import type { TargetChoice, TargetRead } from '../targets/target-choice.ts';
import { isEdited } from '../targets/target-documents.ts';
import { candidateEdits, type NewTexts } from './candidate-edits.ts';
import { sideEffectsOf } from './made-changes.ts';
import { quoteHunks } from './quoted-secrets.ts';

/** An edit that gives the objects with which a fix was simulated. */
export interface TriedEdit {
  readonly texts: NewTexts;
  /** The changes that it makes. */
  readonly changes: readonly Change[];
  /** The other objects and targets that it changes. */
  readonly alsoChanges: readonly string[];
}

/** Beyond this number, the targets that share an edited file are taken to change without being rendered. */
const renderedTargetsMax = 8;

/** Finds the edits for the fixes of one target. */
export class TriedEdits {
  readonly #choice: TargetChoice;
  readonly #head: TargetRead;
  readonly #sources: RenderedSources;
  readonly #isPiped: boolean;
  readonly #found = new Map<string, TriedEdit | undefined>();

  constructor(choice: TargetChoice, head: TargetRead, sources: RenderedSources, isPiped = false) {
    this.#isPiped = isPiped;
    this.#choice = choice;
    this.#head = head;
    this.#sources = sources;
  }

  /** Returns a report whose fixes have their diffs. A change that no edit makes becomes advice. */
  place<Report extends CheckReport>(report: Report): Report {
    const placed = (finding: CheckFinding): CheckFinding => {
      const { fix } = finding;
      if (fix === undefined) return finding;
      const { texts = new Map<string, string>(), changes = [], alsoChanges = [] } = this.find(fix.changes) ?? {};
      const quoted = [...texts].map(([file, text]) =>
        quoteHunks(this.#sources.textOf(file) ?? '', text)?.map((hunk) => ({ file, ...hunk })),
      );
      const isShown = !quoted.includes(undefined);
      const diff = quoted.flatMap((hunks) => hunks ?? []);
      const made = new Set(changes.map(changeKey));
      const marked = fix.changes.map((one): Change => (made.has(changeKey(one)) ? one : { ...one, isAdvice: true }));
      return {
        ...finding,
        fix: { ...fix, changes: marked, ...(isShown && { diff }), ...(alsoChanges.length > 0 && { alsoChanges }) },
      };
    };
    return { ...report, findings: report.findings.map(placed), questions: report.questions.map(placed) };
  }

  /** Returns the edit that changes the least else. Of the changes in a chart, it makes those that have values. */
  find(all: readonly Change[]): TriedEdit | undefined {
    const changes = all.filter(({ position, values }) => {
      const folder = renderedFolderOf(position);
      return folder === undefined || values !== undefined || !this.#sources.isChart(folder);
    });
    if (changes.length === 0 || this.#isPiped) return undefined;
    return this.#found.getOrInsertComputed(changes.map(changeKey).join(), () => {
      let best: TriedEdit | undefined;
      for (const texts of candidateEdits(changes, this.#head, this.#sources)) {
        const alsoChanges = this.#try(texts, changes);
        if (alsoChanges && alsoChanges.length < (best?.alsoChanges.length ?? Number.POSITIVE_INFINITY))
          best = { texts, changes, alsoChanges };
        if (best?.alsoChanges.length === 0) break;
      }
      return best;
    });
  }

  /** Returns what else an edit changes; undefined unless it makes the changes, or if it breaks another target. */
  #try(texts: NewTexts, changes: readonly Change[]): string[] | undefined {
    const before = this.#choice;
    const after = this.#choice.withTexts(texts);
    const head = this.#head;
    const targets = new Map(after.targets.map((one) => [one.id, one]));
    const own = targets.get(head.target?.id ?? '');
    if (head.target !== undefined && own === undefined) return undefined;
    const read = after.read(own);
    const problemsOf = ({ mistakes, gaps }: TargetRead) => mistakes.length + gaps.unread.length + gaps.warnings.length;
    if (read.mistakes.length > 0 || problemsOf(read) > problemsOf(head)) return undefined;
    const objectsOf = (manifests: TargetRead['manifests']) =>
      JSON.parse(
        JSON.stringify(
          manifests.map(({ object }) => object),
          (_, value) => (typeof value === 'string' ? head.gaps.restore(value) : value),
        ),
      );
    const simulated = withChanges(
      head,
      changes.filter(({ type }) => type === 'set'),
    );
    const others = sideEffectsOf(changes, objectsOf(simulated), objectsOf(read.manifests));
    if (others === undefined) return undefined;
    const sharing = before.targets.filter(
      (one) => one !== head.target && (isEdited(one, read.files) || one.definition !== targets.get(one.id)?.definition),
    );
    for (const [i, target] of sharing.entries()) {
      const same = targets.get(target.id);
      const [was, now] =
        i < renderedTargetsMax && same && !target.hasPointers && !target.obstacle
          ? [before.read(target), after.read(same)]
          : [];
      if (was && now && now.mistakes.length > was.mistakes.length) return undefined;
      if (now === undefined || !isUnchanged(now, was)) others.push(target.name);
    }
    return others;
  }
}
