/** Finds the script that starts the program of a folder with a `package.json`. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { codePattern, ImportResolver } from '../../cluster/extensions/node/image/imports.ts';
import { manifestOf } from '../../cluster/extensions/node/image/layout.ts';

const startNames = ['start', 'start:prod', 'serve', 'dev', 'start:dev'];
const runnerPattern = /^(node|nodemon|tsx|ts-node|ts-node-dev|vite-node)$/;
const buildFolderPattern = /^(\.\/)?(dist|build|out|lib)\/(src\/)?/;

/** Returns the words of a command that can be its script: those after a runner, without options and their values. */
function scriptWordsOf(command = ''): string[] {
  const words = command.split(/[\s'"]+/);
  const start = words.findIndex((word) => runnerPattern.test(word));
  const isValue = (i: number) => /^(-r|--require|--import|--loader|--watch|--config)$/.test(words[i - 1] ?? '');
  return start < 0 ? [] : words.filter((word, i) => i > start && !word.startsWith('-') && !isValue(i));
}

/** Returns the path of that script, or undefined if the package names none. @throws InputError */
export function findStartScript(folder: string): string | undefined {
  if (!existsSync(join(folder, 'package.json'))) return undefined;
  const { scripts = {}, main = 'index.js' } = manifestOf(folder);
  const words = startNames.flatMap((name) => scriptWordsOf(scripts[name]));
  const resolver = new ImportResolver();
  // Seen from a file of TypeScript, `server.js` also means `server.ts`.
  const find = (word: string) => resolver.resolve(`./${word}`, join(folder, 'index.ts'));
  // Without a script, `npm start` runs `server.js`.
  const named = [...words.map((word) => (word === '.' ? main : word)), 'server.js'];
  // A build may be missing or old, so its source comes first. Decorators need the compiler of TypeScript.
  const needsBuild = resolver.tsconfigOf(join(folder, 'index.ts'))?.config.compilerOptions?.emitDecoratorMetadata;
  const candidates = named.flatMap((word) => {
    const source = word.replace(buildFolderPattern, 'src/');
    return needsBuild ? [word, source] : [source, word];
  });
  return candidates.map(find).find((file) => file !== undefined && codePattern.test(file));
}
