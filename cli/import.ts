/** `troupe import`: makes a story from a recording or the experiments of another tool. */

import { existsSync } from 'node:fs';
import { basename, join, parse, resolve } from 'node:path';
import { hasExperiments } from '../lab/import/chaos/read-experiments.ts';
import { experimentsFormat, formatNames, readRecording } from '../lab/import/formats/formats.ts';
import { importRecording } from '../lab/import/import.ts';
import { filesAt, importError, openSource } from '../lab/import/source.ts';
import { parseNodeGroup } from './hosts/node-group.ts';
import { importExperiments } from './import/experiments.ts';
import { importReport } from './import/report.ts';
import { writeImport } from './import/write-import.ts';
import { UsageError } from './shared/arguments.ts';
import { defineCommand } from './shared/cli-command.ts';
import { repeatedValues } from './shared/repeated-options.ts';
import { printLine } from './shared/terminal.ts';

/** The command. */
export const command = defineCommand({
  description:
    'Converts a real cluster into a story, from what kubectl get prints: the same nodes and the same load. Or converts a recording of another tool: the same objects are created, changed and deleted at the same times, on a cluster of your choice. Or converts the experiments of Chaos Mesh and Litmus: the same faults in virtual time. Exit code: 0 done, 1 the recording cannot be read, 2 bad usage.',
  examples: `EXAMPLES

  kubectl get nodes,deploy,sts,ds,cronjobs,pods,svc,cm,pvc -A -o yaml | troupe import -   writes cluster.yaml: a real cluster
  troupe import prod.sktrace                         writes prod.yaml and prod.changes.jsonl
  troupe run prod.yaml                               plays it
  troupe import prod.sktrace -o day --speed 10       writes day/prod.yaml, which goes ten times as fast
  troupe import recording.yaml --nodes 20 --cpu 8 --memory 32Gi   on machines of one's own choice
  troupe import network-chaos.yaml --manifests k8s/  breaks the application in k8s/ as the experiments say

FORMATS

  simkube               a trace of SimKube, version 2
  audit                 an audit log of kube-apiserver, at level Request or RequestResponse
  kwok                  what kwokctl snapshot record has written; or objects, as kubectl get -o yaml writes them
  scheduler-simulator   a record of kube-scheduler-simulator
  experiments           objects of Chaos Mesh, or ChaosEngines of Litmus
`,
  args: {
    file: {
      type: 'positional',
      description:
        'The recording, or files and folders with the objects of a cluster; gzip is unpacked, and - is the standard input',
      required: false,
    },
    output: {
      type: 'string',
      alias: 'o',
      description: 'The folder to write to, or the story file if it ends with .yaml; by default the current folder',
      valueHint: 'DIR',
    },
    from: {
      type: 'string',
      description: `The format, if it is not recognized: ${[...formatNames, experimentsFormat].join(', ')}`,
      valueHint: 'FORMAT',
    },
    speed: {
      type: 'string',
      description: 'How much faster than recorded the story runs; by default 1',
      valueHint: 'N',
    },
    nodes: { type: 'string', description: 'The number of nodes; by default as many as the pods need', valueHint: 'N' },
    cpu: { type: 'string', description: 'CPUs of each node', valueHint: 'QUANTITY' },
    memory: { type: 'string', description: 'Memory of each node', valueHint: 'QUANTITY' },
    manifests: {
      type: 'string',
      description: 'For experiments: the manifests of the application that they break; may be repeated',
      valueHint: 'PATH',
    },
  },
  async run({ args, rawArgs }) {
    const [path] = args._;
    if (path === undefined) throw new UsageError('troupe import needs a file', 'write troupe import FILE');
    if (args._.indexOf('-') !== args._.lastIndexOf('-'))
      throw new UsageError('the standard input can be read once', 'write - once');
    const speed = parseSpeed(args.speed);
    const { count, capacity } = parseNodeGroup({ ...args, nodes: args.nodes ?? '1' });
    const story = storyPath(args._, args.output);
    const { dir, name } = parse(story);
    const { files, unread } = filesAt(args._);
    const [first = path, ...more] = files;
    const source = await openSource(first);
    const nodes = { ...(args.nodes !== undefined && { count }), ...(capacity && { capacity }) };
    if (args.from === experimentsFormat || (args.from === undefined && hasExperiments(source))) {
      if (more.length > 0)
        throw new UsageError('experiments are read from one file', `name only ${first}, or join the files with ---`);
      if (args.speed !== undefined) throw new UsageError('experiments keep their times', 'leave --speed out');
      const manifests = repeatedValues(rawArgs, 'manifests');
      const lines = await importExperiments(source, { name, story, nodes, manifests });
      for (const line of lines) printLine(line);
      return 0;
    }
    if (args.manifests !== undefined) throw new UsageError('--manifests is for experiments', 'leave it out');
    const changes = `${name}.changes.jsonl`;
    const recording = await readRecording(source, args.from, more);
    for (const file of unread)
      recording.skipped.add('as only YAML and JSON files of a folder are read', `file ${file}`);
    const imported = importRecording(recording, {
      name: name.replace(/\.story$/, ''),
      source: path,
      changes,
      speed,
      nodes,
    });
    if (imported.objects.length === 0) {
      const leftOut = recording.skipped.lines.map((text) => `\n    left out: ${text}`);
      throw importError(
        path,
        `has nothing that can be played${leftOut.join('')}`,
        'record again, with what is missing',
      );
    }
    const written = writeImport(imported, { story, changes: join(dir, changes) });
    for (const line of importReport(recording, imported, written, { path, speed })) printLine(line);
    return 0;
  },
});

function parseSpeed(text = '1'): number {
  const speed = /^(?:\d+(?:\.\d+)?|\.\d+)$/.test(text) ? Number(text) : 0;
  if (speed > 0) return speed;
  throw new UsageError(`--speed ${text} is no speed`, 'write --speed 10 for ten times as fast');
}

/** Returns the path of the story. A path that the user did not name must not exist yet. */
function storyPath(paths: readonly string[], output = '.'): string {
  const [path = ''] = paths;
  const isNamed = /\.ya?ml$/.test(output);
  const { name, ext } = parse(path === '-' ? 'cluster' : basename(resolve(path)).replace(/\.gz$/, ''));
  const story = isNamed ? output : join(output, `${name}${/^\.ya?ml$/.test(ext) ? '.story' : ''}.yaml`);
  if (paths.some((one) => resolve(story) === resolve(one)))
    throw new UsageError(`${story} is what is to be read`, 'name another with -o');
  if (isNamed || !existsSync(story)) return story;
  throw new UsageError(`${story} is there already`, `name the story itself to write over it: -o ${story}`);
}
