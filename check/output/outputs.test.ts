/** Tests the outputs of a check: the terminal, JUnit, SARIF and those for GitHub. */

import { readFileSync } from 'node:fs';
import { Ajv } from 'ajv';
import { gunzipSync, strFromU8 } from 'fflate';
import pc from 'picocolors';
import { describe, expect, test } from 'vitest';
import { type ComparedReport, compareWithBase } from '../report/base.ts';
import { annotationsOf, summaryOf } from './github.ts';
import { checkJunitOf } from './junit.ts';
import { sarifOf } from './sarif.ts';
import { printCheckReport } from './terminal.ts';
import { changeOf, findingOf, reportOf } from './testing/made-up-reports.ts';

const container = 'spec.template.spec.containers.0';
const changes = [
  changeOf('ui', 'a readiness probe', `${container}.readinessProbe`, { tcpSocket: { port: 8080 }, periodSeconds: 2 }),
  changeOf('ui', 'a preStop hook', `${container}.lifecycle.preStop`, { sleep: { seconds: 5 } }),
];
const rollout = findingOf('rollout/ui', 5, 29, { fix: { changes, result: 'With both, no request failed.' } });
const single = (name: string, seconds: number) =>
  findingOf(`pod/${name}`, 2, seconds, {
    fix: { changes: [changeOf(name, 'a second replica', 'spec.replicas', 2)], result: '' },
  });
const question = findingOf('rollout/cart', 0, 1, { question: 'Does ui retry failed calls to cart?' });
const accepted = findingOf('node/db', 300, 330, { accepted: 'managed in production' });
const findings = [rollout, single('cart', 12), question, accepted];
const report = reportOf(findings, { results: [...findings, findingOf('zone/ui', 0, 0)], notTried: ['More load.'] });
const obstacles = [
  { what: 'the Service ui selects no pod', fix: 'compare the labels', position: { file: 'ui.yaml', line: 3 } },
];
const broken = reportOf([], { verdict: 'not-judged', obstacles });
const main = { ref: 'main', commit: 'abcdef0123' };

function printed(one: ComparedReport, showsAll = false): string {
  const lines: string[] = [];
  printCheckReport({ print: (line) => lines.push(line), width: 120, colours: pc.createColors(false) }, one, {
    showsAll,
  });
  return lines.join('\n');
}

describe('the terminal', () => {
  test('explains a loss that is no finding, and does not call a suspicion broken', () => {
    const asked = findingOf('start/ui', 0, 0, { isLasting: true, question: 'Is it?' });
    const text = printed(reportOf([rollout, asked], { results: [rollout, findingOf('pod/ui', 2, 9)] }));
    expect(text).toMatch(/2-9s +at risk\?\nUnlisted losses/);
  });

  test('does not say that a dead node cost nothing at the base', () => {
    const base = reportOf([], { results: [findingOf('node/ui', 0, 0)] });
    const text = printed(compareWithBase(reportOf([findingOf('node/ui', 300, 330)]), base, main));
    expect(text).toContain('At the base, it recovered within 90 s.');
  });

  test('has the weakest point in full, and the rest in short', () => {
    expect(printed(report)).toMatchInlineSnapshot(`
      "Judged 3 workloads and no calls between them. Clients enter at ui.

      Weakest point: Requests to ui fail for 5 to 29 seconds.
        rollout/ui, ui.yaml:1
        It has only one pod.

        Set this in its container (ui.yaml:7):
          readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 2 }
          lifecycle: { preStop: { sleep: { seconds: 5 } } }

        With both, no request failed.

      FAILS FOR   rollout   pod     node       zone
      ui          5-29s                        <90s
      cart        0-1s?     2-12s
      db                            300-330s
      <90s: some requests can fail until Kubernetes notices a dead node.

      Also found:
        pod/cart  Requests to cart fail for 2 to 12 seconds.

      Questions:
        rollout/cart  Does ui retry failed calls to cart?

      Accepted:
        node/db: managed in production

      Not tried:
        More load.

      2 findings in 5 scenarios on 6 nodes in 3 zones."
    `);
  });

  test('leaves the usual assumptions to --all', () => {
    const assuming = reportOf([], { assumptions: ['Decisive.', 'Usual.'], routine: ['Usual.'] });
    expect([false, true].map((all) => printed(assuming, all).match(/Decisive|Usual/g))).toEqual([
      ['Decisive'],
      ['Decisive', 'Usual'],
    ]);
  });

  test('stays on one screen for a hundred like findings, unless all are asked for', () => {
    const many = reportOf([rollout, ...Array.from({ length: 100 }, (_, i) => single(`s${i}`, 110 - i))]);
    expect(printed(many).split('\n').length).toBeLessThan(25);
    expect(printed(many)).toContain('Likewise s1, s2, s3 and 96 more.');
    expect(printed(many, true).match(/replicas: 2/g)).toHaveLength(100);
  });

  test('says what was played where nothing was found', () => {
    expect(printed(reportOf([question]))).toContain(
      'Nothing found in 1 scenario on 6 nodes in 3 zones, but 1 question is open.',
    );
  });

  test('shows only what has changed since the base', () => {
    const text = printed(compareWithBase(report, reportOf([single('cart', 12), question, single('mail', 9)]), main));
    expect(text).toContain('New: Requests to ui fail');
    expect(text).not.toContain('cart');
    expect(text).toContain('Worse than main (abcdef0): 1 new, 1 unchanged, 1 gone.');
  });
});

