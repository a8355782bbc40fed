/** The largest certain loss comes first, and only a gap that could undo a finding makes it a question. */

import pc from 'picocolors';
import { expect, test } from 'vitest';
import { summaryOf } from '../output/github.ts';
import { printCheckReport } from '../output/terminal.ts';
import { findingOf, reportOf } from '../output/testing/made-up-reports.ts';
import { conclusionOf } from '../report/base.ts';
import { leadingFindings, type RankedFinding } from '../report/certainty.ts';
import type { CheckReport } from '../report/check-report.ts';
import { withGaps } from '../report/reading-gaps.ts';
import { PipelineGaps } from '../sources/pipeline-gaps.ts';
import { bedOf, lossesOf, type MadeUpLosses, onePodLosses } from '../testing/made-up-losses.ts';
import { type ShopPart, shopOf } from '../testing/small-shop.ts';
import { judge } from './judge.ts';

function reportFor(parts: ShopPart[], harsh: MadeUpLosses, kind = harsh, accepted = {}) {
  const bed = bedOf(shopOf(parts));
  const losses = { kind: lossesOf(bed, kind), harsh: lossesOf(bed, harsh) };
  const rest = { pods: [], fixes: new Map(), abrupt: new Set<string>(), seed: 1, mistakes: [], flows: [] };
  const { findings, questions } = judge({ bed, losses, accepted, ...rest });
  return reportOf([...findings, ...questions]);
}

function printed(report: CheckReport): string {
  const lines: string[] = [];
  printCheckReport({ print: (line) => lines.push(line.trim()), width: 120, colours: pc.createColors(false) }, report);
  return lines.join(' ');
}

const keysOf = (report: CheckReport) => leadingFindings(report).map(({ key }) => key);
const recreate = { 'spec.strategy': { type: 'Recreate' } };
const ui = { name: 'ui' };
const api = { name: 'api', set: recreate };
const gap = { 'rollout/api': { seconds: 12, wasEmpty: true } };
const both = { ...gap, 'rollout/ui': 3 };

test('a Recreate that costs more than a rollout is the weakest point', () => {
  expect(printed(reportFor([ui, api], both))).toMatch(
    /Weakest point: Each time you deploy api.* This may be your choice\..*Also found:.* Each time you deploy ui.*, and 1 loss that may be/,
  );
  expect(summaryOf(reportFor([ui, api], both))).toMatch(/### Each time you deploy api.*### Each time you deploy ui/s);
  expect(keysOf(reportFor([ui, api], { ...gap, 'rollout/ui': 20 }))).toEqual(['rollout/ui', 'rollout/api']);
});

test('a choice alone passes, but not as "nothing found"', () => {
  const report = reportFor([ui, api], gap);
  expect(conclusionOf(report)).toBe('passed');
  expect(printed(report)).toContain('Found only 1 loss that may be your choice');
});

test('a choice does not lead if it is accepted, or if its loss rests on a guess', () => {
  expect(keysOf(reportFor([ui, api], both, both, { 'rollout/api': 'at night' }))).toEqual(['rollout/ui']);
  expect(keysOf(reportFor([ui, api], both, { 'rollout/ui': 3 }))).toEqual(['rollout/ui']);
  expect(keysOf(reportFor([ui, { ...api, call: { need: 'unsure' } }], both))).toEqual(['rollout/ui']);
  const withPods = (count: number | null) =>
    reportFor([{ ...ui, set: { ...recreate, 'spec.replicas': count } }], onePodLosses);
  expect([keysOf(withPods(1)), keysOf(withPods(null))]).toEqual([['node/ui'], []]);
  const gaps = new PipelineGaps();
  gaps.openValues.push({ workload: ui, field: 'spec.replicas', placeholder: '$PODS', played: 1 });
  expect(keysOf(withGaps(withPods(1), { gaps, accepted: {} }))).toEqual([]);
});

test.each<[NonNullable<RankedFinding['restsOn']>, string, boolean]>([
  [{ ports: true }, 'spec.minReadySeconds', false],
  [{ ports: true }, 'spec.ports[0].port', true],
  [{}, 'spec.ports[0].port', false],
  [{ absence: true }, 'spec.replicas', true],
  [{ names: ['www.some-domain'] }, 'spec.replicas', true],
])('a mistake that rests on %j, beside an unread part and an open %s, is a question: %s', (restsOn, field, isAsked) => {
  const gaps = new PipelineGaps();
  gaps.standIn('$DOMAIN');
  gaps.onUnread({ name: 'main', what: 'it is a template', fix: 'render it' });
  gaps.openValues.push({ workload: ui, field, placeholder: '$VALUE', played: 1 });
  const mistake = { ...findingOf('start/ui', 0, 0), restsOn };
  expect(withGaps(reportOf([mistake]), { gaps, accepted: {} }).questions).toHaveLength(Number(isAsked));
});
