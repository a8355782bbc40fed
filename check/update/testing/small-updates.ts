/** Checks only the update between two sets of objects, without the scenarios of either side. */

import { filesInMemory } from '../../../cluster/files/files.ts';
import { withField } from '../../../cluster/manifests/field-values.ts';
import { TrialPlayer } from '../../../lab/runs/trial/trial-player.ts';
import { throwMistakes } from '../../../story/parse-story.ts';
import type { CheckInput } from '../../check-application.ts';
import { playingOnce } from '../../pull-request.ts';
import type { Deployer } from '../../setup/deployer.ts';
import { readApplication } from '../../sources/read-application.ts';
import { manifestOf, type ShopObjects } from '../../testing/well-built-shop.ts';
import { checkUpdate } from '../check-update.ts';

const player = new TrialPlayer();
const play = playingOnce(async (job, seed) => player.play(job, seed));
const cluster = { nodes: 1, zones: 1 };

/** Sets fields by their paths, or removes them with null. `web.`, `pod.` and `container.` lead into the Deployment web. */
export function withEdits(objects: ShopObjects, edits: Readonly<Record<string, unknown>>): ShopObjects {
  return Object.entries(edits).reduce((before, [field, value]) => {
    const path = field
      .replace(/^container\./, 'pod.spec.containers.0.')
      .replace(/^pod\./, 'web.spec.template.')
      .replace(/^web\./, 'deployment/web.');
    return withField(
      before,
      path.split('.').map((step) => (/^\d+$/.test(step) ? Number(step) : step)),
      value,
    );
  }, objects);
}

/** Reads objects as if a chart had rendered them. */
export function inputOfObjects(objects: ShopObjects, deployer: Deployer): CheckInput {
  const read = readApplication(['all.yaml'], { files: filesInMemory({ 'all.yaml': manifestOf(objects) }) });
  throwMistakes(read.mistakes);
  return {
    ...read,
    release: read.release && { ...read.release, charts: ['all.yaml'] },
    deployer,
    cluster,
    play,
    triesFixes: false,
  };
}

/** Both sides are taken to have no weak point. */
export function checkSmallUpdate(base: ShopObjects, head: ShopObjects, deployer: Deployer) {
  const side = { verdict: 'nothing-found', cluster, seed: 1, results: [], findings: [], questions: [] } as const;
  return checkUpdate(inputOfObjects(head, deployer), inputOfObjects(base, deployer), { base: side, head: side });
}
