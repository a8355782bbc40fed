/** What a container's command and `NODE_OPTIONS` mean for its process. */

import { posix } from 'node:path';
import { describeLeftOut, type Image, isImageFile } from '../image/image-format.ts';
import { codePattern } from '../image/imports.ts';

export interface NodeCommandLine {
  readonly script: string;
  readonly args: readonly string[];
  /** All options for Node in the command. */
  readonly execArgv: readonly string[];
  /** Those that the real process gets, also from `NODE_OPTIONS`. */
  readonly flags: readonly string[];
  readonly required: readonly string[];
  readonly imported: readonly string[];
  /** Whether nothing else runs before it in the container. */
  readonly isInit: boolean;
  /** What is left out. */
  readonly omissions: readonly string[];
}

/** Programs that start their arguments, and pass signals on. */
const initPattern = /^(tini|dumb-init|catatonit)(-\w+)?$/;
const packageManagerPattern = /^(npm|npx|yarn|pnpm)$/;
const runnerPattern = /^(node|nodejs|tsx|ts-node)$/;
/** Options that change only what Node does within the process. */
const passedPattern =
  /^--(max[-_](old|semi)[-_]space[-_]size|stack-trace-limit|max-http-header-size|unhandled-rejections|dns-result-order|conditions|disable-(warning|proto)|(no-)?network-family-autoselection[\w-]*|(no|trace|throw|pending)-(warnings|deprecation)|insecure-http-parser|tls-(min|max|cipher)[\w.-]*|expose[-_]gc|preserve-symlinks|experimental-(vm-modules|websocket|require-module))(=|$)/;
/** What these would do, Troupe does already. */
const needlessPattern =
  /^(--enable-source-maps|--(no-)?experimental-(strip|transform)-types|--trace-uncaught|--|watch)$/;
const loaderPattern = /^(tsx|ts-node|esbuild-register|@swc-node\/register|source-map-support)(\/|$)/;
const valuedPattern =
  /^(-r|--require|--import|--loader|--experimental-loader|-C|--conditions|--env-file|-e|--eval|-p)$/;

/** Takes the options from the beginning of some words, each as one word. */
function takeOptions(words: string[]): string[] {
  const options: string[] = [];
  while (words[0]?.startsWith('-') || words[0] === 'watch') {
    const option = words.shift() as string;
    options.push(valuedPattern.test(option) ? `${option}=${words.shift()}` : option);
  }
  return options;
}

/** Returns the script of the image that a word names. */
function findScript(image: Image, directory: string, word: string): string | undefined {
  const path = posix.resolve(directory, word);
  const found = [path, `${path}.js`].find(
    (one) => typeof image.entryAt(one) === 'string' || isImageFile(image.entryAt(one)),
  );
  return found;
}

/** As in the official images, the arguments of the entry point can be a command or a script. Others are for the program. */
function withoutEntryPoint(image: Image, command: readonly string[]): string[] {
  const [first = '', ...args] = command;
  if (posix.basename(first) !== 'docker-entrypoint.sh') return [...command];
  const [word = ''] = args;
  if ([initPattern, packageManagerPattern, runnerPattern].some((one) => one.test(posix.basename(word)))) return args;
  return codePattern.test(word) ? ['node', ...args] : ['node', image.index.entry, ...args];
}

/** `command` is the container's, with its arguments. */
export function parseCommandLine(
  image: Image,
  command: readonly string[],
  { directory, nodeOptions }: { directory: string; nodeOptions: string },
): NodeCommandLine {
  const words = withoutEntryPoint(image, command);
  const nameOf = () => posix.basename(words[0] ?? '');
  const hasInit = initPattern.test(nameOf());
  if (hasInit)
    words.splice(
      0,
      words.findIndex((word, i) => i > 0 && !word.startsWith('-')),
    );
  const name = nameOf();
  const named = words.shift() ?? '';
  const omissions: string[] = [];
  let execArgv: string[] = [];
  let script = image.index.entry;
  if (packageManagerPattern.test(name)) {
    omissions.push(`the command "${[name, ...words.slice(0, 2)].join(' ')}", in whose place ${script} runs,`);
    words.splice(0, words.includes('--') ? words.indexOf('--') + 1 : words.length);
  } else {
    if (runnerPattern.test(name)) execArgv = takeOptions(words);
    const word = (runnerPattern.test(name) ? words.shift() : named) ?? '.';
    const found = findScript(image, directory, word);
    const stemOf = (path: string) => posix.parse(path).name;
    const path = posix.resolve(directory, word);
    const leftOut = found === undefined && image.index.leftOut.find((one) => `${path}/`.startsWith(`${one}/`));
    if (leftOut) omissions.push(describeLeftOut(image.index, leftOut));
    else if (found === undefined && word !== '.' && stemOf(word) !== stemOf(script))
      omissions.push(`the script ${word}, in whose place ${script} runs,`);
    script = found ?? script;
  }

  const lists = { flags: [] as string[], required: [] as string[], imported: [] as string[] };
  for (const option of [...takeOptions(nodeOptions.split(/\s+/).filter(Boolean)), ...execArgv]) {
    const [key = ''] = option.split('=', 1);
    const value = option.slice(key.length + 1);
    if (needlessPattern.test(option) || loaderPattern.test(value)) continue;
    if (key === '-r' || key === '--require') lists.required.push(value);
    else if (key === '--import') lists.imported.push(value);
    else if (passedPattern.test(option)) lists.flags.push(option);
    else omissions.push(`the option ${key} of Node.js`);
  }
  return { script, args: words, execArgv, ...lists, isInit: !hasInit && !packageManagerPattern.test(name), omissions };
}
