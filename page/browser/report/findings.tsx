/** The results of a lab: the verdict, the main numbers, why seeds failed, and what was expected, done and exercised. */

import type { SeenCount } from '../../../lab/runs/report/coverage-summary.ts';
import type { Distribution } from '../../../lab/runs/trial/summary.ts';
import { verdictSuffix } from '../../../story/assumptions/wording.ts';
import { withoutCauses } from '../../../story/report/incomplete-lines.ts';
import { optionOf } from '../../../story/variant-choice.ts';
import type { ReportContents } from '../../exported/report-contents.ts';
import { Command } from '../command.tsx';
import { Answers } from '../failures/answer-parts.tsx';
import { AssumptionList } from '../outcome/assumption-list.tsx';
import { IncompleteCauses } from '../outcome/incomplete-causes.tsx';
import { CallsFigure } from './calls-figure.tsx';
import { ContradictionFigure } from './contradiction-figure.tsx';
import { countOf, formatLength, formatPercent, formatValue } from './number-text.ts';

/** The number of seeds that are listed for each reason. */
const seedsListed = 24;

interface ReportProps {
  readonly report: ReportContents;
}

/** Returns the lab's result, as in its last line on a terminal. */
function describeResult({ missing, summary }: ReportContents) {
  const { played, failed, incomplete, sometimes } = summary;
  const all = played === 1 ? 'the seed' : `all ${countOf(played, 'seed')}`;
  const rest = missing > 0 ? `; ${missing.toLocaleString('en')} were not run` : '';
  if (failed > 0) {
    const those = failed === played ? all : `${countOf(failed, 'seed')} of ${played.toLocaleString('en')}`;
    return { word: '✗ Failed', look: 'has-failed', how: `${those} failed${rest}` };
  }
  if (missing > 0)
    return { word: '– Stopped', look: '', how: `${incomplete ? 'no seed failed' : `${all} passed`}${rest}` };
  const unseen = sometimes.filter(({ trials }) => trials === 0).map(({ what }) => what);
  if (unseen.length === 0 && incomplete !== undefined) {
    const how = `no seed failed, but ${incomplete.trials.toLocaleString('en')} of ${countOf(played, 'seed')} did not test the claims`;
    return { word: '– Incomplete', look: 'is-incomplete', how };
  }
  if (unseen.length === 0)
    return { word: '✓ Passed', look: 'has-passed', how: `${all} passed${verdictSuffix(summary, ', ')}` };
  const how = `no seed failed, but these "sometimes" conditions were never true: ${unseen.join(', ')}`;
  return { word: '✗ Failed', look: 'has-failed', how };
}

/** Draws the verdict, the question and the main numbers. */
export function Verdict({ report }: ReportProps) {
  const { name, about, file, set, seeds, summary, troupe } = report;
  const { word, look, how } = describeResult(report);
  const options = [file, seeds, ...set.map((one) => optionOf(one)), `Troupe ${troupe}`];
  const recovery = summary.measures.find((measure) => measure.name === 'recovery');
  const [answered] = summary.measures.filter(({ unit }) => unit === 'share').sort((a, b) => a.worst - b.worst);
  return (
    <header>
      <p class="verdict">
        <b class={`badge ${look}`}>{word}</b> {how}
      </p>
      <h1>{name}</h1>
      {about !== undefined && <p class="question">{about}</p>}
      <p class="about">{options.join(' · ')}</p>
      <IncompleteCauses incomplete={summary.incomplete} />
      {withoutCauses(summary.warnings, summary.incomplete).map(({ text }) => (
        <p key={text}>Warning: {text}</p>
      ))}
      <AssumptionList assumptions={withoutCauses(summary.assumptions, summary.incomplete)} />
      <dl class="tiles">
        <Tile name="Resilience score" value={formatPercent(summary.score.share)}>
          {countOf(summary.score.claims.filter(({ weight }) => weight > 0).length, 'expectation')}, by weight
        </Tile>
        {recovery !== undefined && (
          <Tile name="Recovery" value={recovery.median === 0 ? 'immediately' : formatLength(recovery.median)}>
            median; {describeSlowest(recovery)}
          </Tile>
        )}
        {answered !== undefined && (
          <Tile name="Requests answered" value={formatPercent(answered.median)}>
            median; worst {formatPercent(answered.worst)} (seed {answered.worstSeed})
          </Tile>
        )}
      </dl>
    </header>
  );
}

function describeSlowest({ p99, measured }: Distribution): string {
  const never = measured.filter(({ value }) => value === null).length;
  return never > 0 ? `never with ${countOf(never, 'seed')}` : `99% within ${formatLength(p99)}`;
}

function Tile({ name, value, children }: { name: string; value: string; children: preact.ComponentChildren }) {
  return (
    <div>
      <dt>{name}</dt>
      <dd>{value}</dd>
      <dd class="about">{children}</dd>
    </div>
  );
}

