/** `troupe trace export`: writes a trace in a format that other tools can read. */

import { chunksOf, streamOutput } from '../../cluster/files/output-file.ts';
import { outputKinds } from '../../engine/disk/output-kinds.ts';
import { exportPage } from '../../page/exported/trace-export.ts';
import { showAddons } from '../../page/statecharts/shown-addons.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { ActorNames } from '../../replay/actor-names.ts';
import { formats as dataFormats, exportTrace } from '../../replay/export/export.ts';
import type { ExportSelection } from '../../replay/export/export-selection.ts';
import { ExportError, type ExportFormat } from '../../replay/export/format.ts';
import { notesOnAddons } from '../../replay/rerun/recorded-addons.ts';
import { TraceReader } from '../../trace/trace-reader.ts';
import { badValue, UsageError } from '../shared/arguments.ts';
import { defineCommand, option, outputFile } from '../shared/cli-command.ts';
import { prepareHeapForReruns } from '../shared/larger-heap.ts';
import { traceArg } from '../shared/recording.ts';
import { printFileText, printNote } from '../shared/terminal.ts';
import { addonArgs, supplyAddons } from './addons.ts';
import { missingLines } from './damage.ts';
import { originOf, type PlayedTrace, playOtherRun } from './played-trace.ts';
import { secretsArgs } from './secrets.ts';
import { parseCauseId, parseRecordQuery, type SelectionArgs, selectionArgs } from './selection.ts';

/** All formats with what is said of each. */
const formats: Readonly<Record<FormatName, Pick<ExportFormat, 'about' | 'endings'>>> = {
  html: {
    about: 'the page that troupe trace view shows, as one file for any browser',
    endings: ['.html', '.htm'],
  },
  ...dataFormats,
};
type FormatName = 'html' | keyof typeof dataFormats;
const names = Object.keys(formats) as FormatName[];
const widest = Math.max(...names.map((name) => name.length));

/** The command. */
export const command = defineCommand({
  description:
    'Converts a trace for other tools, or into a web page. Exit code: 0 done, 1 the trace is incomplete or unreadable, 2 bad usage.',
  examples: `EXAMPLES

  troupe trace export run.troupe -o run.html                    a self-contained web page
  troupe trace export run.troupe --format perfetto -o run.json  open it at ui.perfetto.dev
  troupe trace export run.troupe --format mermaid --start 120s --until 121s --type 'object.*'

FORMATS

${names.map((name) => `  ${name.padEnd(widest)}  ${formats[name].about}`).join('\n')}
`,
  args: {
    trace: traceArg,
    format: option('FORMAT', `One of ${names.join(', ')} (default: by the file extension)`),
    output: outputFile(
      option('FILE', 'The file to write (default, or with -: standard output)', { alias: 'o' }),
      outputKinds.export,
    ),
    ...secretsArgs,
    ...addonArgs,
    ...selectionArgs,
  },
  async run({ args, rawArgs }) {
    const path = args.trace;
    const output = args.output === '-' ? undefined : args.output;
    const format = resolveFormat(args.format, output);
    if (format === 'html') prepareHeapForReruns();
    const reader = new TraceReader(path);
    let played: PlayedTrace | undefined;
    try {
      const printProblem = (line: string) => printNote(`${path}: ${line}`);
      const selection = exportSelection(reader, args, rawArgs);
      const request = { selection, startMs: reader.beginMs, warn: printProblem, showsSecrets: args['show-secrets'] };
      if (reader.header !== undefined) supplyAddons(reader.header, rawArgs);
      if (format === 'html') {
        for (const line of notesOnAddons(reader.header)) printNote(line);
        played = playOtherRun(reader);
      }
      const text =
        format === 'html'
          ? exportPage(played?.reader ?? reader, {
              ...request,
              origin: originOf(reader, played),
              addons: await showAddons(reader.header?.cluster),
            })
          : exportTrace(reader, { ...request, format });
      if (output === undefined) for (const chunk of chunksOf(text)) printFileText(chunk);
      else await streamOutput(output, outputKinds.export, chunksOf(text));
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
  const base = { beginMs: reader.beginMs, header: reader.header, names: ActorNames.of(reader) };
  return {
    ...parseRecordQuery(args, rawArgs, base),
    cause: args.cause === undefined ? undefined : parseCauseId('cause', args.cause, base),
    why: args.why === undefined ? undefined : parseCauseId('why', args.why, base),
  };
}

function resolveFormat(name: string | undefined, output: string | undefined): FormatName {
  if (name !== undefined) {
    const format = names.find((one) => one === name);
    if (format !== undefined) return format;
    throw badValue('format', 'an export format', name, `the formats are ${names.join(', ')}`);
  }
  const inferred = names.find((one) => formats[one].endings.some((ending) => output?.toLowerCase().endsWith(ending)));
  if (inferred !== undefined) return inferred;
  const problem =
    output === undefined
      ? 'troupe trace export needs a format'
      : `the format of ${output} cannot be inferred from its name`;
  throw new UsageError(problem, `add --format with one of ${names.join(', ')}`);
}
