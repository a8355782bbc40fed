/**
 * `node kernel/linux/testing/record.ts` makes the calls of all scripts on Linux, and rewrites their transcripts, or those of one
 * file, such as `pipes.txt`. With seeds,
 * such as `100..300`, it writes nothing, and prints where the kernel differs for the scripts that those generate.
 * A theme after them, such as `links`, leaves out the others.
 */

import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { generateScripts } from './generated-scripts.ts';
import { recordedScripts, transcriptFolder } from './recorded-scripts.ts';
import { formatScripts, memoryStart, Script } from './scripts.ts';
import { TestHost } from './test-host.ts';

const generatedFile = 'generated.txt';
const keptSeeds = 20;
const [, , argument = '', theme = ''] = process.argv;

/** Returns the transcripts of Linux. */
function record(all: ReadonlyMap<string, readonly string[]>): Map<string, string[]> {
  const scripts = [...all].map(([title, lines]) => ({ title, script: new Script(lines) }));
  const input = JSON.stringify(
    scripts.map(({ script: { calls, memory } }) => ({ calls, start: memoryStart, memory: memory.toString('base64') })),
  );
  const printed = execFileSync('python3', [join(import.meta.dirname, 'record.py')], { input, maxBuffer: 2 ** 29 });
  const lines = printed.toString().split('\n');
  return new Map(
    scripts.map(({ title, script }, i) => {
      const { answers, memory } = JSON.parse(lines[i] ?? '');
      return [title, script.transcribe(answers, Buffer.from(memory, 'base64'))];
    }),
  );
}

function compare(firstSeed: number, lastSeed: number): void {
  const scripts = [...generateScripts(firstSeed, lastSeed)].filter(([title]) => title.startsWith(theme));
  const transcripts = record(new Map(scripts));
  let differentCount = 0;
  for (const [title, expected] of transcripts) {
    const played = new TestHost().play(expected);
    const at = expected.findIndex((line, i) => line !== played[i]);
    if (at < 0) continue;
    differentCount++;
    console.log(
      [`# ${title}`, ...expected.slice(0, at), `Linux:  ${expected[at]}`, `kernel: ${played[at]}\n`].join('\n'),
    );
  }
  console.log(`${differentCount} of ${transcripts.size} scripts differ`);
  process.exitCode = Number(differentCount > 0);
}

const [firstSeed, lastSeed] = /^\d/.test(argument) ? argument.split('..').map(Number) : [];
if (firstSeed !== undefined) compare(firstSeed, lastSeed ?? firstSeed);
else
  for (const [file, scripts] of new Map([...recordedScripts(), [generatedFile, generateScripts(1, keptSeeds)]]))
    if (argument === '' || argument === file)
      writeFileSync(join(transcriptFolder, file), formatScripts(record(scripts)));