/** Lists why seeds failed. `show` shows one of the runs. */
export function Failures({ report, show }: ReportProps & { show: (run: number) => void }) {
  const lookAt = (run: number | undefined, text: string) =>
    run !== undefined && (
      <button type="button" onClick={() => show(run)}>
        {text}
      </button>
    );
  return (
    <>
      {report.failures.map(({ what, seeds, replay, run, answers, smallest, contradiction, calls }) => (
        <article class="failure" key={what}>
          <h3>✗ {what}</h3>
          <p>
            {countOf(seeds.length, 'seed')}: {seeds.slice(0, seedsListed).join(', ')}
            {seeds.length > seedsListed && ` and ${countOf(seeds.length - seedsListed, 'other')}`}
          </p>
          {answers && <Answers answers={answers} isFinal />}
          {contradiction && <ContradictionFigure contradiction={contradiction} />}
          {calls && <CallsFigure calls={calls} />}
          <Command text={replay} />
          {lookAt(run, `View seed ${seeds[0]}`)}
          {smallest !== undefined && (
            <>
              <h4>The smallest story that fails for the same reason</h4>
              <p class="about">
                Removed: {smallest.loss}.{smallest.isCutShort && ' There may be a smaller one.'}
              </p>
              {/* The first lines of the text repeat what the page already says. */}
              <pre>{smallest.text.replace(/^(#.*\n)+\n/, '')}</pre>
              <Command text={smallest.command} />
              {lookAt(smallest.run, 'View it')}
            </>
          )}
        </article>
      ))}
    </>
  );
}

/** Lists the expectations, and how often each was met. */
export function Expectations({ report }: ReportProps) {
  const { score, played, sometimes } = report.summary;
  const rows = score.claims.map(({ what, weight, held }) => [
    `${held === played ? '✓' : '✗'} ${what}`,
    weight > 0 ? weight : '–',
    <Share key={what} part={held} whole={played} text={formatPercent(held / played)} />,
  ]);
  const shown = sometimes.map(({ what, trials }) => [
    `${trials === 0 ? '✗' : '✓'} ${what}`,
    trials === 0 ? 'none' : trials.toLocaleString('en'),
  ]);
  return (
    <>
      <Table heads={['Expected', 'Weight', 'Held in']} rows={rows} />
      {shown.length > 0 && <Table heads={['Expected sometimes', 'Seeds']} rows={shown} />}
    </>
  );
}

/** Lists the faults that were injected. */
export function Faults({ report }: ReportProps) {
  const rows = report.summary.faults.map(({ what, times, trials, touched, unit, idle }) => [
    what,
    times.toLocaleString('en'),
    trials.toLocaleString('en'),
    `${countOf(touched, unit.slice(0, -1), unit)}${idle === 0 ? '' : `; ${countOf(idle, 'time')} without effect`}`,
  ]);
  return <Table heads={['Fault', 'Times', 'Seeds', 'Touched']} rows={rows} />;
}

/** Lists the measurements, and says why requests have failed. */
export function Measures({ report }: ReportProps) {
  const rows = report.summary.measures.map(({ name, unit, trials, median, p90, p99, worst, worstSeed }) => [
    name,
    trials,
    ...[median, p90, p99].map((value) => formatValue(unit, value)),
    `${formatValue(unit, worst)} (seed ${worstSeed})`,
  ]);
  return (
    <>
      <Table heads={['Measured', 'Seeds', 'Median', '90%', '99%', 'Worst']} rows={rows} />
      {report.summary.waits.map((sentence) => (
        <p key={sentence}>{sentence}</p>
      ))}
    </>
  );
}

/** Shows the coverage of each component. What no seed has shown can be opened. */
export function Coverage({ report }: ReportProps) {
  return (
    <div class="components">
      {report.exercised.map(({ component, states, transitions }) => {
        const never = [...states.never, ...transitions.never];
        return (
          <details key={component}>
            <summary>
              <span>{component}</span>
              <SeenShare count={states} unit="states" />
              <SeenShare count={transitions} unit="transitions" />
            </summary>
            {never.length === 0 ? 'Everything was covered.' : 'Never covered:'}
            <ul>
              {never.map((what) => (
                <li key={what}>{what}</li>
              ))}
            </ul>
          </details>
        );
      })}
    </div>
  );
}

function SeenShare({ count: { seen, never }, unit }: { count: SeenCount; unit: string }) {
  const all = seen + never.length;
  return <Share part={seen} whole={Math.max(1, all)} text={`${seen} of ${all} ${unit}`} rest="unseen" />;
}

interface ShareProps {
  readonly part: number;
  readonly whole: number;
  readonly text: string;
  /** The class of what is missing. */
  readonly rest?: 'failed' | 'unseen';
}

function Share({ part, whole, text, rest = 'failed' }: ShareProps) {
  return (
    <span class="share">
      <svg viewBox="0 0 100 10" preserveAspectRatio="none" aria-hidden="true">
        <rect class={rest} width="100" height="10" />
        <rect class="answered" width={(part / whole) * 100} height="10" />
      </svg>
      {text}
    </span>
  );
}

function Table({ heads, rows }: { heads: readonly string[]; rows: readonly (readonly preact.ComponentChild[])[] }) {
  return (
    <div class="wide">
      <table>
        <thead>
          <tr>
            {heads.map((head) => (
              <th key={head}>{head}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr key={String(row[0])}>
              {row.map((cell, i) => (
                <td key={heads[i]}>{cell}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
