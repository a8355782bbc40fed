/** Checks an application: starts it, plays the scenarios under both guesses, and searches for fixes. */

import { dryRunManifests } from '../cluster/manifests/dry-run.ts';
import { ManifestError } from '../cluster/manifests/manifests.ts';
import type { DeployedWorkload } from '../story/application/play/workloads.ts';
import { findAssumptions, findNotTried } from './findings/caveats.ts';
import { judge, judgeMistakes } from './findings/judge.ts';
import { describeLuckyRuns } from './findings/lucky-runs.ts';
import { FixSearch, type VerifiedFix } from './fixes/fix-search.ts';
import type { WiringMistake } from './mistakes/mistake.ts';
import type { CheckReport, Obstacle } from './report/check-report.ts';
import { abruptStops } from './scenarios/abrupt-stops.ts';
import { isSignificant } from './scenarios/losses.ts';
import { BrokenRun, keyOf, type Losses, ScenarioPlayer } from './scenarios/scenario-player.ts';
import { TestBed } from './setup/test-bed.ts';
import type { CheckInput } from './start/check-input.ts';
import { repairApplication } from './start/repaired-application.ts';
import { type BrokenPart, findWorkingPart, isObstacle, mistakesOf } from './start/working-part.ts';
import { AutoscalerCheck } from './update/autoscalers.ts';
import { checkInstall } from './update/check-install.ts';
import { withDeployment } from './update/harm.ts';
import { readRelease } from './update/release.ts';

export type { CheckInput };

/** The most pods that a check plays. Its time grows with the pods times the length of the longest rollout. */
export const podsMax = 1000;

/** Checks an application. @throws ManifestError for objects that an API server refuses */
export async function checkApplication(input: CheckInput): Promise<CheckReport> {
  const install = await checkInstall(input);
  const onFindings = (report: CheckReport) => input.onFindings?.(withDeployment(report, install));
  return withDeployment(await checkRunning({ ...input, onFindings }), install);
}

