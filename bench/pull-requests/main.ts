/**
 * Judges forty pull requests: `node bench/pull-requests/main.ts [PATTERN]`. At least nine in ten of those that weaken something
 * must fail, and no harmless one. The harmless ones are also tried on a shop that has weak points already. With a
 * pattern, only those whose title matches it are judged.
 */

import { conclusionOf, failingFindings } from '../../check/report/base.ts';
import { type ShopObjects, shop } from '../../check/testing/well-built-shop.ts';
import { handOverFigures } from '../shared/hand-over.ts';
import { judgePullRequest } from './judge-pull-request.ts';
import { harmless, weakening, withWeakPoints } from './pull-requests.ts';

/** Judges some pull requests, and counts those that end as expected. */
async function countRight(
  pullRequests: typeof weakening,
  base: ShopObjects,
  expected: 'passed' | 'failed',
  pattern: string,
): Promise<{ right: number; all: number }> {
  const chosen = Object.entries(pullRequests).filter(([title]) => new RegExp(pattern).test(title));
  let right = 0;
  for (const [title, change] of chosen) {
    const report = await judgePullRequest(base, change(base));
    const losses = failingFindings(report).map(({ key, loss }) => `${key} ${loss.kind} / ${loss.harsh} s`);
    const reasons = [...report.obstacles.map(({ what }) => what), ...losses];
    const isRight = conclusionOf(report) === expected;
    if (isRight) right += 1;
    console.log(`${isRight ? 'right' : 'WRONG'}  ${[title, ...reasons].join('; ')}`);
  }
  console.log(`${right} of ${chosen.length} ${expected}, as they should\n`);
  return { right, all: chosen.length };
}

/** Judges the pull requests whose title matches a pattern. Returns the exit code. */
export async function judgePullRequests(pattern: string): Promise<number> {
  const caught = await countRight(weakening, shop, 'failed', pattern);
  const passed = await countRight(harmless, shop, 'passed', pattern);
  const besideWeakPoints = await countRight(harmless, withWeakPoints(shop), 'passed', pattern);
  handOverFigures({
    caught: caught.right,
    weakening: caught.all,
    passed: passed.right,
    harmless: passed.all,
    passedBesideWeakPoints: besideWeakPoints.right,
  });
  const hasFalseAlarm = [passed, besideWeakPoints].some(({ right, all }) => right < all);
  return caught.right >= 0.9 * caught.all && !hasFalseAlarm ? 0 : 1;
}
