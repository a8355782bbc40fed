/**
 * Goal: the guide from one laptop to several machines is right: its commands, typed as they are written, print what it
 * shows.
 *
 * Method: containers with a shell are the machines. They have 10 nodes each instead of 100, which would only take longer.
 */

import { join } from 'node:path';
import { afterAll, afterEach, expect, test } from 'vitest';
import type { TestContainer } from '../hosts/container.ts';
import { useContainers } from '../hosts/container-set.ts';
import { machineImage } from './machine-image.ts';
import { Terminal } from './terminal.ts';
import { placeOf, readPages, root, type Transcript, type TranscriptStep, withOutputs } from './transcripts.ts';

const [page, ...otherPages] = readPages().filter((one) => placeOf(one) === 'containers');
const examples = page?.transcripts ?? [];
const outputs = new Map<TranscriptStep, readonly string[]>();
const chapters = [...new Set(examples.map(({ chapter }) => chapter))];
/** The page's name for the terminal outside the machines, where they are switched off and on. */
const outsideMachines = 'outside';
/** The number of nodes of a host, and the folder of the examples. */
const onMachines: readonly [written: string, here: string][] = [
  ['--nodes 100', '--nodes 10'],
  ['examples/', '/opt/troupe/examples/'],
];
const containers = useContainers();
const machines = new Map<string, TestContainer>();
const terminals = new Map<string, Terminal[]>();

/** Returns the machine with this name, and starts it first when it does not run. */
async function startedMachine(name: string): Promise<TestContainer> {
  const running = machines.get(name);
  if (running !== undefined) return running;
  const volumes = { '/data': containers.volume(name) };
  const box = await containers.start({ image: machineImage(), name, command: [], volumes, ready: /it runs/ });
  machines.set(name, box);
  return box;
}

/** Returns the texts of the page to replace: nodes, or machine names where the command is for docker. */
function replacementsFor(name: string): readonly [written: string, here: string][] {
  if (name !== outsideMachines) return onMachines;
  return [...machines.values()].flatMap((box) => [
    [box.name, box.id],
    ['my-network', box.networkName],
  ]);
}

/** Fills in the token that a machine has printed last, as the reader does. */
function withToken(command: string): string {
  const printed = [...terminals.values()].flat().map(({ output }) => output);
  const token = [...printed.join('\n').matchAll(/--token ([^\s…]+)/g)].at(-1)?.[1];
  return command.replace('--token …', `--token ${token}`);
}

async function openTerminal(name: string): Promise<Terminal> {
  const words =
    name === outsideMachines ? ['bash'] : ['docker', 'exec', '--interactive', (await startedMachine(name)).id, 'bash'];
  const asWritten = (output: string) =>
    replacementsFor(name)
      .reduce((text, [written, here]) => text.replaceAll(here, written), output)
      .replaceAll('/home/troupe/', '~/');
  const terminal = new Terminal(words, asWritten);
  terminals.set(name, [...(terminals.get(name) ?? []), terminal]);
  return terminal;
}

/** Types the commands of an example at one of its machines and checks their output. */
async function playExample({ steps, needsNewTerminal }: Transcript, name: string): Promise<void> {
  const last = terminals.get(name)?.at(-1);
  const terminal = last === undefined || needsNewTerminal ? await openTerminal(name) : last;
  for (const step of steps) {
    const command =
      step.command &&
      replacementsFor(name).reduce((text, [written, here]) => text.replaceAll(written, here), withToken(step.command));
    const output = await terminal.runLive({ ...step, command });
    if (output !== step.output) outputs.set(step, output);
  }
}

/** Removes the machines after a chapter, unless a later chapter uses some of them. */
async function removeMachinesAfter(chapter: string): Promise<void> {
  const last = examples.findLastIndex((example) => example.chapter === chapter);
  const later = new Set(examples.slice(last + 1).flatMap((example) => example.machines));
  if ([...machines.keys()].some((name) => later.has(name))) return;
  for (const [name, box] of machines) {
    machines.delete(name);
    await box.remove();
  }
}

afterEach(({ task }) => {
  if (task.result?.state !== 'fail') return;
  for (const [name, all] of terminals)
    for (const terminal of all) process.stderr.write(`\n${name}\n${terminal.output}`);
});

afterAll(() => Promise.all([...terminals.values()].flat().map((terminal) => terminal.close())));

test.each(chapters)('%s', async (chapter) => {
  const ofChapter = examples.filter((example) => example.chapter === chapter);
  // All machines get their addresses before the first command names them.
  for (const name of new Set(ofChapter.flatMap((example) => example.machines)))
    if (name !== outsideMachines) await startedMachine(name);
  for (const example of ofChapter) await Promise.all(example.machines.map((name) => playExample(example, name)));
  await removeMachinesAfter(chapter);
});

test('the guide shows what its commands printed, and no other page needs containers', async () => {
  expect([page?.path, ...otherPages.map(({ path }) => path)]).toEqual(['docs/guides/several-machines.md']);
  await expect(withOutputs(page!, outputs)).toMatchFileSnapshot(join(root, page!.path));
});
