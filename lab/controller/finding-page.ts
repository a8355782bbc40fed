/** The HTML page of a plan that has found something: what differs, and what the controller wrote with and without. */

import { type CommandForPlan, describeErrors } from './describe-error.ts';
import type { Reference } from './learn.ts';
import { describePlan, planName, type TestPlan } from './plan.ts';
import type { PlanResult } from './play.ts';
import { formatNumbered, numberWrites } from './write-difference.ts';

const style = `
:root { color-scheme: light dark; font: 15px/1.5 system-ui, sans-serif; }
body { max-width: 70rem; margin: 2rem auto; padding: 0 1rem; }
h1 { font-size: 1.4rem; } h2 { font-size: 1.1rem; margin-top: 2rem; }
pre, td, th { font: 13px/1.5 ui-monospace, monospace; }
pre { overflow-x: auto; padding: 0.8rem; border: 1px solid #8886; border-radius: 6px; }
table { border-collapse: collapse; } td, th { text-align: left; padding: 0.1rem 1.5rem 0.1rem 0; vertical-align: top; }
.lost { color: #c33; } .fault { font-weight: bold; color: #c33; }`;

/** Returns the page. `trace` is the path of the run's trace, as seen from the page. */
export function findingPage(reference: Reference, result: PlanResult, again: CommandForPlan, trace: string): string {
  const { plan, errors, run } = result;
  const title = describePlan(plan);
  const lines = describeErrors(errors).map((line) => line.slice(4));
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>${escapeHtml(title)}</title>
<style>${style}</style>
<h1>${escapeHtml(title)}</h1>
<pre>${escapeHtml(lines.join('\n'))}</pre>
${run.lastLines.length === 0 ? '' : `<h2>The controller exited</h2>\n<pre>${escapeHtml(run.lastLines.join('\n'))}</pre>`}
<h2>What the controller wrote</h2>
${writesTable(reference, plan, run.writes)}
<h2>See it again</h2>
<pre>${escapeHtml(again(planName(plan)))}</pre>
<p>The trace of this run is in <a href="${encodeURI(trace)}">${escapeHtml(trace)}</a>:</p>
<pre>${escapeHtml(`troupe trace walk ${trace}\ntroupe trace export ${trace} -o run.html`)}</pre>
</html>
`;
}

/** Returns the writes without a fault beside those with it. The write of the plan is marked, and what never came. */
function writesTable(reference: Reference, plan: TestPlan, written: readonly string[]): string {
  const expected = numberWrites(reference.run.writes).map(formatNumbered);
  const actual = numberWrites(written).map(formatNumbered);
  const faulty = 'write' in plan ? formatNumbered(plan) : undefined;
  const cell = (write: string | undefined, others: readonly string[]) => {
    if (write === undefined) return '<td></td>';
    const kind = write === faulty ? ' class="fault"' : others.includes(write) ? '' : ' class="lost"';
    return `<td${kind}>${escapeHtml(write)}</td>`;
  };
  const rows = Array.from({ length: Math.max(expected.length, actual.length) }, (_, i) => {
    return `<tr>${cell(expected[i], actual)}${cell(actual[i], expected)}</tr>`;
  });
  return `<table>\n<tr><th>without a fault</th><th>with it</th></tr>\n${rows.join('\n')}\n</table>`;
}

function escapeHtml(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('"', '&quot;');
}
