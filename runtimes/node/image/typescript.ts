/** Compiles TypeScript as tsx does: file by file with esbuild, and without checking types. */

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, relative } from 'node:path';
import type * as Esbuild from 'esbuild';
import { InputError } from '../../../protocol/text/input-error.ts';
import { type ImportResolver, importPattern, typeScriptPattern } from './imports.ts';
import { manifestOf, packageFolderOf } from './layout.ts';

export interface CompiledFile {
  readonly code: string;
  readonly map: string;
}

/** What only an ES module can have. */
const moduleSyntax = /\bimport\.meta\b|^(?:(?:export )?(?:const|let) [^=\n]{1,200}= |for )?await /m;

export class Compiler {
  readonly #resolver: ImportResolver;
  /** Whether files are ES modules unless their package says otherwise. */
  readonly #needsModules: boolean;

  /** `imported` are the files that the program is known to load. */
  constructor(resolver: ImportResolver, imported: Iterable<string>) {
    this.#resolver = resolver;
    const isOpen = (file: string) => /\.tsx?$/.test(file) && manifestOf(packageFolderOf(file)).type === undefined;
    this.#needsModules = [...imported].some((file) => isOpen(file) && moduleSyntax.test(readFileSync(file, 'utf8')));
  }

  #isModule(file: string): boolean {
    if (/\.[cm]ts$/.test(file)) return file.endsWith('.mts');
    const { type } = manifestOf(packageFolderOf(file));
    return type === undefined ? this.#needsModules : type === 'module';
  }

  /** Returns the ending of the compiled file. */
  endingOf(file: string): string {
    if (file.endsWith('.cts')) return '.cjs';
    const isSaid = manifestOf(packageFolderOf(file)).type === 'module' && !file.endsWith('.mts');
    return this.#isModule(file) && !isSaid ? '.mjs' : '.js';
  }

  /** @throws InputError */
  compile(file: string): CompiledFile {
    const { transformSync }: typeof Esbuild = createRequire(import.meta.url)('esbuild');
    const compilerOptions = this.#resolver.tsconfigOf(file)?.config.compilerOptions ?? {};
    const text = readFileSync(file, 'utf8');
    if (compilerOptions.emitDecoratorMetadata && /^\s{0,80}@[A-Z]\w{0,80}\(/m.test(text)) {
      const what =
        'has decorators, and its tsconfig.json has emitDecoratorMetadata, which only the compiler of TypeScript can do';
      throw new InputError([{ file, what, fix: 'build the program, and name the compiled script in the story' }]);
    }
    try {
      const { code, map } = transformSync(text, {
        loader: /x$/.test(file) ? 'tsx' : 'ts',
        format: this.#isModule(file) ? 'esm' : 'cjs',
        platform: 'node',
        target: 'node26',
        sourcemap: 'external',
        sourcesContent: false,
        tsconfigRaw: { compilerOptions } as Esbuild.TsconfigRaw,
      });
      return { code: this.#withFullSpecifiers(code, file), map };
    } catch (error) {
      const [first] = (error as Esbuild.TransformFailure).errors ?? [];
      if (first === undefined) throw error;
      throw new InputError([{ file, line: first.location?.line ?? 1, what: first.text, fix: 'correct the code' }]);
    }
  }

  /** Node finds only files that are named in full. */
  #withFullSpecifiers(code: string, file: string): string {
    return code.replace(importPattern, (whole, before: string, quote: string, specifier: string) => {
      const meant = this.#resolver.resolve(specifier, file);
      if (meant === undefined) return whole;
      const compiled = typeScriptPattern.test(meant) ? meant.replace(/\.\w+$/, this.endingOf(meant)) : meant;
      return `${before}${quote}${relative(dirname(file), compiled).replace(/^(?!\.\.\/)/, './')}${quote}`;
    });
  }
}
