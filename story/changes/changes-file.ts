/** Reads a file of changes line by line, since it may be larger than memory. */

import { disk } from '../../cluster/files/disk.ts';
import type { Files } from '../../cluster/files/files.ts';
import { LineSplitter, type TextLine } from '../../cluster/manifests/text-file.ts';
import { KindLookup } from '../../protocol/kubernetes/custom-resources/kind-lookup.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { FileError } from '../../protocol/text/file-error.ts';
import type { Mistake } from '../../protocol/text/input-error.ts';
import { type ChangeEntry, LineError, readChangeLine } from './change-line.ts';

/** A file that was checked. */
export interface ChangesFile {
  readonly path: string;
  /** Number of object changes in it. */
  readonly count: number;
  /** The CustomResourceDefinitions that it creates. */
  readonly definitions?: readonly KubernetesObject[];
  /** What is in a file that is not on the disk. */
  readonly content?: readonly Uint8Array[];
}

/** Mistakes reported for one file at most. */
const mistakesMax = 10;

/** Checks a file and adds its mistakes to `mistakes`, and the kinds that it defines to `kinds`. */
export function checkChangesFile(
  path: string,
  mistakes: Mistake[],
  files = disk,
  kinds = new KindLookup(),
): ChangesFile {
  try {
    return checkLines(path, mistakes, files, kinds);
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    mistakes.push({ file: path, what: error.what, fix: error.fix });
    return { path, count: 0 };
  }
}

function checkLines(path: string, mistakes: Mistake[], files: Files, kinds: KindLookup): ChangesFile {
  const definitions: KubernetesObject[] = [];
  let count = 0;
  let lastMs = 0;
  const found: Mistake[] = [];
  const refuse = (line: number, what: string, fix: string) => found.push({ file: path, line, what, fix });
  for (const { line, text } of linesOf(path, files.read(path))) {
    if (found.length >= mistakesMax) break;
    try {
      const { atMs, changes } = readChangeLine(text, kinds);
      if (atMs < lastMs) refuse(line, `comes after a line at ${lastMs / 1000}s`, 'sort the lines by time');
      lastMs = Math.max(lastMs, atMs);
      count += changes.length;
      for (const change of changes) {
        if (change.do !== 'create' || change.object.kind !== 'CustomResourceDefinition') continue;
        kinds.learn(change.object);
        definitions.push(change.object);
      }
    } catch (error) {
      if (!(error instanceof LineError)) throw error;
      refuse(line, error.message, error.fix);
    }
  }
  mistakes.push(...found);
  return {
    path,
    count,
    ...(definitions.length > 0 && { definitions }),
    ...(files !== disk && { content: [...files.read(path)] }),
  };
}

/** Returns the entries of a checked file, in order. */
export function* entriesOf({ path, content }: ChangesFile, kinds?: KindLookup): Generator<ChangeEntry, undefined> {
  for (const { text } of linesOf(path, content ?? disk.read(path))) yield readChangeLine(text, kinds);
}

/** Returns the lines that are not empty, with their numbers from 1. */
function* linesOf(path: string, parts: Iterable<Uint8Array>): Generator<TextLine, undefined> {
  const splitter = new LineSplitter(path);
  for (const part of parts) yield* withoutEmpty(splitter.split(part));
  yield* withoutEmpty(splitter.end());
}

function* withoutEmpty(lines: Iterable<TextLine>): Generator<TextLine, undefined> {
  for (const line of lines) if (line.text.trim() !== '') yield line;
}
