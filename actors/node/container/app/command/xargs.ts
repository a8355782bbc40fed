/** The simulated `xargs`. */

import { type CommandRun, readInput } from './command-run.ts';

/** Runs a command with the words of the input as its last arguments, or one by one in place of a text (`-I {}`). */
export function runForWords(run: CommandRun, args: readonly string[], start: (argv: string[]) => void): void {
  let [size, place, at] = [Number.POSITIVE_INFINITY, '', 0];
  for (; args[at]?.startsWith('-') === true; at++) {
    const [, flag = '', value = ''] = /^-([nLIP])(.*)$/.exec(args[at] ?? '') ?? [];
    if (flag === '') continue;
    const given = value || (args[++at] ?? '');
    if (flag === 'I') [place, size] = [given, 1];
    else if (flag !== 'P') size = Number(given);
  }
  const text = readInput(run);
  if (run.end === 'reads') return;
  const splitter = args.includes('-0') ? '\0' : place === '' ? /\s+/ : '\n';
  const words = text.split(splitter).filter((word) => word !== '');
  const command = at < args.length ? args.slice(at) : ['echo'];
  if (words.length === 0 && (place !== '' || args.includes('-r'))) return;
  for (let from = 0; from === 0 || from < words.length; from += size) {
    const some = words.slice(from, from + size);
    const argv = place === '' ? [...command, ...some] : command.map((word) => word.replaceAll(place, some[0] ?? ''));
    start(argv);
    if (run.end !== undefined) return;
  }
}
