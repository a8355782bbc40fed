/** Checks pull requests for a shop in this process, as `troupe check --base` does. */

import { checkApplication } from '../../check/check-application.ts';
import { checkPullRequest } from '../../check/pull-request.ts';
import type { ComparedReport } from '../../check/report/base.ts';
import type { CheckReport } from '../../check/report/check-report.ts';
import { readApplication } from '../../check/sources/read-application.ts';
import { manifestOf, type ShopObjects } from '../../check/testing/well-built-shop.ts';
import { filesInMemory } from '../../cluster/files/files.ts';
import { TrialPlayer } from '../../lab/runs/trial/trial-player.ts';
import { throwMistakes } from '../../story/parse-story.ts';

const player = new TrialPlayer();
const bases = new Map<string, Promise<CheckReport>>();

function read(objects: ShopObjects) {
  const side = readApplication(['shop.yaml'], { files: filesInMemory({ 'shop.yaml': manifestOf(objects) }) });
  throwMistakes(side.mistakes);
  return side;
}

/** Returns the report of a head, compared with that of its base. Each base is played once. */
export function judgePullRequest(base: ShopObjects, head: ShopObjects, seed = 1): Promise<ComparedReport> {
  return checkPullRequest(
    { ...read(head), seed, triesFixes: false, play: async (job, own) => player.play(job, own) },
    {
      commit: { ref: 'main', commit: '0000000' },
      content: read(base),
      check(input) {
        const key = JSON.stringify([base, input.application, input.cluster, input.seed]);
        const report = bases.get(key) ?? checkApplication(input);
        bases.set(key, report);
        return report;
      },
    },
  );
}
