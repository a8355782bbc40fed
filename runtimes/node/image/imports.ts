/** The imports of a program's own files, as far as their text shows them, and the files that they mean. */

import { statSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { dirname, resolve } from 'node:path';
import type * as Tsconfig from 'get-tsconfig';
import { InputError } from '../../../protocol/text/input-error.ts';

export const codePattern = /\.([cm]?[jt]s|[jt]sx)$/;
/** Files that are compiled. Declarations of types are not. */
export const typeScriptPattern = /(?<!\.d)\.([cm]?ts|[jt]sx)$/;

/** What comes before a specifier, its quote, and itself. */
export const importPattern =
  /(\bfrom\s?|\bimport\s?|\b(?:import|require|require\.resolve)\(\s{0,80})(['"])([^'"\n]{1,300})\2/g;
const typeImportPattern = /\b(?:import|export) type\b[^'";]{0,2000}from\s?['"][^'"\n]{1,300}['"]/g;
/** The types in JSDoc, such as that of a rule, which names Troupe itself. */
const commentTypePattern = /(?<=\* )@(?:import [^*\n]{0,300}|\w{1,20} \{[^}\n]{0,300}\})/g;

export function specifiersIn(text: string): string[] {
  const code = text.replace(typeImportPattern, '').replace(commentTypePattern, '');
  return [...code.matchAll(importPattern)].map(([, , , specifier = '']) => specifier);
}

/** Returns the package that a specifier names, if it names one. */
export function packageOf(specifier: string): string | undefined {
  return isBuiltin(specifier) ? undefined : /^(@[\w.-]+\/)?[\w][\w.-]*(?=\/|$)/.exec(specifier)?.[0];
}

/** Finds files as TypeScript does: without an ending, by that of the compiled file, and by the `paths` of a tsconfig.json. */
export class ImportResolver {
  readonly #settings = new Map<
    string,
    { tsconfig: Tsconfig.TsConfigResult | null; match: Tsconfig.PathsMatcher | null }
  >();
  readonly #read = new Map<string, unknown>();

  /** Returns the settings that apply to a file of TypeScript. @throws InputError */
  tsconfigOf(file: string): Tsconfig.TsConfigResult | null {
    return this.#settingsOf(file).tsconfig;
  }

  #settingsOf(file: string) {
    return this.#settings.getOrInsertComputed(dirname(file), () => {
      const { getTsconfig, createPathsMatcher }: typeof Tsconfig = createRequire(import.meta.url)('get-tsconfig');
      try {
        const tsconfig = getTsconfig(dirname(file), 'tsconfig.json', this.#read as Map<string, never>);
        const [wide] = [...this.#read].find(([, text]) => typeof text === 'string' && text.includes('\0')) ?? [];
        if (wide !== undefined) throw new Error(`${wide.split(':')[1]} is in UTF-16, and must be in UTF-8`);
        return { tsconfig, match: tsconfig && createPathsMatcher(tsconfig) };
      } catch (error) {
        const what = `its tsconfig.json cannot be read: ${(error as Error).message}`;
        throw new InputError([{ file, what, fix: 'run npm install, or correct that file' }]);
      }
    });
  }

  /** Returns the file of the project that a specifier means, or undefined if it means none. */
  resolve(specifier: string, from: string): string | undefined {
    const isRelative = /^\.\.?(\/|$)/.test(specifier);
    const isTyped = typeScriptPattern.test(from);
    const aliased = isTyped && !isRelative && !isBuiltin(specifier) ? this.#settingsOf(from).match?.(specifier) : [];
    const bases = isRelative ? [resolve(dirname(from), specifier)] : (aliased ?? []);
    const endings = [...(isTyped ? ['.ts', '.tsx'] : []), '.js', '.jsx', '.json'];
    const candidatesOf = (base: string) => [
      ...(isTyped ? [base.replace(/\.([cm]?)js$/, '.$1ts'), base.replace(/\.jsx?$/, '.tsx')] : []),
      base,
      ...endings.map((ending) => `${base}${ending}`),
      ...endings.map((ending) => `${base}/index${ending}`),
    ];
    return bases.flatMap(candidatesOf).find(isFile);
  }
}

export function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
