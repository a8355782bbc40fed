/** `troupe export`: writes a trace in a format that other tools can read. */

import { closeSync, openSync, writeFileSync } from 'node:fs';
import { InputError } from '../deploy/input-error.ts';
import { TraceReader } from '../deploy/trace/trace-reader.ts';
import { exportPage } from '../page/exported/trace-export.ts';
import { formats as dataFormats, exportTrace } from '../replay/export/export.ts';
import type { ExportSelection } from '../replay/export/export-selection.ts';
import { ExportError, type ExportFormat } from '../replay/export/format.ts';
import { UsageError } from './shared/arguments.ts';
import { defineCommand } from './shared/cli-command.ts';
import { printFileText, printNote } from './shared/terminal.ts';
import { missingLines } from './trace/damage.ts';
import { originOf, type PlayedTrace, playOtherRun } from './trace/played-trace.ts';
import { parseCauseId, parseRecordQuery, type SelectionArgs, selectionArgs } from './trace/selection.ts';

/** All formats with what is said of each. */
const formats: Readonly<Record<FormatName, Pick<ExportFormat, 'about' | 'endings'>>> = {
  html: {
    about: 'the page of the run, as troupe walk --page shows it, in one file for any browser',
    endings: ['.html', '.htm'],
  },
  ...dataFormats,
};
type FormatName = 'html' | keyof typeof dataFormats;
const names = Object.keys(formats) as FormatName[];
const widest = Math.max(...names.map((name) => name.length));

/** Characters that are collected before they are written. */
const chunkLength = 1 << 20;

/** The command. */
export const command = defineCommand({
  description:
    'Converts a trace into a format of other tools. Exit code: 0 done, 1 parts of the trace are missing, or it is no trace, 2 bad usage.',
  examples: `FORMATS

${names.map((name) => `  ${name.padEnd(widest)}  ${formats[name].about}`).join('\n')}

EXAMPLES

  troupe run experiments/guestbook.yaml --record run.troupe --level full   records a run, with the states of its actors
  troupe export run.troupe -o run.html                                     the run as a page, with nothing to install
  troupe export run.troupe --as perfetto -o run.json                       open it on ui.perfetto.dev
  troupe export run.troupe --as mermaid --from 120s --to 121s --type 'object.*'
`,
  args: {
    trace: { type: 'positional', description: 'The file written by --record or troupe record', required: false },
    as: {
      type: 'string',
      description: `The format: ${names.join(', ')}; by default that of the file name`,
      valueHint: 'FORMAT',
    },
    output: {
      type: 'string',
      alias: 'o',
      description: 'The file to write; by default, or with -, standard output',
      valueHint: 'FILE',
    },
    ...selectionArgs,
  },
  run({ args, rawArgs }) {
    const [path] = args._;
    if (path === undefined)
      throw new UsageError('troupe export needs a trace', 'name a file that --record has written');
    const output = args.output === '-' ? undefined : args.output;
    const format = resolveFormat(args.as, output);
    if (output === path)
      throw new UsageError(`${path} cannot be read and written at once`, 'name another file with -o');
    const reader = new TraceReader(path);
    let played: PlayedTrace | undefined;
    try {
      const printProblem = (line: string) => printNote(`${path}: ${line}`);
      const selection = exportSelection(reader, args, rawArgs);
      const request = { selection, startMs: reader.beginMs, warn: printProblem };
      if (format === 'html') played = playOtherRun(reader);
      const text =
        format === 'html'
          ? exportPage(played?.reader ?? reader, { ...request, origin: originOf(reader, played) })
          : exportTrace(reader, { ...request, format });
      if (output === undefined) writeInChunks(text, printFileText);
      else writeFile(output, text);
      const missing = missingLines(path, reader);
      for (const line of missing) printNote(line);
      return missing.length > 0 ? 1 : 0;
    } catch (error) {
      if (!(error instanceof ExportError)) throw error;
      throw new InputError([{ file: path, what: error.message, fix: error.fix }]);
    } finally {
      reader.close();
      played?.remove();
    }
  },
});

function exportSelection(reader: TraceReader, args: SelectionArgs, rawArgs: readonly string[]): ExportSelection {
  return {
    ...parseRecordQuery(args, rawArgs, reader),
    cause: args.cause === undefined ? undefined : parseCauseId('cause', args.cause, reader),
    why: args.why === undefined ? undefined : parseCauseId('why', args.why, reader),
  };
}

function resolveFormat(name: string | undefined, output: string | undefined): FormatName {
  if (name !== undefined) {
    const format = names.find((one) => one === name);
    if (format !== undefined) return format;
    throw new UsageError(`--as ${name} is no format`, `the formats are ${names.join(', ')}`);
  }
  const inferred = names.find((one) => formats[one].endings.some((ending) => output?.toLowerCase().endsWith(ending)));
  if (inferred !== undefined) return inferred;
  const problem = output === undefined ? 'troupe export needs a format' : `the name ${output} does not tell the format`;
  throw new UsageError(problem, `write --as ${names.join(', --as ')}`);
}

/** Writes a file. It is created only when there is something to write. */
function writeFile(path: string, text: Iterable<string>): void {
  let file: number | undefined;
  try {
    writeInChunks(text, (piece) => {
      file ??= openFile(path);
      writeFileSync(file, piece);
    });
  } finally {
    if (file !== undefined) closeSync(file);
  }
}

function openFile(path: string): number {
  try {
    return openSync(path, 'w');
  } catch (error) {
    throw new InputError([{ file: path, what: `cannot be written: ${(error as Error).message}` }]);
  }
}

function writeInChunks(text: Iterable<string>, write: (piece: string) => void): void {
  let gathered = '';
  for (const piece of text) {
    gathered += piece;
    if (gathered.length < chunkLength) continue;
    write(gathered);
    gathered = '';
  }
  write(gathered);
}
