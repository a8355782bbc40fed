/** What `--fix` writes and prints for the targets of a check. */

import { relative } from 'node:path';
import { joinValues } from '../cluster/manifests/field-values.ts';
import { listWords } from '../protocol/text/lists.ts';
import type { Change } from '../story/application/remedies/changes.ts';
import type { CheckedTarget } from './check-targets.ts';
import { type FixPlan, planFixes } from './edit/fix-plan.ts';
import { type CaptionedYaml, patchesOf } from './edit/patches.ts';
import { quotePatch } from './edit/quoted-secrets.ts';
import { formatBlock } from './edit/yaml-style.ts';
import { failingFindings } from './report/base.ts';
import type { CheckFinding } from './report/check-report.ts';
import { changeKey, distinctChanges } from './report/object-changes.ts';
import { renderedFolderOf } from './targets/target.ts';

/** A file that two targets share is edited for the first of them only. @throws FileError */
export function planAllFixes(checked: readonly CheckedTarget[]): FixPlan {
  const plans: FixPlan[] = [];
  for (const target of checked) {
    const { head, found } = target;
    const edited = plans.flatMap(({ edits }) => edits.map(({ path }) => path));
    const gaps = { templates: new Set([...head.gaps.templates, ...edited]) };
    const failing = failingFindings(found);
    const rendered = failing.filter(({ position }) => renderedFolderOf(position) !== undefined);
    const plan = planFixes(
      failing.filter((one) => !rendered.includes(one)),
      { ...head, gaps },
    );
    plans.push({ ...plan, patches: [...plan.patches, ...renderedFixes(rendered, target)] });
  }
  return {
    edits: plans.flatMap(({ edits }) => edits),
    fixed: plans.flatMap(({ fixed }) => fixed),
    patches: plans.flatMap(({ patches }) => patches),
  };
}

/** Returns one diff for all fixes in a chart or an overlay, and the changes that it lacks. */
function renderedFixes(findings: readonly CheckFinding[], { head, sources, edits }: CheckedTarget): CaptionedYaml[] {
  const all = distinctChanges(findings.flatMap(({ fix }) => fix?.changes ?? []));
  const { texts = [], changes = [], alsoChanges = [] } = edits.find(all.filter(({ isAdvice }) => !isAdvice)) ?? {};
  const diffs = [...texts].map(([file, text]) => {
    const before = sources.textOf(file);
    const path = relative('', file);
    return quotePatch(before ?? '', text, before === undefined ? '/dev/null' : `a/${path}`, `b/${path}`);
  });
  if (diffs.includes(undefined)) return withoutDiff(all, head.manifests);
  const also = alsoChanges.length === 0 ? '' : `; it also changes ${listWords(alsoChanges, 6)}`;
  const made = new Set(changes.map(changeKey));
  return [
    ...(diffs.length > 0
      ? [{ caption: `Apply this with patch -p1${also}:`, yaml: diffs.join('').slice(0, -1), isDiff: true }]
      : []),
    ...patchesOf(
      all.filter((one) => !made.has(changeKey(one))),
      head.manifests,
      '',
    ),
  ];
}

/** Returns the values of a chart, and the patches for all else, where a diff would quote too much. */
function withoutDiff(changes: readonly Change[], manifests: CheckedTarget['head']['manifests']): CaptionedYaml[] {
  const why = 'A diff would quote a value or a comment that may be confidential.';
  const values = changes.flatMap((one) => one.values?.set ?? []);
  const patches = patchesOf(
    changes.filter((one) => one.values === undefined),
    manifests,
    '',
  );
  const setValues = {
    caption: `${why} Set these values of the chart:`,
    yaml: formatBlock(values.reduce(joinValues, {})),
  };
  return [
    ...(values.length > 0 ? [setValues] : []),
    ...patches.map(({ yaml }) => ({ caption: `${why} Make these changes by hand:`, yaml })),
  ];
}
