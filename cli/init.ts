/** `troupe init`: writes a first story and its manifests, or the story of an outage. */

import { existsSync } from 'node:fs';
import { dirname, isAbsolute, join, relative, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { filesInMemory } from '../cluster/files/files.ts';
import { writeOutput } from '../cluster/files/output-file.ts';
import { loadManifests } from '../cluster/manifests/manifests.ts';
import { outputKinds } from '../engine/disk/output-kinds.ts';
import { InputError } from '../protocol/text/input-error.ts';
import { shellQuote } from '../protocol/text/shell-quote.ts';
import { packageFolder, pathFromHere } from '../story/shipped-experiments.ts';
import { filesForActor } from './init/actor-files.ts';
import { firstFiles, sampleFile, storyFile } from './init/first-files.ts';
import { askForFacts, type OutageAnswers, withQuestions } from './init/outage-questions.ts';
import { triggerNames } from './init/outage-triggers.ts';
import { findComposeFiles, findManifests, isComposeFile } from './init/project-files.ts';
import type { ProjectFiles } from './init/project-story.ts';
import { ruleFile } from './init/rule-outline.ts';
import { findStartCommand } from './init/start-script.ts';
import { type AdapterOptions, filesForAdapter, parseUpTo } from './init/story-for-adapter.ts';
import { filesForCompose } from './init/story-for-compose.ts';
import { filesForProjectManifests, storyForManifests } from './init/story-for-manifests.ts';
import { filesForNode } from './init/story-for-node.ts';
import { storyForOutage } from './init/story-for-outage.ts';
import { visitedServices } from './init/visited-services.ts';
import { conflictOf, refuseExtra, UsageError } from './shared/arguments.ts';
import { defineCommand, flag, input, option, outputFolder, under } from './shared/cli-command.ts';
import { repeatedValues } from './shared/repeated-options.ts';
import { printLine } from './shared/terminal.ts';

/** The answers to the questions about an outage. */
const outageArgs = {
  trigger: option('NAME', `What triggered the outage: ${triggerNames.join(', ')}`),
  change: input(option('PATH', 'With --trigger change: the manifest that was applied')),
  nodes: option('N', 'The number of nodes during the outage (default: 3)'),
  began: option('TIME', 'When the outage began, such as "2026-03-14 14:05"'),
  resolved: option('TIME', 'When its cause was resolved, such as 14:40'),
};

/** What is tested through an adapter. */
const serverArgs = {
  server: input(
    option('PATH', 'With --adapter: the server, a script or a folder with Go; omit it for an embedded store'),
  ),
  replicas: option('N', "The number of the server's replicas (default: 1)"),
  'peer-port': option('PORT', 'The port on which its replicas call each other (default: the same)'),
  'first-id': option('N', 'The number of its first replica; many Raft libraries need 1 (default: 0)'),
};

/** The command. */
export const command = defineCommand({
  description:
    'Writes a first story; comments in it explain the format. In a folder with a Compose file, with manifests, or with a package.json that starts a script, it starts that project once, and writes its story and the outline of a business rule. With outage as its first argument, it asks about an outage of your own and writes its story. It never overwrites a file. Exit code: 0 done, 1 the files cannot be written or the program does not come up, 2 bad usage, or a file exists.',
  examples: `EXAMPLES

  troupe init                                 writes a story for the project in this folder
  troupe init shop                            writes shop/story.yaml and shop/manifests/web.yaml
  troupe init --node src/server.ts            writes a story for your Node.js program
  troupe init lease --first-actor             writes an XState machine, its story and its test
  troupe init shop --manifests shop/rendered  writes a story for your own manifests
  troupe init --adapter ./adapter --server ./server --replicas 3
                                              writes a story that checks your server's history
  troupe init outage                          asks questions, and writes outage/story.yaml
  troupe init outage march --trigger node --began "2026-03-14 14:05" --resolved 14:40
                                              without a terminal, options answer the questions
`,
  args: {
    folder: outputFolder({
      type: 'positional',
      description: 'The folder to write to (default: the current one)',
      required: false,
    }),
    compose: input(option('FILE', "Writes a story for this Compose file; can be repeated (default: the folder's own)")),
    manifests: input(
      option('PATH', 'Writes a story for these manifests: a file, a folder, a chart or a kustomization'),
    ),
    node: input(
      option(
        'PATH',
        "Writes a story for this Node.js script (default: the folder's start script, with its variables and arguments)",
      ),
    ),
    port: option('PORT', 'The port of the server (default: those that a Node.js program opens; with --adapter, 8080)'),
    'expect-log': option('TEXT', 'For a Node.js worker without a port: text that it prints when it has done its work'),
    'first-actor': flag('Writes an XState machine with a bug for the search to find, its story and its test'),
    ...under('server', {
      adapter: input(option('PATH', 'Writes a story in which clients call a server through this adapter')),
      ...serverArgs,
    }),
    ...under('outage', outageArgs),
  },
  async run({ args, rawArgs }) {
    const answered = Object.keys(outageArgs).find((name) => args[name] !== undefined);
    // Without a terminal and without answers, "outage" is the name of a folder, as in programs that were written earlier.
    const isOutage = args._[0] === 'outage' && (process.stdin.isTTY || answered !== undefined || args._.length > 1);
    const [folder = isOutage ? 'outage' : '.'] = args._.slice(isOutage ? 1 : 0);
    refuseExtra(args._, isOutage ? 2 : 1);
    if (answered !== undefined && !isOutage)
      throw new UsageError(`--${answered} is only for an outage`, `write troupe init outage --${answered} …`);
    const { adapter, 'first-actor': isActor } = args;
    const ofServer = Object.keys(serverArgs).find((name) => args[name] !== undefined);
    if (ofServer !== undefined && adapter === undefined)
      throw new UsageError(`--${ofServer} needs an adapter`, 'add --adapter PATH (docs/reference/adapters.md)');
    if (adapter !== undefined && (isOutage || args.manifests !== undefined))
      throw conflictOf('adapter', isOutage ? (answered ?? 'trigger') : 'manifests');
    const other = isOutage
      ? (answered ?? 'trigger')
      : ['adapter', 'manifests'].find((name) => args[name] !== undefined);
    if (args.node !== undefined && other !== undefined) throw conflictOf('node', other);
    if (isActor && (other ?? args.node) !== undefined) throw conflictOf('first-actor', other ?? 'node');
    checkIsNew(join(folder, storyFile));
    if (args.compose !== undefined && (other ?? args.node ?? (isActor || undefined)) !== undefined)
      throw conflictOf('compose', other ?? (isActor ? 'first-actor' : 'node'));
    const isOfFolder = (other ?? args.node ?? args.compose) === undefined && !isActor;
    const isStated = (args.port ?? args['expect-log']) !== undefined;
    const named = [
      ...repeatedValues(rawArgs, 'compose'),
      ...[args.manifests ?? ''].filter((path) => !isOutage && isComposeFile(path)),
    ];
    const compose = isOfFolder && !isStated ? findComposeFiles(folder) : named;
    const manifests = isOfFolder && !isStated && compose.length === 0 ? findManifests(folder) : undefined;
    const isOfPackage = isOfFolder && compose.length === 0 && manifests === undefined;
    const node = isOfPackage ? findStartCommand(resolve(folder)) : args.node && { script: resolve(args.node) };
    const claims = parseClaims(args, Boolean(node));
    let project: ProjectFiles | undefined;
    if (node) project = filesForNode(node, claims, folder);
    else if (compose.length > 0) project = filesForCompose(compose, folder);
    else if (manifests !== undefined) project = filesForProjectManifests(manifests, folder);
    const written =
      project?.files ?? (await (isOutage ? outageFiles(args, folder) : storyFiles({ ...args, isActor }, folder)));
    const files = Object.entries(written).map(([name, text]) => ({
      path: join(folder, name),
      text: name === storyFile ? schemaLine(folder) + text : text,
    }));
    for (const { path } of files) checkIsNew(path);
    for (const { path, text } of files) writeOutput(path, outputKinds.newFile, text);
    printLine(`wrote ${new Intl.ListFormat('en-GB').format(files.map(({ path }) => path))}`);
    for (const note of project?.notes ?? []) printLine(note);
    if (project?.problem !== undefined) {
      printLine(`the project does not come up: ${project.problem}`);
      printLine(`see why: troupe run ${shellQuote(join(folder, storyFile))}`);
      return 1;
    }
    printLine(`run it: troupe run ${shellQuote(join(folder, storyFile))}`);
    if ((adapter ?? project) !== undefined || isActor)
      printLine(`search it: troupe lab explore ${shellQuote(join(folder, storyFile))}`);
    if (project !== undefined) printLine(`to check what it writes, add an action to ${join(folder, ruleFile)}`);
    if (isActor) printLine('test it, with troupe, xstate and vitest installed: npx vitest run');
    if (written === firstFiles && existsSync(join(folder, 'package.json')))
      printLine('this is an example, since package.json starts no file with node; for yours, add --node PATH');
    if (isOutage) printLine('then fill in the parts marked "To do"; troupe lab outages FILE shows it in a browser');
    return 0;
  },
});

/** Returns what the user says that a Node.js program does. @throws UsageError */
function parseClaims(args: Record<'port' | 'expect-log' | 'adapter', string | undefined>, isNode: boolean) {
  const line = args['expect-log'];
  const fix = 'add --node PATH, or run it in a folder whose package.json starts a script';
  if (!isNode && line !== undefined) throw new UsageError('--expect-log is for a Node.js program', fix);
  if (!isNode && args.port !== undefined && args.adapter === undefined)
    throw new UsageError('--port is for a Node.js program, or a server with an adapter', fix);
  if (line?.trim() === '') throw new UsageError('--expect-log needs a text', 'write a part of a line that it prints');
  return { port: parseUpTo('port', args.port, 65_535), line };
}

/** Returns the comment by which editors complete and check a story. Within a project, its path holds for colleagues too. */
function schemaLine(folder: string): string {
  const schema = join(packageFolder, 'experiments', 'story.schema.json');
  const address = isAbsolute(pathFromHere(schema)) ? pathToFileURL(schema).href : relative(folder, schema);
  return `# yaml-language-server: $schema=${address}\n`;
}

/** The texts of files by their paths in the folder. */
type WrittenFiles = Readonly<Record<string, string>>;

/** Returns a first story, one about manifests anywhere, or one for an adapter. @throws InputError, ManifestError */
function storyFiles(
  options: Omit<AdapterOptions, 'adapter'> &
    Record<'adapter' | 'manifests', string | undefined> & { isActor: boolean | undefined },
  folder: string,
): WrittenFiles {
  const { manifests, adapter } = options;
  if (options.isActor) return filesForActor();
  if (adapter !== undefined) return filesForAdapter({ ...options, adapter }, folder);
  if (manifests === undefined) return firstFiles;
  const story = storyForManifests(relative(folder, manifests) || '.', loadManifests([manifests], { isForStory: true }));
  if (story === undefined) throw noServiceIn(manifests);
  return { [storyFile]: story };
}

/** Asks about an outage, and returns its story. @throws UsageError, InputError, ManifestError */
async function outageFiles(answers: OutageAnswers, folder: string): Promise<WrittenFiles> {
  const facts = await (process.stdin.isTTY ? withQuestions((ask) => askForFacts(answers, ask)) : askForFacts(answers));
  const { manifests, change } = facts;
  const sample = manifests === undefined ? { [sampleFile]: firstFiles[sampleFile] ?? '' } : {};
  const objects =
    manifests === undefined
      ? loadManifests([sampleFile], { files: filesInMemory(firstFiles) })
      : loadManifests([manifests], { isForStory: true });
  const [visited] = visitedServices(objects);
  if (visited === undefined) throw noServiceIn(manifests ?? sampleFile);
  const fromStory = (path: string | undefined) => path && (relative(folder, path) || '.');
  const paths = { manifests: fromStory(manifests) ?? dirname(sampleFile), change: fromStory(change) };
  return { [storyFile]: storyForOutage({ ...facts, ...paths }, visited), ...sample };
}

function noServiceIn(manifests: string): InputError {
  const what = 'has no Service that selects a Deployment, StatefulSet or DaemonSet';
  return new InputError([{ file: manifests, what, fix: `see whether it starts: troupe run ${shellQuote(manifests)}` }]);
}

/** @throws UsageError for a file that exists */
function checkIsNew(path: string): void {
  if (existsSync(path)) throw new UsageError(`${path} already exists`, 'name an empty folder: troupe init my-story');
}
