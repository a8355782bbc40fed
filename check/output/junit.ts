/** The report of a check in JUnit's format: a test case for each scenario of each workload. */

import { formatJunit, type JunitCase } from '../../story/report/junit-xml.ts';
import { type ComparedReport, conclusionOf, failingFindings } from '../report/base.ts';
import { describeConclusion, findingText, headlineOf, obstacleText, remarksOn } from './sentences.ts';

/** Returns the report. A finding that does not fail the check is a skipped case. `path` is what was checked. */
export function checkJunitOf(report: ComparedReport, path: string): string {
  const failing = failingFindings(report);
  const reported = new Map([...report.findings, ...report.questions].map((one) => [one.key, one]));
  const results = new Map([...report.results, ...reported.values()].map((one) => [one.key, one]));
  const cases = [...results.values()].map(({ key, workload }): JunitCase => {
    const finding = reported.get(key);
    const passed = { classname: workload, name: key, file: finding?.position.file ?? path };
    if (finding === undefined) return passed;
    const type = failing.includes(finding) ? 'failure' : 'skipped';
    return { ...passed, problem: { type, message: headlineOf(finding), text: findingText(finding) } };
  });
  const conclusion = conclusionOf(report);
  const isJudged = report.verdict !== 'not-judged' && conclusion !== 'not-judged';
  const problem = {
    type: conclusion === 'failed' ? 'failure' : 'error',
    message: describeConclusion(report),
    text: report.obstacles.map(obstacleText).join('\n'),
  } as const;
  const baseline = { classname: 'application', name: 'can be judged', file: path, ...(!isJudged && { problem }) };
  const notTried = report.notTried.map((text) => `Not tried: ${text}`);
  return formatJunit('troupe check', [baseline, ...cases], [...notTried, ...remarksOn(report)]);
}
