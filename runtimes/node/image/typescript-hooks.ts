/** Runs inside a container, where it gives Node.js the compiled code of the program's TypeScript files. */

import { existsSync, readFileSync } from 'node:fs';
import { registerHooks, setSourceMapsSupport } from 'node:module';
import { fileURLToPath } from 'node:url';
import { type CompiledFile, compiledFolder } from './places.ts';

/** A file that the container has replaced is left to Node.js. */
function findCompiled(url: string): CompiledFile | undefined {
  if (!/^file:[^?#]*\.([cm]?ts|[jt]sx)($|[?#])/.test(url)) return undefined;
  const path = fileURLToPath(url);
  if (!existsSync(compiledFolder + path)) return undefined;
  const compiled: CompiledFile = JSON.parse(readFileSync(compiledFolder + path, 'utf8'));
  return compiled.original === readFileSync(path, 'utf8') ? compiled : undefined;
}

/** Returns what else a path may mean. The compiler has completed all but those that the program computes. */
function typedPathsOf(specifier: string): string[] {
  if (!/^(\.|\/|file:)/.test(specifier)) return [];
  const endings = ['.ts', '.tsx', '.js', '/index.ts', '/index.js'];
  return [specifier.replace(/\.([cm]?)js$/, '.$1ts'), ...endings.map((ending) => specifier + ending)];
}

setSourceMapsSupport(true, { nodeModules: false });
registerHooks({
  resolve(specifier, context, nextResolve) {
    const errors: unknown[] = [];
    for (const candidate of [specifier, ...typedPathsOf(specifier)])
      try {
        return nextResolve(candidate, context);
      } catch (error) {
        errors.push(error);
      }
    throw errors[0];
  },
  load(url, context, nextLoad) {
    const compiled = findCompiled(url);
    if (compiled === undefined) return nextLoad(url, context);
    return { format: compiled.format, source: compiled.source, shortCircuit: true };
  },
});
