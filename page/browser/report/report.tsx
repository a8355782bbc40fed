/** The script of a file: the report of a check, that of a lab with the page of a run in it, or that page alone. */

import { signal } from '@preact/signals';
import { render } from 'preact';
import { useRef } from 'preact/hooks';
import type { ReportContents } from '../../exported/report-contents.ts';
import type { AddressState } from '../address-state.ts';
import { Command } from '../command.tsx';
import { hasEmbedded, readEmbedded } from '../data-elements.ts';
import { EmbeddedRun } from '../embedded-run.ts';
import { graphPart } from '../graph/run-graph.tsx';
import { Header } from '../header.tsx';
import { KeyHelp, listenToKeys } from '../keys.tsx';
import { answerFromFile } from '../messages/embedded-diagrams.ts';
import { RunAssumptions } from '../outcome/assumption-list.tsx';
import { assumptionsOffer, outcomeOffer } from '../outcome/outcome-offers.ts';
import { StoryOutcome } from '../outcome/story-outcome.tsx';
import { followAddress } from '../page-address.ts';
import { offerParts } from '../page-parts.tsx';
import { Panel } from '../panel/panel.tsx';
import type { SourceOpener } from '../run-source.ts';
import { drawLines, Stage } from '../stage/stage.tsx';
import { TimeBar } from '../time/time-bar.tsx';
import { beginAnew, connection, track } from '../viewer.ts';
import { WholePage } from '../whole-page.tsx';
import { CheckPage } from './check/check-page.tsx';
import { DistributionFigure } from './distribution.tsx';
import { Coverage, Expectations, Failures, Faults, Measures, Verdict } from './findings.tsx';
import { formatPercent } from './number-text.ts';
import { Section } from './section.tsx';

/** The number of the run that is shown. */
const shownRun = signal(0);

/** How long the first fault lasts when a run is shown, in ms: by then most faults have effects. */
const faultShownMs = 20_000;

const openSource: SourceOpener = (name, listener) => new EmbeddedRun(name, listener);

function openRun(number: number): void {
  location.hash = String(number);
}

/** Begins the run of an address, unless it is shown already. */
function opensOtherRun({ token }: AddressState): boolean {
  if (Number(token) === shownRun.value || !(connection instanceof EmbeddedRun)) return false;
  shownRun.value = Number(token);
  beginAnew();
  void connection.open(token);
  return true;
}

/** A run that has passed opens during its first fault, which is where it becomes interesting. */
function firstMomentOf(): number {
  const [{ fromMs = 0, toMs = track.endMs } = {}] = track.faults.values();
  return fromMs + Math.min(faultShownMs, (toMs - fromMs) / 2);
}

/** The page of one of the runs, as `troupe run --page` shows it. */
function RunSection({ report: { runs } }: { report: ReportContents }) {
  const run = runs[shownRun.value];
  return (
    <section>
      <h2>One run over time</h2>
      <label>
        Run{' '}
        <select value={shownRun.value} onChange={(event) => openRun(event.currentTarget.selectedIndex)}>
          {runs.map(({ name, why }, i) => (
            <option key={name} value={i}>
              {name}: {why.join('; ')}
            </option>
          ))}
        </select>
      </label>
      {run?.passed && <p>✓ It passed.</p>}
      {run?.passed === false && run.reasons.length === 0 && <p>Nothing failed, but it is incomplete.</p>}
      {run?.reasons.map((what) => (
        <p key={what} class="wrong">
          ✗ {what}
        </p>
      ))}
      {run !== undefined && <Command text={run.replay} />}
      <RunPage />
    </section>
  );
}

function RunPage() {
  const hasKeys = useRef(false);
  return (
    <div
      class="page"
      ref={(element) => {
        if (element === null || hasKeys.current) return;
        hasKeys.current = true;
        listenToKeys(element);
      }}
    >
      <Header />
      <main>
        <Stage />
        <Panel />
      </main>
      <TimeBar />
    </div>
  );
}

function ReportPage({ report }: { report: ReportContents }) {
  const { summary, failures, runs, exercised } = report;
  const failed = new Set(failures.flatMap(({ seeds }) => seeds));
  const parts = exercised.flatMap(({ states, transitions }) => [states, transitions]);
  const seen = parts.reduce((sum, part) => sum + part.seen, 0);
  const all = parts.reduce((sum, { never }) => sum + never.length, seen);
  const show = (run: number) => {
    document.querySelector('.page')?.scrollIntoView({ behavior: 'smooth', block: 'end' });
    openRun(run);
  };
  return (
    <>
      <Verdict report={report} />
      {failures.length > 0 && (
        <Section
          title="Why seeds failed"
          about="Seeds are grouped by the reason they failed. The explanation is for the smallest of them, which the command repeats exactly."
        >
          <Failures report={report} show={show} />
        </Section>
      )}
      {summary.score.claims.length > 0 && (
        <Section
          title="What was expected"
          about="The resilience score is the weighted share of these that held, averaged over all seeds. A run that could not finish, is incomplete, or violated an invariant, counts as 0%."
        >
          <Expectations report={report} />
        </Section>
      )}
      {runs.length > 0 && <RunSection report={report} />}
      {summary.measures.length > 0 && (
        <Section
          title={summary.played < 2 ? 'What was measured' : 'Across all seeds'}
          about="Recovery is the time from the end of the last fault until the cluster had healed and clients were answered again; an outage after an edit counts in full. “Never” means not before the story ended. Orange: seeds that failed."
        >
          {summary.played > 1 && (
            <div class="distributions">
              {summary.measures.map((one) => (
                <DistributionFigure key={one.name} distribution={one} failed={failed} />
              ))}
            </div>
          )}
          <Measures report={report} />
        </Section>
      )}
      <Section
        title="What was done to the cluster"
        about={summary.faults.length > 0 ? 'Faults that took effect, summed over all seeds.' : 'No fault was injected.'}
      >
        {summary.faults.length > 0 && <Faults report={report} />}
      </Section>
      {all > 0 && (
        <Section
          title="What was exercised"
          about={`The states and transitions of the components: ${formatPercent(seen / all)} of them were covered. Open a component to see what no seed has tested.`}
        >
          <Coverage report={report} />
        </Section>
      )}
      <KeyHelp />
    </>
  );
}

async function showReport(root: Element): Promise<void> {
  const report = await readEmbedded<ReportContents>('report');
  if (report.runs.length > 0) {
    followAddress({ openSource, onFrame: drawLines, opensOtherRun, firstMomentOf });
    shownRun.value = Number(connection.name);
  }
  render(<ReportPage report={report} />, root);
}

const root = document.querySelector('.root')!;
offerParts([
  { ...outcomeOffer, load: async () => StoryOutcome },
  { ...assumptionsOffer, load: async () => RunAssumptions },
  graphPart,
]);
if (hasEmbedded('check')) render(<CheckPage report={await readEmbedded('check')} />, root);
else if (document.body.classList.contains('report')) await showReport(root);
else {
  EmbeddedRun.answerDiagram = answerFromFile;
  render(<WholePage />, root);
  listenToKeys();
  followAddress({ openSource, onFrame: drawLines });
}