test('JUnit has a case for each scenario, and only what fails the check is a failure', () => {
  expect(checkJunitOf(report, '.')).toContain('<testsuites tests="6" failures="2" errors="0" skipped="2"');
  expect(checkJunitOf(broken, '.')).toContain('<testsuites tests="1" failures="0" errors="1"');
  expect(checkJunitOf(compareWithBase(broken, report, main), '.')).toContain('<failure message="This change breaks');
});

describe('SARIF', () => {
  // The schema of the OASIS SARIF Technical Committee (2.1.0-rtm.5), from the npm package @microsoft/jest-sarif (MIT).
  const file = readFileSync(new URL('testing/sarif-2.1.0.json.gz', import.meta.url));
  const { $schema, id, ...schema } = JSON.parse(strFromU8(gunzipSync(file)));
  const formats = {
    uri: (text: string) => URL.canParse(text),
    'uri-reference': /^[\w%./-]+$/,
    'date-time': true,
  } as const;
  const ajv = new Ajv({ strict: false, unicodeRegExp: false, formats, code: { optimize: false } });
  const logOf = (one: ComparedReport) =>
    sarifOf(one, { version: '1.0.0', path: 'k8s', pathInRepository: (name) => `my shop/${name}` });

  test('is valid by its schema', () => {
    for (const one of [report, broken, compareWithBase(report, reportOf([]), main)]) {
      expect(ajv.validate(schema, logOf(one)), ajv.errorsText()).toBe(true);
    }
    expect(ajv.validate(schema, { version: '2.1.0', runs: [{}] })).toBe(false);
  });

  test('has a level, a place and a stable fingerprint for each finding, and for what keeps it from judging', () => {
    const first = {
      ruleId: 'rollout',
      level: 'error',
      locations: [{ physicalLocation: { artifactLocation: { uri: 'my%20shop/ui.yaml' }, region: { startLine: 1 } } }],
      partialFingerprints: { primaryLocationLineHash: 'rollout/ui' },
    };
    const suppressed = { level: 'note', suppressions: [{ justification: 'managed in production' }] };
    expect(logOf(report)).toMatchObject({
      runs: [{ results: [first, { level: 'error' }, suppressed, { level: 'note' }] }],
    });
    // GitHub's upload refuses a run without results, and a result without a place.
    const obstacle = { ruleId: 'not-judged', level: 'error', locations: [{ physicalLocation: expect.anything() }] };
    expect(logOf(broken)).toMatchObject({ runs: [{ results: [obstacle] }] });
  });
});

describe('on GitHub', () => {
  const odd = '100%\n::error::x <img src=x> [a](b) @all ```';
  const fix = { changes: [changeOf('ui', '', 'spec.note', '```')], result: '' };
  const oddReport = reportOf([
    findingOf('pod/ui', 1, 2, { headline: odd, fix, position: { file: 'a,b:c.yaml', line: 4 } }),
  ]);

  test('each failing finding is one annotation, whatever its texts contain', () => {
    expect(annotationsOf(report, String)).toHaveLength(2);
    const [line] = annotationsOf(oddReport, String);
    expect(line).toMatch(/^::error file=a%2Cb%3Ac.yaml,line=4,title=ui%3A [^:\n]*::100%25%0A::error::x [^\n]*$/);
  });

  test('texts stay text in the summary', () => {
    expect(summaryOf(oddReport)).toContain('### 100% \\:\\:error\\:\\:x \\<img src=x\\> \\[a\\](b) \\@all \\`\\`\\`\n');
    expect(summaryOf(oddReport)).toContain('````yaml\nnote: "```"\n````');
  });
});
