/** Writes the refusal of a story, with the commands that start a cluster on which it can play. */

import { InputError } from '../../../protocol/text/input-error.ts';
import { shellQuote } from '../../../protocol/text/shell-quote.ts';
import type { PreparedStory } from '../../prepared-story.ts';
import { controlPlaneOf } from '../../story-cluster.ts';
import { variantIn } from '../../variant-choice.ts';
import type { Misfit } from './cluster-fit.ts';

/** Returns the error for a story that does not fit. `isOnNats` is whether the cluster has hosts. */
export function refusalOf(story: PreparedStory, misfits: readonly Misfit[], isOnNats: boolean): InputError {
  const last = misfits.findLast(({ fix }) => fix === undefined);
  const fix = `start a cluster that fits: ${fittingCommands(story, isOnNats).join('; on another machine: ')}`;
  return new InputError(misfits.map((one) => ({ file: story.file, ...one, ...(one === last && { fix }) })));
}

function fittingCommands({ file, story, set }: PreparedStory, isOnNats: boolean): string[] {
  const ofVariant = Object.entries(story.variants?.[variantIn(set) ?? '']?.set ?? {});
  const changes = [...ofVariant.map(([path, value]) => `${path}=${JSON.stringify(value)}`), ...set];
  const options = changes.filter((one) => one.startsWith('cluster.')).map((one) => `--set ${shellQuote(one)}`);
  // Manifests and modules have no file that `--config` can read.
  const isReadable = story.cluster !== undefined && /^\S+\.(ya?ml|json)$/.test(file);
  const base = isReadable
    ? `--config ${shellQuote(file)}`
    : `--set ${shellQuote(`cluster.nodes=${JSON.stringify(story.cluster?.nodes ?? 3)}`)}`;
  const up = ['troupe up', base, ...options].join(' ');
  if (!isOnNats) return [up];
  const { dns, ...replicas } = controlPlaneOf(story.cluster);
  const addons = (story.cluster?.addons ?? []).map((one) => ` --addon ${shellQuote(one.file)}`).join('');
  const joins = Array.from(
    { length: Math.max(...Object.values(replicas)) - 1 },
    (_, i) => `troupe cluster join --role control-plane --name control-${i + 2}${addons} --nats URL`,
  );
  return [`${up} --nats URL`, ...joins];
}
