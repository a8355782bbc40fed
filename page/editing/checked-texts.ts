/** Checks a story and manifests while they are written, with the words of `troupe run` and `kubectl apply`. */

import { filesInMemory } from '../../cluster/files/files.ts';
import { dryRunManifests } from '../../cluster/manifests/dry-run.ts';
import { type ManifestProblem, readManifests } from '../../cluster/manifests/manifests.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { parseStory } from '../../story/parse-story.ts';
import { mistakeOfProblem } from '../../story/story-manifests.ts';
import type { CheckedTexts, FoundMistake } from './editing-requests.ts';
import type { StoryFiles } from './story-files.ts';

/** Returns what is wrong with a story and its files. */
export function checkStory({ name, text, files }: StoryFiles): readonly FoundMistake[] {
  try {
    const { warnings } = parseStory(text, { file: name, folder: '', files: filesInMemory({ ...files, [name]: text }) });
    return warnings.map((warning) => ({ ...warning, isWarning: true }));
  } catch (error) {
    if (error instanceof InputError) return error.mistakes;
    throw error;
  }
}

/** Checks manifests for a cluster that runs. What they need may be there already. */
export function checkManifests(texts: Readonly<Record<string, string>>): CheckedTexts {
  const names = Object.keys(texts).filter((name) => texts[name]?.trim() !== '');
  const { manifests, problems } = readManifests(names, { files: filesInMemory(texts) });
  const found = [...problems, ...dryRunManifests(manifests)].filter((problem) => !mayBeThere(problem));
  return {
    mistakes: found.map(mistakeOfProblem),
    objects: manifests.map(({ kind, object }) => `${kind.kind} "${object.metadata.name}"`),
  };
}

/** Returns whether only a namespace or a definition is missing, which the cluster may have. */
function mayBeThere({ what, ofUnknownGroup }: ManifestProblem): boolean {
  return /^namespaces "[^"]*" not found$/.test(what) || ofUnknownGroup !== undefined;
}
