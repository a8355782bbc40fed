/** The results file of a lab: JSON with one trial a line, after a header. A lab that was stopped continues with it. */

import { createHash } from 'node:crypto';
import { appendFileSync, closeSync, existsSync, readFileSync, truncateSync } from 'node:fs';
import { openOutput } from '../../../cluster/files/output-file.ts';
import { completeLinesOf } from '../../../engine/disk/durable-files.ts';
import { outputKinds } from '../../../engine/disk/output-kinds.ts';
import { currentFingerprint } from '../../../engine/process/code-version.ts';
import { version } from '../../../engine/process/version.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import { InputError } from '../../../protocol/text/input-error.ts';
import { describeModule } from '../../../runtimes/modules/addon-module.ts';
import type { Story } from '../../../story/format/story.ts';
import { withoutNestedSecrets } from '../../../story/import/secrets.ts';
import type { PreparedStory } from '../../../story/prepared-story.ts';
import type { Trial } from './run-trial.ts';
import type { TrialJob } from './worker.ts';

/** The first line. It prevents mixing the results of different stories or versions of the code. */
export interface LabFileHeader {
  readonly type: 'lab';
  readonly format: 1;
  /** The story's path as the user wrote it, for people who read the file. */
  readonly file: string;
  /** A hash of the story with its manifests. */
  readonly story: string;
  /** A hash of Troupe's code. */
  readonly code: string;
  /** What `troupe lab compare` names as the difference between two labs. Older files do not have it. */
  readonly origin?: LabOrigin;
}

/** An open results file. */
export class ResultsFile {
  /** The trials that it had when it was opened. */
  readonly known: readonly Trial[];
  readonly #file: number;

  private constructor(path: string, trials: readonly Trial[]) {
    this.known = trials;
    this.#file = openOutput(path, outputKinds.labResults, 'at its end');
  }

  /** Opens a file or creates it. @throws InputError where it has other results */
  static open(path: string, job: TrialJob): ResultsFile {
    const header = headerOf(job);
    const text = existsSync(path) ? readFileSync(path, 'utf8') : '';
    const complete = completeLinesOf(text);
    const [first, ...lines] = complete.split('\n').slice(0, -1);
    if (first === undefined && /[^\0]/.test(text)) refuse(path, 'does not contain lab results');
    if (first !== undefined) checkHeader(path, first, header);
    if (complete !== text) truncateSync(path, Buffer.byteLength(complete));
    const results = new ResultsFile(
      path,
      lines.map((line) => JSON.parse(line) as Trial),
    );
    if (first === undefined) results.#write(header);
    return results;
  }

  /** Appends a trial. */
  add(trial: Trial): void {
    this.#write(trial);
  }

  close(): void {
    closeSync(this.#file);
  }

  #write(line: object): void {
    appendFileSync(this.#file, `${JSON.stringify(line)}\n`);
  }
}

/** Returns the first line of a results file: what was played. */
export function headerOf({ script, isWatched }: TrialJob): LabFileHeader {
  const { file, manifests, changes, code } = script;
  const story = withAddonHashes(script.story);
  const { first, applied, placed } = manifests;
  const objects = [...first, ...[...applied.values()].flat()].map(({ object }) => object);
  // The lab does not use the seed in the story.
  const played = [{ ...story, seed: undefined }, objects, [...placed.values()], isWatched];
  const hash = createHash('sha256').update(JSON.stringify(played));
  for (const path of [...[...changes.values()].map((one) => one.path), ...code]) hash.update(readFileSync(path));
  return {
    type: 'lab',
    format: 1,
    file,
    story: hash.digest('hex').slice(0, 12),
    code: currentFingerprint('lab'),
    origin: originOf(script, objects),
  };
}

/** Returns a story with the hashes of its add-ons in place of their paths, which change when a project is moved. */
function withAddonHashes(story: Story): Omit<Story, 'cluster'> & { cluster?: object } {
  const addons = story.cluster?.addons?.map(describeModule);
  return addons === undefined ? story : { ...story, cluster: { ...story.cluster, addons } };
}

function checkHeader(path: string, line: string, expected: LabFileHeader): void {
  let found: Partial<LabFileHeader>;
  try {
    found = JSON.parse(line) as Partial<LabFileHeader>;
  } catch {
    found = {};
  }
  if (found.type !== expected.type || found.format !== expected.format) refuse(path, 'does not contain lab results');
  if (found.story !== expected.story)
    refuse(path, `has results of another story, or of an earlier version of ${found.file}`);
  if (found.code !== expected.code) refuse(path, 'has results from another version of Troupe');
}

function refuse(path: string, what: string): never {
  throw new InputError([{ file: path, what, fix: 'choose another file, or remove this one to start over' }]);
}

/** The origin of results. */
interface LabOrigin {
  /** The version of Troupe. */
  readonly version: string;
  /** The story's name. */
  readonly name: string;
  /** The command that plays one of its seeds, without the options. */
  readonly command: string;
  /** Changes from the command line, as `path=value`. */
  readonly set: readonly string[];
  /** The story as `story`, and each object by its kind and name; absent where all of it is very large. */
  readonly inputs?: Readonly<Record<string, unknown>>;
}

/** Inputs with more characters are left out, so that the results do not drown in them. */
const inputsMax = 1_000_000;

/** Returns the origin of a story's results. `objects` are those of its manifests. */
function originOf({ story, command, set }: PreparedStory, objects: readonly KubernetesObject[]): LabOrigin {
  // The objects are listed by themselves, and the lab does not use the seed in the story.
  const { manifests, seed, ...rest } = withAddonHashes(story);
  const named = objects.map((object) => [nameOf(object), withoutSecretKeys(object)] as const);
  // Results are passed on, and what a Secret contains must not be.
  const inputs = withoutNestedSecrets({ story: rest, ...Object.fromEntries(named) });
  const isShort = JSON.stringify(inputs).length <= inputsMax;
  return { version: version(), name: story.name, command, set, ...(isShort && { inputs }) };
}

function nameOf({ kind, metadata: { namespace, name } }: KubernetesObject): string {
  return `${kind} ${namespace === undefined ? '' : `${namespace}/`}${name}`;
}

/** No release lists the keys of a Secret, so its results can be compared with those of any other. */
function withoutSecretKeys(object: KubernetesObject): object {
  return object.kind === 'Secret' ? { ...object, data: {}, stringData: {} } : object;
}
