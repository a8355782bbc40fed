/** The command `npm run check:portability`: one seed and one image must give one run on all machines of an architecture. */

import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, linkSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createTwoFilesPatch } from 'diff';
import { handOverFigures } from '../../bench/shared/hand-over.ts';
import { builtProgram } from '../built.ts';
import type { ArchitectureName } from './debian.ts';
import { installTroupe, probeFolder } from './installed-troupe.ts';
import { judgeEnding, parseEnding } from './outcomes.ts';
import { type Place, places } from './places.ts';
import { type ServerName, serverImage, serverNames } from './server-images.ts';

const runNames = ['probe', ...serverNames] as const;
type RunName = (typeof runNames)[number];

const usage = `npm run check:portability -- [PLACE…] [PROGRAM…]

Runs these programs in these places, or all of them. Each place is compared with the first one of its architecture, and
the probe with its recorded output. After a failure, the traces are kept.

Programs: ${runNames.join(', ')}
Places:
${Object.entries(places).map(describePlace).join('\n')}`;

function describePlace([name, { architecture, description }]: [string, Place]): string {
  return `  ${name.padEnd(12)}${architecture.padEnd(7)}${description}`;
}

function commandOf(name: RunName): string {
  if (name === 'probe') return 'node "$TROUPE/probe/main.js"';
  return `node "$TROUPE/dist/cli/main.js" run story.yaml --json --record run.troupe`;
}

/** Returns the script for a place, which runs each program in its own folder. */
function scriptOf(names: readonly RunName[]): string {
  const linesOf = (name: RunName) => [
    'start=$(date +%s)',
    `(cd ${name} && ${commandOf(name)} >output)`,
    `echo "  ${name} took $(($(date +%s) - start)) s"`,
  ];
  return ['export NODE_COMPILE_CACHE="$HOME/compiled"', ...names.flatMap(linesOf), ''].join('\n');
}

/** The folder of one run of the check. It has a folder for each architecture, with the inputs, and one for each place. */
class CheckFolder {
  readonly path = mkdtempSync(join(tmpdir(), 'troupe-portability-'));
  readonly #names: readonly RunName[];

  constructor(names: readonly RunName[]) {
    this.#names = names;
  }

  /** Returns the folder with Troupe and the images, which all places of an architecture share. */
  #inputsFor(architecture: ArchitectureName): string {
    const inputs = join(this.path, architecture);
    if (existsSync(inputs)) return inputs;
    mkdirSync(inputs);
    installTroupe(join(inputs, 'troupe'), architecture);
    for (const name of this.#names)
      if (name !== 'probe') writeFileSync(join(inputs, `${name}.tar`), serverImage(name, architecture));
    return inputs;
  }

  /** Runs all programs in a place. If that does not work, their outputs stay empty. */
  async runIn(placeName: string, place: Place): Promise<void> {
    const inputs = this.#inputsFor(place.architecture);
    const work = join(this.path, placeName);
    for (const name of this.#names) {
      mkdirSync(join(work, name), { recursive: true });
      writeFileSync(join(work, name, 'output'), '');
      if (name === 'probe') continue;
      cpSync(join(import.meta.dirname, 'story.yaml'), join(work, name, 'story.yaml'));
      linkSync(join(inputs, `${name}.tar`), join(work, name, 'server.tar'));
    }
    writeFileSync(join(work, 'run.sh'), scriptOf(this.#names));
    const scratch = mkdtempSync(join(this.path, 'scratch-'));
    try {
      await place.run({ work, troupe: join(inputs, 'troupe'), scratch });
    } catch (error) {
      console.log(`  ${(error as Error).message}`);
    } finally {
      rmSync(scratch, { recursive: true });
    }
  }

  outputOf(placeName: string, name: RunName): string {
    return readFileSync(join(this.path, placeName, name, 'output'), 'utf8');
  }
}

function printResult(isGood: boolean, name: RunName, text: string): boolean {
  console.log(`${isGood ? '✓' : '✗'} ${name.padEnd(10)}${text}`);
  return isGood;
}

function checkProbe(output: string, architecture: ArchitectureName): boolean {
  const file = `${architecture}.txt`;
  const recorded = readFileSync(join(probeFolder, file), 'utf8');
  if (output === recorded) return printResult(true, 'probe', `has printed ${file}`);
  return printResult(false, 'probe', `differs:\n${createTwoFilesPatch(file, 'its output', recorded, output)}`);
}

/** Prints how a story has ended in a place, and where its run first differs from that of `firstPlace`. */
function checkStory(folder: CheckFolder, name: ServerName, placeName: string, firstPlace: string): boolean {
  const output = folder.outputOf(placeName, name);
  const ending = parseEnding(output);
  const judgement = judgeEnding(ending, parseEnding(folder.outputOf(firstPlace, name)));
  const isGood = printResult(judgement === 'passed', name, `${judgement.padEnd(9)}${ending?.fingerprint ?? ''}`);
  if (judgement === 'differs') {
    const traces = [firstPlace, placeName].map((one) => join(one, name, 'run.troupe'));
    const args = [join(builtProgram(), 'cli', 'main.js'), 'trace', 'diff', ...traces];
    spawnSync(process.execPath, args, { cwd: folder.path, stdio: 'inherit' });
  } else if (!isGood) console.log(output.trimEnd().split('\n').slice(-5).join('\n'));
  return isGood;
}

/** Returns how many runs were wrong. */
async function checkAll(placeNames: readonly string[], names: readonly RunName[]): Promise<number> {
  const folder = new CheckFolder(names);
  const firstPlaces = new Map<ArchitectureName, string>();
  const results: boolean[] = [];
  for (const placeName of placeNames) {
    const place = places[placeName] as Place;
    const firstPlace = firstPlaces.getOrInsert(place.architecture, placeName);
    console.log(`\n${placeName}: ${place.description}`);
    await folder.runIn(placeName, place);
    for (const name of names)
      results.push(
        name === 'probe'
          ? checkProbe(folder.outputOf(placeName, name), place.architecture)
          : checkStory(folder, name, placeName, firstPlace),
      );
  }
  const wrong = results.filter((isGood) => !isGood).length;
  if (wrong === 0) rmSync(folder.path, { recursive: true });
  else console.log(`\nThe outputs and traces are in ${folder.path}`);
  console.log(`\n${results.length - wrong} passed, ${wrong} failed`);
  handOverFigures({ places: placeNames.length, runs: results.length, wrong });
  return wrong;
}

/** Returns the names that are among the words, or else all of them. */
function chosen<Name extends string>(names: readonly Name[], words: readonly string[]): readonly Name[] {
  const named = names.filter((name) => words.includes(name));
  return named.length === 0 ? names : named;
}

const words = process.argv.slice(2);
const unknown = words.find((word) => ![...Object.keys(places), ...runNames].includes(word));
if (words.includes('--help')) console.log(usage);
else if (unknown === undefined)
  process.exitCode = Math.min(1, await checkAll(chosen(Object.keys(places), words), chosen(runNames, words)));
else {
  console.error(`there is no place or program "${unknown}"\n\n${usage}`);
  process.exitCode = 2;
}
