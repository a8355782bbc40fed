/** Checks small repositories and their changes in this process. Equal runs are played once. */

import { TrialPlayer } from '../../lab/runs/trial/trial-player.ts';
import { TargetsCheck, type TargetsInput } from '../check-targets.ts';
import { playingOnce } from '../pull-request.ts';
import { conclusionOf } from '../report/base.ts';
import type { CheckReport } from '../report/check-report.ts';
import { findChangedTargets } from '../targets/changed-targets.ts';
import type { TargetChoice } from '../targets/target-choice.ts';
import { choiceIn, type RepositoryTexts } from './small-repositories.ts';

const player = new TrialPlayer();
const play = playingOnce(async (job, seed) => player.play(job, seed));
const reports = new Map<string, Promise<CheckReport>>();
const cached: NonNullable<TargetsInput['cached']> = (inputs, check) =>
  reports.getOrInsertComputed(JSON.stringify(inputs), check);

/** Runs a check, and interrupts it once it has failed, as Ctrl-C does before the fixes. */
export function checkUntilFailed(choice: TargetChoice, more: Partial<TargetsInput> = {}) {
  const user = new AbortController();
  return new TargetsCheck(choice, {
    cluster: { nodes: 2 },
    cached,
    signal: user.signal,
    play: (job, seed) => (user.signal.aborted ? Promise.reject(user.signal.reason) : play(job, seed)),
    onFindings: (report) => conclusionOf(report) === 'failed' && user.abort(),
    ...more,
  }).run();
}

/** Checks some edits of a repository against its former files. */
export async function checkChange(before: RepositoryTexts, edits: RepositoryTexts) {
  const base = choiceIn(before, { isOffline: true });
  const head = choiceIn({ ...before, ...edits }, { isOffline: true });
  const changes = { ...findChangedTargets(head, base, Object.keys(edits)), commit: { ref: 'main', commit: 'a' } };
  return checkUntilFailed(head, { changes });
}
