/** `troupe import`: makes a story from a trace, or from a recording or the experiments of another tool. */

import { existsSync } from 'node:fs';
import { basename, join, parse, resolve } from 'node:path';
import { ClusterDump } from '../check/dump/cluster-dump.ts';
import { importDump } from '../check/dump/import-dump.ts';
import { readContext } from '../check/dump/read-context.ts';
import { isBundle, readDumpFiles } from '../check/dump/read-files.ts';
import { checkOutput } from '../cluster/files/output-file.ts';
import { hasExperiments } from '../story/import/chaos/read-experiments.ts';
import { experimentsFormat, formatNames, isTrace, readRecording } from '../story/import/formats/formats.ts';
import { importRecording } from '../story/import/import.ts';
import { filesAt, importError, openSource, type RecordingFile, sourceOf } from '../story/import/source.ts';
import { parseNodeGroup } from './hosts/node-group.ts';
import { comparePods } from './import/compare-pods.ts';
import { importExperiments } from './import/experiments.ts';
import { importReport } from './import/report.ts';
import { filesOfImport, writeImport } from './import/write-import.ts';
import { badValue, UsageError } from './shared/arguments.ts';
import { defineCommand, input, option, outputFile, positional } from './shared/cli-command.ts';
import { contextArg, parseContext } from './shared/context-option.ts';
import { checkIsNotRead } from './shared/output-files.ts';
import { repeatedValues } from './shared/repeated-options.ts';
import { printLine } from './shared/terminal.ts';
import { addonArgs } from './trace/addons.ts';
import { writeTraceStory } from './trace/import.ts';

/** The exit code for a story that was written, but whose run is not like its source. */
const differsCode = 3;

/** The command. */
export const command = defineCommand({
  description:
    "Converts a real cluster, a trace, a recording or chaos experiments into a story. From the output of kubectl get, it takes the nodes and the load. From a Troupe trace, it takes the cluster, the writes of clients, the traffic and the faults, and checks the story against the trace. From another tool's recording, it takes the same changes to objects at the same times. From Chaos Mesh and Litmus, it takes the faults. Exit code: 0 done, 1 the input cannot be read, 2 bad usage, 3 the story is written, but runs differently.",
  examples: `EXAMPLES

  troupe import --context prod                       a running cluster, read with kubectl get
  troupe import incident.troupe                      a trace of one host or of many
  troupe import prod.sktrace                         writes prod.yaml and prod.changes.jsonl
  troupe import prod.sktrace -o day --speed 10       writes day/prod.yaml, ten times as fast
  troupe import recording.yaml --nodes 20 --cpu 8    on different nodes
  troupe import network-chaos.yaml --manifests k8s/  runs the experiments against your app

FORMATS

  simkube               a SimKube trace, version 2
  audit                 a kube-apiserver audit log, at level Request or RequestResponse
  kwok                  the output of kwokctl snapshot record, or of kubectl get -o yaml
  scheduler-simulator   a kube-scheduler-simulator recording
  experiments           Chaos Mesh objects, or Litmus ChaosEngines
`,
  args: {
    file: input({
      ...positional("A recording, or files and folders with a cluster's objects; may be gzipped; - is standard input", {
        isList: true,
      }),
      required: false,
    }),
    context: contextArg,
    output: outputFile(
      option('PATH', 'The folder to write to, or the story file if it ends in .yaml (default: the current folder)', {
        alias: 'o',
      }),
      (output, args) => filesOfImport(storyPath(args.context === undefined ? args._ : ['-'], output)),
    ),
    format: option('FORMAT', `The format, if it is not detected: ${[...formatNames, experimentsFormat].join(', ')}`),
    speed: option('N', 'How much faster than recorded the story runs (default: 1)'),
    nodes: option('N', 'The number of nodes (default: as many as the pods need)'),
    cpu: option('QUANTITY', 'CPUs per node'),
    memory: option('QUANTITY', 'Memory per node'),
    manifests: input(option('PATH', 'For experiments: the manifests of the application under test; may be repeated')),
    ...addonArgs,
  },
  async run({ args, rawArgs }) {
    const context = parseContext(args);
    const path = args.file ?? String(context);
    if (args._.indexOf('-') !== args._.lastIndexOf('-'))
      throw new UsageError('standard input can be read only once', 'pass - only once');
    const speed = parseSpeed(args.speed);
    const { count, capacity } = parseNodeGroup({ ...args, nodes: args.nodes ?? '1' });
    const story = storyPath(context === undefined ? args._ : ['-'], args.output);
    const { name } = parse(story);
    const dump =
      context !== undefined
        ? await readContext(context)
        : (await isBundle(path))
          ? await readDumpFiles(args._)
          : undefined;
    const { files, unread } = filesAt(dump ? [] : args._);
    for (const { path: written, kind } of filesOfImport(story)) {
      checkIsNotRead(written, files);
      checkOutput(written, kind);
    }
    const [first = path, ...more] = files;
    const source = dump ? sourceOf(path, Buffer.alloc(0)) : await openSource(first);
    if (isTrace(source)) {
      checkTraceOptions(args, source, more);
      const { report, agrees } = await writeTraceStory(first, story, rawArgs);
      for (const line of report) printLine(line);
      return agrees ? 0 : differsCode;
    }
    if (args.addon !== undefined) throw new UsageError('--addon is only for traces', 'omit it');
    const nodes = { ...(args.nodes !== undefined && { count }), ...(capacity && { capacity }) };
    if (args.format === experimentsFormat || (args.format === undefined && hasExperiments(source))) {
      if (more.length > 0)
        throw new UsageError('experiments are read from one file', `name only ${first}, or join the files with ---`);
      if (args.speed !== undefined) throw new UsageError('--speed cannot be used with experiments', 'omit it');
      const manifests = repeatedValues(rawArgs, 'manifests');
      const lines = await importExperiments(source, { name, story, nodes, manifests });
      for (const line of lines) printLine(line);
      return 0;
    }
    if (args.manifests !== undefined) throw new UsageError('--manifests is only for experiments', 'omit it');
    const changes = `${name}.changes.jsonl`;
    const recording = dump?.recording ?? (await readRecording(source, args.format, more));
    for (const file of unread)
      recording.skipped.add('as only YAML and JSON files of a folder are read', `file ${file}`);
    const options = { name: name.replace(/\.story$/, ''), source: path, changes, speed, nodes };
    const cluster = dump ?? new ClusterDump(path, recording);
    // On other nodes, the pods are scheduled anew.
    const isCopy = cluster.hasPlacedPods && Object.keys(nodes).length === 0;
    const imported = isCopy ? importDump(cluster, options) : importRecording(recording, options);
    if (imported.objects.length === 0) {
      const leftOut = recording.skipped.lines.map((text) => `\n    left out: ${text}`);
      throw importError(path, `has nothing to import${leftOut.join('')}`, 'record again, including what is missing');
    }
    const written = await writeImport(imported, story);
    const { rows: comparison = [], differs } = isCopy ? comparePods(story, Number(imported.peakPods)) : {};
    for (const line of importReport(recording, imported, written, { path, speed, comparison })) printLine(line);
    return differs ? differsCode : 0;
  },
});

