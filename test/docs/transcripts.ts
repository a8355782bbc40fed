/** Reads the transcripts of the docs, and writes a page with other output in them. README.md has the syntax. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export const root = join(import.meta.dirname, '..', '..');
/** The machine of a transcript that runs in real time, but needs no container. */
export const thisMachine = 'localhost';

/** A `console` block: commands with their output. */
export interface Transcript {
  /** The heading above it. */
  readonly chapter: string;
  /** The machines that each run all of its commands. None if its output is always the same. */
  readonly machines: readonly string[];
  /** Whether the machine's last terminal is still busy. */
  readonly needsNewTerminal: boolean;
  /** The files that the page shows between the transcript before and this one, by name. */
  readonly files: ReadonlyMap<string, string>;
  readonly steps: readonly TranscriptStep[];
}

/** A command and the output that the page shows. Without a command, this is further output of the last one. */
export interface TranscriptStep {
  readonly command: string | undefined;
  readonly output: readonly string[];
  /** The index of the first line of the output among the lines of the page. */
  readonly outputAt: number;
}

export interface Page {
  /** From the root. */
  readonly path: string;
  readonly text: string;
  readonly transcripts: readonly Transcript[];
  /** The lines, from 1, of blocks that have a prompt but are no `console` blocks. */
  readonly uncheckedBlocks: readonly number[];
}

/** Reads all pages that users get. */
export function readPages(): Page[] {
  const docs = readdirSync(join(root, 'docs'), { recursive: true, encoding: 'utf8' }).map((name) => `docs/${name}`);
  const paths = ['README.md', 'CHANGELOG.md', ...docs.filter((path) => /^docs\/[^.].*\.md$/.test(path)).sort()];
  return paths.map((path) => parsePage(path, readFileSync(join(root, path), 'utf8')));
}

const headingOrBlock = /^## (?<heading>.+)$|^```(?<info>.*)\n(?<body>[\s\S]*?)^```$/gm;

/** Finds the transcripts of a page, in order. */
export function parsePage(path: string, text: string): Page {
  const transcripts: Transcript[] = [];
  const uncheckedBlocks: number[] = [];
  let chapter = '';
  let files = new Map<string, string>();
  for (const { groups: { heading, info = '', body = '' } = {}, index } of text.matchAll(headingOrBlock)) {
    const firstLine = text.slice(0, index).split('\n').length;
    const [language, word, option] = info.split(' ');
    if (heading !== undefined) chapter = heading;
    else if (word?.startsWith('file=')) files.set(word.slice('file='.length), body);
    else if (language === 'console') {
      const machines = word?.split(',') ?? [];
      const steps = parseSteps(body.trimEnd().split('\n'), firstLine);
      transcripts.push({ chapter, machines, needsNewTerminal: option === 'another-terminal', files, steps });
      files = new Map();
    } else if (/^\$ /m.test(body)) uncheckedBlocks.push(firstLine);
  }
  return { path, text, transcripts, uncheckedBlocks };
}

/** Splits a block into steps. A command begins with `$` and continues after a backslash. */
function parseSteps(lines: readonly string[], firstLine: number): TranscriptStep[] {
  const steps: { command: string | undefined; output: string[]; outputAt: number }[] = [];
  for (const [i, line] of lines.entries()) {
    const last = steps.at(-1);
    const outputAt = firstLine + i + 1;
    // A story prints its own prompts, such as `$ kubectl get pods`.
    const isOfStory =
      last?.command?.startsWith('troupe run ') && last.output.length > 0 && !line.startsWith('$ troupe ');
    if (last?.command?.endsWith('\\')) Object.assign(last, { command: `${last.command}\n${line}`, outputAt });
    else if (line.startsWith('$ ') && !isOfStory) steps.push({ command: line.slice(2), output: [], outputAt });
    else if (last === undefined) steps.push({ command: undefined, output: [line], outputAt: firstLine });
    else last.output.push(line);
  }
  for (const { output } of steps) while (output.at(-1) === '') output.pop();
  return steps;
}

/** Says where the transcripts of a page run: in virtual time, live on this machine, or in containers. */
export function placeOf({ transcripts }: Page): 'virtual' | 'live' | 'containers' {
  const machines = transcripts.flatMap((transcript) => transcript.machines);
  if (machines.length === 0) return 'virtual';
  return machines.every((machine) => machine === thisMachine) ? 'live' : 'containers';
}

/** Returns the text of a page with other output for some of its steps. */
export function withOutputs({ text }: Page, outputs: ReadonlyMap<TranscriptStep, readonly string[]>): string {
  const lines = text.split('\n');
  for (const [{ output, outputAt }, printed] of [...outputs].sort(([a], [b]) => b.outputAt - a.outputAt))
    lines.splice(outputAt, output.length, ...printed);
  return lines.join('\n');
}
