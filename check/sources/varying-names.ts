/** Finds the Jobs whose names are not the same in each deployment, although they are in each rendering. */

import type { Files } from '../../cluster/files/files.ts';
import type { Manifest } from '../../cluster/manifests/manifests.ts';
import { readTextFile } from '../../cluster/manifests/text-file.ts';
import { FileError } from '../../protocol/text/file-error.ts';
import { identityOf } from './dump.ts';
import type { PipelineGaps } from './pipeline-gaps.ts';

/** The part of a name that may differ from one deployment to the next. */
export interface VaryingName {
  /** As the files write it: `${TAG}`. */
  readonly part: string;
  /** Whether the name has that part, and the part differs each time. */
  readonly isCertain: boolean;
}

const revision = '.Release.Revision';

/** Returns such names by `identityOf`. `charts` are the files that Helm has rendered. */
export function findVaryingNames(
  manifests: readonly Manifest[],
  charts: readonly string[],
  gaps: PipelineGaps,
  files: Files,
): Map<string, VaryingName> {
  const names = new Map<string, VaryingName>();
  for (const job of manifests.filter(({ object }) => object.kind === 'Job')) {
    const { name } = job.object.metadata;
    const placeholder = gaps.placeholderIn(name);
    // Without a cluster, Helm renders the revision as 1.
    const mayHaveRevision = charts.includes(job.position.file) && /(?<!\d)1(?!\d)/.test(name);
    const line = mayHaveRevision ? nameLineOf(job, gaps, files) : '';
    if (line?.includes(revision)) names.set(identityOf(job.object), { part: revision, isCertain: true });
    else if (placeholder !== undefined) names.set(identityOf(job.object), { part: placeholder, isCertain: false });
    else if (line === undefined || line.includes('{{'))
      names.set(identityOf(job.object), { part: revision, isCertain: false });
  }
  return names;
}

/** Returns the line of a template that names an object; undefined if it cannot be read. */
function nameLineOf({ position }: Manifest, gaps: PipelineGaps, files: Files): string | undefined {
  const { file, line = 1 } = gaps.sourceOf(position, 'metadata.name');
  try {
    const text = readTextFile(file, files).split('\n')[line - 1];
    return text?.trim().startsWith('name:') ? text : undefined;
  } catch (error) {
    if (error instanceof FileError) return undefined;
    throw error;
  }
}
