/** A generated application with all fixes of `troupe check`, and what the report says that it can still lose. */

import { stringify } from 'yaml';
import type { CheckReport, ScenarioName } from '../../../check/report/check-report.ts';
import { distinctChanges } from '../../../check/report/object-changes.ts';
import { withChanges } from '../../../check/setup/test-bed.ts';
import { read } from '../../../check/sources/testing/small-files.ts';
import { checkHere } from '../../../check/testing/small-shop.ts';
import { textOf } from '../../../story/application/testing/small-applications.ts';
import { throwMistakes } from '../../../story/parse-story.ts';
import { drawCase } from './generated.ts';
import { measureCluster } from './measure.ts';
import { type ClusterStory, storyOf } from './stories.ts';

type DrawnCase = ReturnType<typeof drawCase>;

/** The disruption of a case, played on the fixed application. */
interface FixedStory extends ClusterStory {
  /** Where the report says that this disruption can still fail requests. */
  readonly warnings: readonly string[];
}

/** A check plays no short cuts, and says nothing about them. */
const scenarios: Readonly<Record<string, ScenarioName>> = { rollout: 'rollout', deletion: 'pod', drain: 'drain' };

/** Plays the fixed cases of some seeds on the real cluster, and prints what they lost. Returns whether all of that was foretold. */
export async function playFixed(seeds: readonly (number | string)[]): Promise<boolean> {
  const stories: FixedStory[] = [];
  for (const seed of seeds) {
    const story = await fixedStory(seed);
    console.error(`${seed}: ${story === undefined ? 'nothing to fix' : 'checked and fixed'}`);
    if (story !== undefined) stories.push(story);
  }
  const figures = await measureCluster(stories);
  const results = stories.map(({ name, warnings }) => {
    const lost = figures[name]?.failed?.visitors?.[1] ?? 0;
    console.log(`${name}\n  lost ${lost} requests; the report: ${warnings.join('; ') || 'no request fails'}`);
    return lost === 0 ? 'clean' : warnings.length > 0 ? 'said' : 'unsaid';
  });
  const count = (wanted: string) => results.filter((one) => one === wanted).length;
  console.log(
    `With the fixes, ${count('clean')} lost nothing, ${count('said')} lost what the report had said, and ${count('unsaid')} lost more.`,
  );
  return count('unsaid') === 0;
}

/** Checks the case of a seed. Returns undefined if the check offers no fix, or does not play its disruption. */
export async function fixedStory(seed: number | string): Promise<FixedStory | undefined> {
  const drawn = drawCase(seed);
  const scenario = scenarios[drawn.disruption];
  if (scenario === undefined) return undefined;
  const applicationFile = 'troupe-app.yaml';
  const files = { 'app.yaml': textOf([...drawn.parts.manifests]), [applicationFile]: factsOf(drawn) };
  const input = read(files, { applicationFile });
  throwMistakes(input.mistakes);
  const report = await checkHere(input);
  const changes = distinctChanges([...report.findings, ...report.questions].flatMap(({ fix }) => fix?.changes ?? []));
  if (changes.length === 0) return undefined;
  const manifests = withChanges(input, changes).map(({ object }) => object);
  return { ...storyOf(`fixed: ${seed}`, { ...drawn.parts, manifests }), warnings: warningsOf(report, scenario, drawn) };
}

/** Returns the `troupe-app.yaml` of a team that knows its programs. The time until a pod starts is left to be guessed. */
function factsOf({ workloads }: DrawnCase): string {
  const facts = workloads.map(({ name, startupMs, latencyMs, onSigterm }) => [
    name,
    { role: 'server', startup: `${startupMs}ms`, latency: `${latencyMs}ms`, onSigterm },
  ]);
  const calls = workloads.flatMap(({ name, next, client }) =>
    next === undefined
      ? []
      : [[name, { [next]: { need: 'required', port: 80, client: { like: client, timeout: '1s' } } }]],
  );
  const entries = { web: { port: 80, rate: '25/s' } };
  return stringify({ entries, workloads: Object.fromEntries(facts), calls: Object.fromEntries(calls) });
}

function warningsOf(report: CheckReport, scenario: ScenarioName, { target, workloads }: DrawnCase): string[] {
  // A drain moves the pods of every workload.
  const names = scenario === 'drain' ? workloads.map(({ name }) => name) : [target];
  const hasLost = (workload: string) =>
    report.results.some(
      (one) =>
        one.workload === workload &&
        one.loss.harsh > 0 &&
        (one.scenario === scenario || (scenario === 'drain' && one.scenario === 'pod')),
    );
  const inFindings = [...report.findings, ...report.questions].flatMap(({ key, workload, fix, ...one }) => {
    if (!names.includes(workload)) return [];
    if (fix?.needsGracefulShutdown) return [`${key} still fails requests in flight`];
    // The loss of one scenario can be part of the finding on another, but a dead node says nothing about rollouts.
    const isMeant = one.scenario === scenario || (scenario !== 'rollout' && hasLost(workload));
    return fix === undefined && isMeant ? [`${key} has no fix`] : [];
  });
  const isNamed = (sentence: string) => names.some((name) => sentence.split(/\W/).includes(name));
  return [
    ...inFindings,
    ...report.assumptions.filter((one) => one.includes('can lose a few requests') && isNamed(one)),
  ];
}
