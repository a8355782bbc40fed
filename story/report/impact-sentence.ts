/** Says in a sentence what an outage has cost, and what it costs with the fix. */

import { plural } from '../../protocol/text/counts.ts';
import type { CustomMeasure, FlowImpact, OutageImpact } from '../outcome.ts';
import { shortNumber } from './measure-rows.ts';

/** Describes the impact: `52% of the writes failed for 4 minutes; with the fix none did`. */
export function describeImpact(impact: OutageImpact, withFix?: OutageImpact): string {
  const own = describeOne(impact);
  if (withFix === undefined) return own;
  if ('measure' in withFix) return `${own}; with the fix ${formatMeasure(withFix.measure)}`;
  return `${own}; with the fix ${withFix.flows.some(hasFailed) ? describeOne(withFix) : 'none did'}`;
}

function describeOne(impact: OutageImpact): string {
  if ('measure' in impact) return `${impact.measure.name}: ${formatMeasure(impact.measure)}`;
  const failed = impact.flows.filter(hasFailed);
  if (failed.length === 0) return `no ${impact.flows.map(({ name }) => name).join(' or ')} failed`;
  return failed.map(describeFlow).join(', and ');
}

function hasFailed({ failed }: FlowImpact): boolean {
  return failed > 0;
}

/** A share of fewer failures says less than their number. */
export const countedMax = 20;

function describeFlow({ name, seconds, requests, failed }: FlowImpact): string {
  if (failed <= countedMax) return `${failed} of the ${name} failed`;
  const percent = Math.min(99, Math.max(1, Math.round((100 * failed) / requests)));
  // Some requests are answered in the first and the last second of any outage.
  const share = failed / requests >= 0.99 ? 'all' : `${percent}% of the`;
  return `${share} ${name} failed for ${formatRoughly(seconds)}`;
}

/** Formats the value of a measure. */
export function formatMeasure({ value, unit }: CustomMeasure): string {
  return unit === 'duration' ? formatRoughly(value / 1000) : shortNumber(value);
}

/** Formats a duration as people say it: `40 seconds`, `4 minutes`, `2.5 hours`. */
function formatRoughly(seconds: number): string {
  if (seconds === 0) return 'none';
  if (seconds < 100) return plural(Math.ceil(seconds), 'second', 'seconds');
  if (seconds < 7200) return `${Math.round(seconds / 60)} minutes`;
  return `${Math.round(seconds / 360) / 10} hours`;
}
