/** Gives the workloads of a story the calls and start times that its application file describes. */

import { isAbsolute, join } from 'node:path';
import { programAnnotation } from '../protocol/container-program.ts';
import type { Mistake } from '../protocol/text/input-error.ts';
import { learnApplication } from './application/learn/learn-application.ts';
import { withApplication } from './application/play/programs.ts';
import { findWorkloads, keyOfObject, objectNameOf } from './application/play/workloads.ts';
import { readApplicationFile } from './application-file.ts';
import type { Story } from './format/story.ts';
import type { StoryManifests, ValidManifest } from './story-manifests.ts';
import type { StoryPlace } from './story-place.ts';
import type { YamlSource } from './yaml-source.ts';

/** The manifests of a story with the programs of its application. */
interface DescribedManifests {
  readonly manifests: StoryManifests;
  /** The file that was read. */
  readonly applicationFile?: string;
  readonly warnings: readonly Mistake[];
}

/** Returns valid manifests with the programs in the annotations of their pods, so that a run needs no file. */
export function withStoryApplication(
  source: YamlSource,
  manifests: StoryManifests,
  { application }: Story,
  { folder, files }: StoryPlace,
  mistakes: Mistake[],
): DescribedManifests {
  if (application === undefined || mistakes.length > 0) return { manifests, warnings: [] };
  const { file, guesses = 'kind' } = typeof application === 'string' ? { file: application } : application;
  const applicationFile = isAbsolute(file) ? file : join(folder, file);
  if (files.kindOf(applicationFile) !== 'file')
    mistakes.push(
      source.mistake(
        ['application'],
        `there is no file ${applicationFile}`,
        'troupe check writes it; the path is relative to the story',
      ),
    );
  const { known } = (mistakes.length === 0 && readApplicationFile(applicationFile, files, mistakes)) || {};
  if (known === undefined) return { manifests, warnings: [] };

  const byKey = (some: readonly ValidManifest[]) =>
    new Map(some.map((one) => [keyOfObject(objectNameOf(one)), { ...one, locate: () => one.position }]));
  // Of an object that steps apply again, the first version says what the application is.
  const all = byKey([...manifests.applied.values(), manifests.first].flat());
  const learnt = learnApplication({ manifests: [...all.values()], known });
  const describe = (some: readonly ValidManifest[]): ValidManifest[] => {
    const versions = [...new Map([...all, ...byKey(some)]).values()];
    // A pod that describes its own program keeps it.
    const workloads = findWorkloads(learnt.application, versions).filter(
      ({ pod }) => !pod.metadata?.annotations?.[programAnnotation],
    );
    const keys = new Set(workloads.map(({ object }) => keyOfObject(object)));
    const described = byKey(withApplication(versions, learnt.application, guesses));
    return some.map((one) => {
      const key = keyOfObject(objectNameOf(one));
      return keys.has(key) ? { ...one, object: described.get(key)?.object ?? one.object } : one;
    });
  };
  const applied = new Map([...manifests.applied].map(([action, some]) => [action, describe(some)]));
  const warnings = learnt.notes.map((note) => source.mistake(['application'], note.replace(/\.$/, '')));
  return { manifests: { ...manifests, first: describe(manifests.first), applied }, applicationFile, warnings };
}
