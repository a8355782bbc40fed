/** `npm run check:kubernetes`: holds our decisions against Kubernetes's own functions, with random inputs. */

import { spawn, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { parseArgs } from 'node:util';
import * as fc from 'fast-check';
import { handOverFigures } from '../../bench/shared/hand-over.ts';
import { root } from '../../protocol/kubernetes/schema/generate/generated-files.ts';
import { allDecisions } from './all-decisions.ts';
import { type Comparison, compare } from './comparison.ts';
import type { Decision } from './decision.ts';
import { readSamples, type Sample, writeSamples } from './samples.ts';

const usage = `npm run check:kubernetes -- [WORD…] [--count N] [--seed N] [--show N] [--keep]

Holds Troupe's decisions against Kubernetes's own functions, with random inputs. It needs Go 1.27 or newer.

  WORD       Only files and decisions whose names contain one of the words.
  --count N  Inputs for each decision. The default is 2000.
  --seed N   The seed of the inputs. The default is 1.
  --show N   Differences to print for each decision. The default is 3.
  --keep     Keeps some of the answers as samples, which the story tier checks without Go.`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    count: { type: 'string', default: '2000' },
    seed: { type: 'string', default: '1' },
    show: { type: 'string', default: '3' },
    keep: { type: 'boolean', default: false },
    help: { type: 'boolean', default: false },
  },
});

const program = join(root, 'node_modules', '.cache', 'upstream', 'kubernetes-functions');

/** Builds the program. The first time Go fetches Kubernetes's modules, which takes minutes. */
function buildFunctions(): void {
  const { error, status } = spawnSync('go', ['build', '-o', program, '.'], {
    cwd: join(import.meta.dirname, 'go'),
    stdio: 'inherit',
  });
  if (error) throw new Error(`there is no Go here (${error.message}): install Go 1.27 or newer from https://go.dev/dl`);
  if (status !== 0) throw new Error('the Go program does not build: see the messages above');
}

/** Returns what Kubernetes decides for each input. */
async function askKubernetes(decision: string, inputs: readonly unknown[]): Promise<unknown[]> {
  const child = spawn(program, { stdio: ['pipe', 'pipe', 'inherit'] });
  child.stdin.end(inputs.map((input) => `${JSON.stringify({ decision, input })}\n`).join(''));
  const answers: unknown[] = [];
  for await (const line of createInterface({ input: child.stdout })) {
    const { output, panic } = JSON.parse(line) as { output: unknown; panic?: string };
    answers.push(panic === undefined ? output : { panic });
  }
  if (answers.length !== inputs.length) throw new Error(`the Go program ended after ${answers.length} answers`);
  return answers;
}

async function check(decision: Decision): Promise<Comparison> {
  const inputs = await fc.sample(decision.input, { numRuns: Number(values.count), seed: Number(values.seed) });
  const plain = inputs.map((input) => JSON.parse(JSON.stringify(input)) as unknown);
  const comparison = await compare(decision, plain, (asked) => askKubernetes(decision.name, asked));
  print(decision, comparison);
  return comparison;
}

function print({ name, upstream }: Decision, { equal, explained, differences }: Comparison): void {
  const mark = differences.length === 0 ? '✓' : '✗';
  console.log(`${mark} ${name}: ${equal.length} as ${upstream}, ${differences.length} otherwise`);
  for (const [sentence, times] of explained) console.log(`    ${times} explained: ${sentence}`);
  for (const { input, ours, theirs } of differences.slice(0, Number(values.show))) {
    console.log(`    input       ${JSON.stringify(input)}`);
    console.log(`    Troupe      ${JSON.stringify(ours)}`);
    console.log(`    Kubernetes  ${JSON.stringify(theirs)}`);
  }
}

/** Takes samples evenly from all answers. */
function samplesOf(decision: Decision, { equal }: Comparison): Sample[] {
  const step = Math.max(1, Math.floor(equal.length / (decision.kept ?? 100)));
  const kept = equal.filter((_, i) => i % step === 0).slice(0, decision.kept ?? 100);
  return kept.map(({ input, output }) => ({ decision: decision.name, input, output }));
}

async function run(): Promise<number> {
  buildFunctions();
  let equal = 0;
  let differences = 0;
  for (const [file, decisions] of await allDecisions((name) => import(`./decisions/${name}.ts`))) {
    const isChosen = ({ name, isSampled }: Decision) =>
      isSampled !== true &&
      (positionals.length === 0 || positionals.some((word) => file.includes(word) || name.includes(word)));
    const samples = readSamples(file).filter(({ decision }) => decisions.some(({ name }) => name === decision));
    for (const decision of decisions.filter(isChosen)) {
      const comparison = await check(decision);
      equal += comparison.equal.length;
      differences += comparison.differences.length;
      const others = samples.filter((sample) => sample.decision !== decision.name);
      samples.splice(0, samples.length, ...others, ...samplesOf(decision, comparison));
    }
    if (values.keep) writeSamples(file, samples);
  }
  handOverFigures({ equal, differences });
  return differences;
}

if (values.help) console.log(usage);
else process.exitCode = (await run()) === 0 ? 0 : 1;
