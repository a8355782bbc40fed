/** `troupe generate chart`: prints the statechart of an actor for XState or Mermaid. */

import { readAddonModule } from '../../cluster/addons/load-addons.ts';
import { componentsOf } from '../../cluster/components.ts';
import { stageDiagramOf, stateDiagramOf } from '../../engine/statechart/export/state-diagram.ts';
import { xstateModuleOf } from '../../engine/statechart/export/xstate-module.ts';
import { closestWord } from '../../protocol/spelling.ts';
import { badValue, refuseExtra, UsageError } from '../shared/arguments.ts';
import { defineCommand, flag, input, option } from '../shared/cli-command.ts';
import { repeatedValues } from '../shared/repeated-options.ts';
import { printFileText, printLine } from '../shared/terminal.ts';

const formats = { xstate: xstateModuleOf, mermaid: stateDiagramOf };
type FormatName = keyof typeof formats;
const formatNames = Object.keys(formats) as FormatName[];

/** The command. */
export const command = defineCommand({
  description:
    'Prints the statechart of an actor as an XState module or a Mermaid diagram (docs/reference/statecharts.md). Exit code: 0 done, 1 bad input, 2 bad usage.',
  examples: `EXAMPLES

  troupe generate chart                                 lists the kinds of actors
  troupe generate chart pod > pod.mjs                   a machine for createActor or Stately's editor
  troupe generate chart pod --format mermaid            a diagram for Markdown
  troupe generate chart my-scheduler --addon mine.ts    an actor of your own
  troupe generate chart deployment-controller --stages  the stages of a controller's sync
`,
  args: {
    kind: { type: 'positional', description: 'The kind of actor; without it, the kinds are listed', required: false },
    format: option('FORMAT', 'xstate (default) or mermaid'),
    addon: input(option('FILE', 'A module with add-ons, to include their actors; may be repeated')),
    stages: flag('Prints the stages of a controller or of an API verb instead, as Mermaid'),
  },
  run({ args, rawArgs }) {
    refuseExtra(args._, 1);
    const format = parseFormat(args.format);
    const { definitions } = componentsOf(repeatedValues(rawArgs, 'addon').map(readAddonModule));
    if (args.stages !== true) {
      const write = formats[format ?? 'xstate'];
      return printChart(new Map(definitions.map((one) => [one.kind, () => write(one)])), args.kind, false);
    }
    if (format === 'xstate')
      throw new UsageError('stages have no events, so they are not an XState machine', 'use --format mermaid');
    const tables = definitions.flatMap(({ stages = {} }) => Object.entries(stages));
    return printChart(new Map(tables.map(([name, one]) => [name, () => stageDiagramOf(name, one)])), args.kind, true);
  },
});

function parseFormat(text: string | undefined): FormatName | undefined {
  const format = formatNames.find((name) => name === text);
  if (text === undefined || format !== undefined) return format;
  throw badValue('format', 'a chart format', text, `the formats are ${formatNames.join(', ')}`);
}

/** Prints the chart with this name, or all names. Returns the exit code. @throws UsageError */
function printChart(charts: ReadonlyMap<string, () => string>, name: string | undefined, isStages: boolean): number {
  const names = [...charts.keys()].sort();
  if (name === undefined) {
    for (const one of names) printLine(one);
    return 0;
  }
  const write = charts.get(name);
  if (write !== undefined) {
    printFileText(write());
    return 0;
  }
  const close = closestWord(name, names) ?? names.find((one) => one.includes(name));
  const list = `troupe generate chart${isStages ? ' --stages' : ''} lists them`;
  throw new UsageError(
    isStages ? `there are no stages of "${name}"` : `there is no kind of actor "${name}"`,
    close === undefined ? `${list}; for an actor of your own, add --addon FILE` : `did you mean "${close}"? ${list}`,
  );
}
