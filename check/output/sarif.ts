/** The report of a check in SARIF 2.1.0, with the properties that GitHub's code scanning requires. */

import type { FilePosition } from '../../cluster/manifests/problem.ts';
import { type ComparedFinding, type ComparedReport, failingFindings, needsReview } from '../report/base.ts';
import { largestFirst } from '../report/certainty.ts';
import { type Obstacle, scenarioNames } from '../report/check-report.ts';
import { describeUnsimulated } from './change-sentences.ts';
import { describeConclusion, findingText, levelOf, obstacleText, remarksOn, scenarioRules } from './sentences.ts';

/** What a SARIF log needs besides the report. */
export interface SarifContext {
  readonly version: string;
  /** What was checked: the place of an obstacle that has none of its own. */
  readonly path: string;
  /** Returns the path of a file from the root of its repository. */
  readonly pathInRepository: (file: string) => string;
}

const baselineStates = { new: 'new', worse: 'updated', unchanged: 'unchanged' } as const;

const obstacleRule = {
  id: 'not-judged',
  shortDescription: { text: 'The application could not be checked' },
  fullDescription: { text: 'Its files cannot be used, or it does not work even without a fault.' },
  help: { text: 'Fix this first. Until then, other findings cannot be reported.' },
  properties: { tags: ['reliability'] },
};

/** Returns the log as data. Each scenario is a rule. */
export function sarifOf(report: ComparedReport, { version, path, pathInRepository }: SarifContext): unknown {
  const failing = failingFindings(report);
  const locationsOf = ({ file, line = 1 }: FilePosition) => {
    const uri = pathInRepository(file).split('/').map(encodeURIComponent).join('/') || '.';
    return [{ physicalLocation: { artifactLocation: { uri }, region: { startLine: line, endLine: line } } }];
  };
  const resultOf = (finding: ComparedFinding) => ({
    ruleId: finding.scenario,
    ruleIndex: scenarioNames.indexOf(finding.scenario),
    level: levelOf(finding, failing),
    message: messageOf(findingText(finding)),
    locations: locationsOf(finding.position),
    // GitHub tells alerts apart by this one. The key stays the same when lines move.
    partialFingerprints: { primaryLocationLineHash: finding.key },
    ...(finding.sinceBase !== undefined && { baselineState: baselineStates[finding.sinceBase] }),
    suppressions: finding.accepted === undefined ? [] : [{ kind: 'external', justification: finding.accepted }],
    properties: { workload: finding.workload, lossSeconds: finding.loss },
  });
  const rules = scenarioNames.map((id) => {
    const { title, description } = scenarioRules[id];
    const help = `${description} To accept a finding, annotate its workload with troupe/accept.${id}: REASON.`;
    return {
      id,
      shortDescription: { text: title },
      fullDescription: { text: description },
      help: { text: help },
      properties: { tags: ['reliability'] },
    };
  });
  const notifications = [
    { level: 'note', message: messageOf(describeConclusion(report)) },
    ...report.obstacles.map((one) => ({
      level: 'error',
      message: messageOf(obstacleText(one)),
      ...(one.position && { locations: locationsOf(one.position) }),
    })),
    ...[...report.notTried, ...remarksOn(report)].map((text) => ({ level: 'note', message: messageOf(text) })),
  ];
  const isJudged = report.verdict !== 'not-judged' && !needsReview(report);
  const unreviewed = report.rehearsal
    ? { what: 'Questions about the cluster are open.', fix: 'answer or accept them' }
    : { what: describeUnsimulated(report), fix: 'review or accept these changes' };
  const review: Obstacle[] = needsReview(report) ? [unreviewed] : [];
  // GitHub refuses a log without results, and an empty list would say that nothing was found.
  const obstacles = (isJudged ? [] : [...report.obstacles, ...review]).map((one, i) => ({
    ruleId: obstacleRule.id,
    ruleIndex: rules.length,
    level: 'error',
    message: messageOf(obstacleText(one)),
    locations: locationsOf(one.position ?? { file: path }),
    partialFingerprints: { primaryLocationLineHash: `${obstacleRule.id}/${i + 1}` },
  }));
  return {
    $schema: 'https://json.schemastore.org/sarif-2.1.0.json',
    version: '2.1.0',
    runs: [
      {
        tool: { driver: { name: 'Troupe', version, rules: [...rules, obstacleRule] } },
        invocations: [{ executionSuccessful: isJudged, toolExecutionNotifications: notifications }],
        results: [...largestFirst([...report.findings, ...report.questions]).map(resultOf), ...obstacles],
      },
    ],
  };
}

/** In a message, `[text](target)` would be a link, and `{0}` a placeholder. */
function messageOf(text: string): { text: string } {
  return { text: text.replaceAll('](', '] (').replace(/\{(\d+)\}/g, '{{$1}}') };
}
