/**
 * The folder of an exploration, with its corpus and findings as stories that can be run.
 *
 *   manifests.yaml   the objects of the base story
 *   corpus/          a story for each schedule that did something new
 *   findings/        a story for each distinct failure
 */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { writeOutput } from '../../../cluster/files/output-file.ts';
import { parseSmallYaml } from '../../../cluster/manifests/yaml-parser.ts';
import { makeFolder } from '../../../engine/disk/durable-files.ts';
import { outputKinds, privateMode } from '../../../engine/disk/output-kinds.ts';
import { InputError } from '../../../protocol/text/input-error.ts';
import { shellQuote } from '../../../protocol/text/shell-quote.ts';
import { withMovedReferences } from '../../../story/code/reference.ts';
import type { Story } from '../../../story/format/story.ts';
import { storyText } from '../shrink/story-text.ts';
import { type BaseStory, manifestsText, storyOf } from './base-story.ts';
import type { DistinctFailure } from './distinct-failures.ts';
import { type ScheduleCandidate, scheduleOf } from './schedule.ts';

/** A schedule with its file. */
export interface StoredDraft extends ScheduleCandidate {
  readonly file: string;
}

/** Reads and writes the folder of an exploration. */
export class ExplorationFolder {
  readonly path: string;
  /** All stories in the folder. Findings come first, to see whether they still fail. */
  readonly stored: readonly StoredDraft[];
  /** The files of findings within the folder, by their numbers. */
  readonly #findingPaths = new Map<number, string>();
  #next: number;

  /** Opens a folder or creates it. @throws InputError where it belongs to another base story */
  constructor(path: string, world: BaseStory) {
    this.path = path;
    for (const part of ['corpus', 'findings']) makeFolder(join(path, part), 0o777);
    this.#checkWorld(world);
    this.stored = ['findings', 'corpus'].flatMap((part) => readStories(join(path, part)));
    this.#next =
      1 + Math.max(0, ...readStories(join(path, 'corpus')).map(({ file }) => Number.parseInt(baseName(file), 10) || 0));
  }

  /** Writes a story into the corpus; `about` says what is new in it. Returns its path. */
  keep(world: BaseStory, draft: ScheduleCandidate, about: string): string {
    const number = String(this.#next).padStart(4, '0');
    this.#next += 1;
    return this.#write(world, join('corpus', `${number}.yaml`), draft, about);
  }

  /** Writes the story of a finding, in place of a longer one. Returns its path. */
  report(world: BaseStory, { number, candidate, reason }: DistinctFailure): string {
    const path = this.#findingPaths.getOrInsertComputed(number, () => this.#pathOfFinding(reason.group, candidate));
    return this.#write(world, path, candidate, reason.what);
  }

  /** A stored finding that still fails keeps its file. Any other gets a new one. */
  #pathOfFinding(claim: string, { file }: Partial<StoredDraft>): string {
    const stored = join('findings', baseName(file ?? ''));
    if (join(this.path, stored) === file) return stored;
    const words = (claim.toLowerCase().match(/[a-z]+/g) ?? ['failure']).slice(0, 10).join('-');
    for (let count = 1; ; count++) {
      const path = join('findings', count === 1 ? `${words}.yaml` : `${words}-${count}.yaml`);
      if (!existsSync(join(this.path, path))) return path;
    }
  }

  #write(world: BaseStory, path: string, candidate: ScheduleCandidate, about: string): string {
    const file = join(this.path, path);
    const { name, cluster, ...rest } = storyOf(world, candidate);
    const pathOf = (path: string) => relative(dirname(file), resolve(world.preparedStory.folder, path));
    const servers = cluster?.servers && { servers: withMovedReferences(cluster.servers, pathOf) };
    const { seed, ...others } = withMovedReferences(rest, pathOf);
    const story = { name, about, seed, ...(cluster && { cluster: { ...cluster, ...servers } }), ...others } as Story;
    const comment = `Found by troupe lab explore: troupe run ${shellQuote(file)}`;
    storeStory(file, storyText(story, [comment], dirname(file)));
    return file;
  }

  #checkWorld(world: BaseStory): void {
    const file = join(this.path, 'manifests.yaml');
    const text = manifestsText(world);
    if (existsSync(file) && withoutQuotes(readFileSync(file, 'utf8')) !== withoutQuotes(text)) {
      const fix = 'choose another folder with --output, or remove this one to start over';
      throw new InputError([{ file, what: 'belongs to a story with different manifests', fix }]);
    }
    writeOutput(file, { ...outputKinds.edited, mode: privateMode }, text);
  }
}

/** Writes a file of an exploration. The next search reads it, so a power cut must not leave a part of it. */
export function storeStory(file: string, text: string): void {
  writeOutput(file, outputKinds.foundStory, text);
}

/** Earlier releases quoted fewer texts. */
function withoutQuotes(text: string): string {
  return text.replaceAll('"', '');
}

function readStories(folder: string): StoredDraft[] {
  const names = readdirSync(folder).filter((name) => name.endsWith('.yaml'));
  return names.sort().map((name) => {
    const file = join(folder, name);
    const story = parseSmallYaml(readFileSync(file, 'utf8')) as Story;
    return { file, schedule: scheduleOf(story), seed: Number(story.seed ?? 1), isWhole: story.end !== undefined };
  });
}

function baseName(file: string): string {
  return file.slice(Math.max(file.lastIndexOf('/'), file.lastIndexOf('\\')) + 1);
}
