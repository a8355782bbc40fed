/** Checks an application and its base with the same seed, cluster and calls, and then the update from one to the other. */

import { describeProblem, ManifestError } from '../cluster/manifests/problem.ts';
import type { Trial } from '../lab/runs/trial/run-trial.ts';
import { withChangedObjects } from './changes/account.ts';
import { ChangedTarget } from './changes/changed-target.ts';
import { type CheckInput, checkApplication } from './check-application.ts';
import { findLostServices } from './lost-services.ts';
import { type BaseCommit, type ComparedReport, compareWithBase, failingFindings, withCallsOf } from './report/base.ts';
import type { CheckReport } from './report/check-report.ts';
import { comparisonWithoutLuck } from './report/luck.ts';
import { checkUpdate } from './update/check-update.ts';
import { withDeployment } from './update/harm.ts';

/** The base of a pull request. */
export interface PullRequestBase {
  readonly commit: BaseCommit;
  /** Its manifests, or why they cannot be read; undefined where the commit has none of them. */
  readonly content:
    | Pick<CheckInput, 'manifests' | 'application' | 'release'>
    | { readonly obstacle: string }
    | undefined;
  /** The objects of both sides. By default, those of the two inputs, with no other target beside them. */
  readonly objects?: ChangedTarget | undefined;
  /** Checks the base, or returns the report of an earlier check with the same input. */
  readonly check: (input: CheckInput) => Promise<CheckReport>;
}

/**
 * Returns the report of the head, compared with that of the base, and with the outcome of each object that differs.
 * Fixes are only searched for if something is new or worse.
 *
 * @throws ManifestError for objects of the head that an API server refuses
 */
export async function checkPullRequest(input: CheckInput, pullRequest: PullRequestBase): Promise<ComparedReport> {
  const { content } = pullRequest;
  const base = content === undefined || 'obstacle' in content ? undefined : content;
  const { objects = new ChangedTarget({ name: '', base, head: input, accepted: input.accepted ?? {} }) } = pullRequest;
  const accounted = (report: ComparedReport) => withChangedObjects(report, objects, [{ base, head: input, report }]);
  const onFindings = (report: ComparedReport) => input.onFindings?.(accounted(report));
  return accounted(await compareSides({ ...input, onFindings }, pullRequest));
}

async function compareSides(input: CheckInput, { commit, content, check }: PullRequestBase): Promise<ComparedReport> {
  if (content === undefined || 'obstacle' in content) {
    const compared = (own: CheckReport) => compareWithBase(own, content, commit);
    return compared(await checkApplication({ ...input, onFindings: (own) => input.onFindings?.(compared(own)) }));
  }
  const play = playingOnce(input.play);
  const head = { ...input, play, application: withCallsOf(input.application, input.manifests, content.application) };
  const played = await checkApplication({ ...head, triesFixes: false });
  const lost = findLostServices(input, content);
  const report: CheckReport =
    lost.length === 0
      ? played
      : { ...played, verdict: 'not-judged', obstacles: lost, findings: [], questions: [], results: [] };
  const application = withCallsOf(content.application, content.manifests, input.application);
  const former = { manifests: content.manifests, release: content.release, deployer: input.deployer, application };
  const checkBase = (seed: number) => check({ ...former, cluster: report.cluster, seed, triesFixes: false, play });
  let base: CheckReport;
  try {
    base = await checkBase(report.seed);
  } catch (error) {
    if (!(error instanceof ManifestError)) throw error;
    return compareWithBase(report, { obstacle: error.problems.slice(0, 1).map(describeProblem).join() }, commit);
  }
  const compare = await comparisonWithoutLuck(report, base, commit, checkBase);
  const update = await checkUpdate(head, former, { head: report, base });
  const found = withDeployment(compare(report), update);
  const needsFixes = input.triesFixes && failingFindings(compare(report)).length > 0;
  if (!needsFixes) return found;
  input.onFindings?.(found);
  return withDeployment(compare(await checkApplication({ ...head, onFindings: undefined })), update);
}

/** The search for fixes begins with the runs of the first pass, and two sides without a difference have the same runs. */
export function playingOnce(play: CheckInput['play']): CheckInput['play'] {
  const trials = new Map<string, Map<string, Promise<Trial>>>();
  const texts = new WeakMap<object, string>();
  return (job, seed) => {
    const { manifests, story } = job.script;
    const objects = texts.get(manifests.first) ?? JSON.stringify(manifests.first.map(({ object }) => object));
    texts.set(manifests.first, objects);
    const own = trials.get(objects) ?? new Map<string, Promise<Trial>>();
    const key = JSON.stringify([seed, story]);
    const trial = own.get(key) ?? play(job, seed);
    trials.set(objects, own.set(key, trial));
    return trial;
  };
}