/** Refuses what does not apply to a trace. @throws UsageError */
function checkTraceOptions(
  args: Readonly<Record<string, unknown>>,
  { path }: RecordingFile,
  more: readonly string[],
): void {
  if (path === '-' || path.endsWith('.gz'))
    throw new UsageError('a trace is read from a plain file', 'save it unpacked, and name that file');
  if (more.length > 0)
    throw new UsageError('a trace is imported alone', 'for several hosts, use the one of troupe trace record');
  const given = ['format', 'speed', 'nodes', 'cpu', 'memory', 'manifests'].find((name) => args[name] !== undefined);
  if (given !== undefined)
    throw new UsageError(`--${given} cannot be used with a trace`, 'omit it, and edit the story afterwards');
}

function parseSpeed(text = '1'): number {
  const speed = /^(?:\d+(?:\.\d+)?|\.\d+)$/.test(text) ? Number(text) : 0;
  if (speed > 0) return speed;
  throw badValue('speed', 'a positive number', text, 'write --speed 10 for ten times as fast');
}

/** Returns the path of the story. A path that the user did not name must not exist yet. */
function storyPath(paths: readonly string[], output = '.'): string {
  const [path = ''] = paths;
  const isNamed = /\.ya?ml$/.test(output);
  const { name, ext } = parse(path === '-' ? 'cluster' : basename(resolve(path)).replace(/\.gz$/, ''));
  const story = isNamed ? output : join(output, `${name}${/^\.ya?ml$/.test(ext) ? '.story' : ''}.yaml`);
  if (isNamed || !existsSync(story)) return story;
  throw new UsageError(`${story} already exists`, `to overwrite it, name the file: -o ${story}`);
}
