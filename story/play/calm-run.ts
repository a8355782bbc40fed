/**
 * Plays a story without its steps, to learn which calls each server serves without faults. A run needs that if its faults
 * come before it has seen those calls, and a server then fails them.
 */

import { targetOf } from '../../protocol/client-history.ts';
import type { CallsRequest } from '../../protocol/messages/container.ts';
import type { Story } from '../format/story.ts';
import type { CalmRun } from '../invariants/clients/client-runs.ts';
import { CalmSurvey } from '../invariants/service/calm-survey.ts';
import type { Roles } from '../invariants/service/roles.ts';
import type { PreparedStory } from '../prepared-story.ts';
import { ClusterInvariants } from './cluster-invariants.ts';
import { newRun } from './play-story.ts';
import { silentReporter } from './run-reporter.ts';

/** By the objects of a story: its last calm runs, by all else that they depend on. The runs of a search share their objects. */
const played = new WeakMap<object, Map<string, ReadonlyMap<string, Roles>>>();
/** A search goes back and forth between its seeds. */
const keptRuns = 16;

/** Returns a function that plays the calm run of a story when it is first called. */
export function calmRunOf(script: PreparedStory): CalmRun {
  const { name, date, cluster, manifests } = script.story;
  let roles: ReadonlyMap<string, Roles> | undefined;
  return (target) => {
    if (roles !== undefined) return roles.get(target);
    const key = JSON.stringify([script.seed, date, { ...cluster, addons: cluster?.addons?.map(({ hash }) => hash) }]);
    const known = played.getOrInsertComputed(script.manifests.first, () => new Map());
    if (!known.has(key) && known.size >= keptRuns) known.clear();
    roles = known.getOrInsertComputed(key, () =>
      play({ ...script, story: { name, date, cluster, manifests } as Story }),
    );
    return roles.get(target);
  };
}

function play(script: PreparedStory): Map<string, Roles> {
  const invariants = new ClusterInvariants(script.story, { invariants: [] });
  const run = newRun(script, silentReporter, invariants);
  const { runs } = invariants.clients;
  const survey = new CalmSurvey();
  const { engine } = run.context;
  try {
    run.begin();
    while (!survey.isOver(runs.values())) {
      run.passUntil(() => false, 1000);
      for (const [address, targets] of survey.nextRequests(runs))
        engine.inject<CallsRequest>(address, 'calls.request', { targets });
    }
  } finally {
    engine.release();
  }
  return new Map([...runs.values()].map(({ settings, table }) => [targetOf(settings), table.roles]));
}