async function checkRunning(input: CheckInput): Promise<CheckReport> {
  const { application, accepted = {}, seed = 1, play, onProgress = () => {} } = input;
  const { written, seen, checked, deployed } = repairApplication(input);
  const { flows, cluster } = checked;
  const { notes = [], details = [] } = input;
  const empty = {
    application,
    cluster,
    seed,
    findings: [],
    questions: [],
    results: [],
    notTried: [],
    assumptions: [...notes, ...details],
    routine: details,
  };
  // What is known to be wrong is a finding, even if nothing can be played.
  const notJudged = (obstacles: Obstacle[], mistakes: readonly WiringMistake[] = seen): CheckReport => {
    const judged = judgeMistakes({ mistakes, flows, accepted });
    const isBroken = judged.findings.some((one) => one.scenario === 'start' && one.accepted === undefined);
    if (!isBroken && obstacles.length > 0) return { verdict: 'not-judged', ...empty, obstacles };
    const notTried = obstacles.map(({ what }) => `Faults: ${what}.`);
    return { verdict: 'found', ...empty, ...judged, obstacles: [], notTried };
  };

  const pods = deployed.reduce((sum, { replicas = cluster.nodes }) => sum + replicas, 0);
  if (pods > podsMax)
    return notJudged([
      {
        what: `the application has ${pods} pods, and a check simulates at most ${podsMax}`,
        fix: 'check its parts one by one, or an overlay with fewer replicas',
      },
    ]);
  const problems = dryRunManifests(new TestBed(checked, 'harsh').objects);
  if (problems.length > 0) throw new ManifestError(problems);

  const player = new ScenarioPlayer(play, onProgress);
  try {
    player.beginStage('starting the application');
    const { playable, broken } = await findWorkingPart(checked, player, seed);
    const mistakes = [...seen, ...mistakesOf(broken, written)];
    if (playable === undefined) return notJudged(broken.filter(isObstacle).map(obstacleOf), mistakes);
    const leftOut = broken.filter(({ isNeeded }) => !isNeeded).map(leftOutPartOf);
    player.beginStage('simulating faults');
    const beds = { kind: new TestBed(playable.bed.checked, 'kind'), harsh: playable.bed };
    const [harsh, kind] = await Promise.all([player.measure(beds.harsh, seed), player.measure(beds.kind, seed)]);
    const losses = { kind, harsh };
    mistakes.push(...(await new AutoscalerCheck(beds.kind, readRelease(input).deployer, player, seed).findMistakes()));
    const notTried: string[] = [];
    const pods = await player.podsOf(beds.harsh, seed);
    const reportWith = (fixes: ReadonlyMap<string, VerifiedFix>, abrupt: ReadonlySet<string>): CheckReport => {
      const judged = judge({ bed: beds.harsh, pods, losses, fixes, abrupt, seed, accepted, mistakes, flows, written });
      const skipped = findNotTried(beds.harsh, judged.results);
      const assumed = findAssumptions(beds.harsh, application, playable.trial, abrupt);
      return {
        verdict: judged.findings.length > 0 ? 'found' : 'nothing-found',
        ...empty,
        ...judged,
        obstacles: [],
        leftOut,
        notTried: [...notTried, ...skipped.decisive, ...skipped.routine],
        assumptions: [
          ...leftOut.map(({ what }) => `Left out, since ${what}.`),
          ...(seen.some(({ repairs }) => repairs)
            ? ['The faults were simulated as if the selectors, ports and keys in question worked.']
            : []),
          ...notes,
          ...assumed.decisive,
          ...describeLuckyRuns(beds.harsh, losses.harsh),
          ...details,
          ...assumed.routine,
        ],
        routine: [...skipped.routine, ...details, ...assumed.routine],
      };
    };
    let fixes = new Map<string, VerifiedFix>();
    if (input.triesFixes) input.onFindings?.(reportWith(fixes, new Set()));
    try {
      if (input.triesFixes) fixes = await new FixSearch(beds.harsh, player, seed, losses).search();
    } catch (error) {
      if (!(error instanceof BrokenRun)) throw error;
      notTried.push(`Fixes: with them, ${error.message}.`);
    }
    return reportWith(fixes, await playAbruptStops(beds.harsh, losses.harsh, fixes, player, seed));
  } catch (error) {
    if (!(error instanceof BrokenRun)) throw error;
    return notJudged([{ what: error.message, fix: 'watch the story to see why', story: error.story }]);
  }
}

/** Returns the workloads whose rollouts are clean, as they are or with their fix, only if they finish their requests. */
async function playAbruptStops(
  bed: TestBed,
  losses: Losses,
  fixes: ReadonlyMap<string, VerifiedFix>,
  player: ScenarioPlayer,
  seed: number,
): Promise<Set<string>> {
  const isClean = (workload: DeployedWorkload) => {
    const loss = losses.get(keyOf('rollout', workload));
    const fix = fixes.get(workload.name);
    const isFixed = fix?.resolved.has('rollout') === true && fix.remainingLoss === undefined;
    return isFixed || (loss !== undefined && !isSignificant(loss));
  };
  const names = bed.workloads
    .filter((one) => one.onSigterm !== 'finish' && one.role !== 'store' && bed.flowsTo(one).length > 0 && isClean(one))
    .map(({ name }) => name);
  if (names.length === 0) return new Set();
  const changes = names.flatMap((name) => fixes.get(name)?.forRollout ?? []);
  return player.findAbrupt(abruptStops(bed.checked, changes, names), seed);
}

function leftOutPartOf(part: BrokenPart) {
  return { ...obstacleOf(part), name: part.name, ...(part.kind === 'no-pods' && { isScaledToZero: true }) };
}

function obstacleOf({ what, fix, position, story }: Obstacle): Obstacle {
  return { what, fix, ...(position && { position }), ...(story && { story }) };
}
