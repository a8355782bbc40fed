/** The tests of the story and live tiers: how long each file takes, and which code it is about. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import type { FileRun } from '../file-log.ts';
import { filesBelow, isTest, mayImport, readSource, root, targetOf } from '../tidy/sources.ts';
import { subjects } from './subjects.ts';

/** The tiers whose files the gate chooses from. */
export type LongTier = 'stories' | 'live';

/** A test file of these tiers. */
export interface LongTest {
  readonly file: string;
  readonly tier: LongTier;
  /** How long it takes with all its cases. */
  readonly seconds: number;
  /** Whether it takes its cases through `sample`, so that a share of them can run. */
  readonly isSampled: boolean;
  /** The files and folders that `subjects.ts` names for it. */
  readonly subjects: readonly string[];
  /** The files that it imports, also through its helpers. */
  readonly imports: readonly string[];
}

/** `npm run check:all` renews it. */
export const secondsFile = 'test/gate/seconds.json';
/** For a file that has not been measured yet. */
const unknownSeconds = { stories: 10, live: 30 };

/** Returns the tier of a long test file, and undefined for any other file. */
export function tierOf(file: string): LongTier | undefined {
  if (file.endsWith('.story.test.ts')) return 'stories';
  return file.endsWith('.live.test.ts') ? 'live' : undefined;
}

/** Returns the seconds of each file, as last measured. */
export function readSeconds(): Readonly<Record<string, number>> {
  return JSON.parse(readFileSync(join(root, secondsFile), 'utf8'));
}

/** Keeps the times of a whole tier, in place of those of its last run. */
export function keepSeconds(tier: LongTier, runs: readonly FileRun[]): void {
  const others = Object.entries(readSeconds()).filter(([file]) => tierOf(file) !== tier);
  const own = runs.map(({ file, startMs, endMs = startMs }) => [file, Math.ceil((endMs - startMs) / 1000)] as const);
  const all = [...others, ...own].sort(([a], [b]) => (a < b ? -1 : 1));
  writeFileSync(join(root, secondsFile), `${JSON.stringify(Object.fromEntries(all), undefined, 2)}\n`);
}

/** Reads the long tests of this checkout. */
export function readLongTests(): LongTest[] {
  const seconds = readSeconds();
  const known = new Map<string, string[]>();
  const files = new Set([...Object.keys(mayImport), 'test'].flatMap(filesBelow));
  return [...files].sort().flatMap((file) => {
    const tier = tierOf(file);
    if (tier === undefined) return [];
    return {
      file,
      tier,
      seconds: seconds[file] ?? unknownSeconds[tier],
      isSampled: /^import \{.*\bsample\b.*\/sample\.ts';$/m.test(readFileSync(join(root, file), 'utf8')),
      subjects: [file, ...foldersOf(file)].flatMap((path) => subjects[path] ?? []),
      imports: importsOf(file, files, known),
    };
  });
}

/** Returns the folders that hold a file, from its own to the outermost. */
export function foldersOf(file: string): string[] {
  const folder = posix.dirname(file);
  return folder === '.' ? [] : [folder, ...foldersOf(folder)];
}

function importsOf(test: string, files: ReadonlySet<string>, known: Map<string, string[]>): string[] {
  const reached = new Set([test]);
  // The loop also visits what is added meanwhile.
  for (const file of reached) {
    if (!isTest(file)) continue;
    const imports = known.get(file) ?? readImports(file).filter((path) => files.has(path));
    known.set(file, imports);
    for (const path of imports) reached.add(path);
  }
  return [...reached].slice(1);
}

function readImports(file: string): string[] {
  const source = readSource(file, readFileSync(join(root, file), 'utf8'));
  return source.imports.map(({ from }) => targetOf(source, from));
}
