/** Compiles TypeScript as tsx does: file by file with esbuild, and without checking types. */

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, relative } from 'node:path';
import type * as Esbuild from 'esbuild';
import { InputError } from '../../../protocol/text/input-error.ts';
import { type ImportResolver, importPattern } from './imports.ts';
import { manifestOf, packageFolderOf } from './packages.ts';
import type { CompiledFile } from './places.ts';

/** What only an ES module can have. */
const moduleSyntax = /\bimport\.meta\b|^(?:(?:export )?(?:const|let) [^=\n]{1,200}= |for )?await /m;

export class Compiler {
  readonly #resolver: ImportResolver;
  readonly #imported: ReadonlySet<string>;
  /** Whether files are ES modules unless their package says otherwise. */
  readonly #needsModules: boolean;

  /** `imported` are the files that the program is known to load. */
  constructor(resolver: ImportResolver, imported: ReadonlySet<string>) {
    this.#imported = imported;
    this.#resolver = resolver;
    const isOpen = (file: string) => /\.tsx?$/.test(file) && manifestOf(packageFolderOf(file)).type === undefined;
    this.#needsModules = [...imported].some((file) => isOpen(file) && moduleSyntax.test(readFileSync(file, 'utf8')));
  }

  #isModule(file: string): boolean {
    if (/\.[cm]ts$/.test(file)) return file.endsWith('.mts');
    const { type } = manifestOf(packageFolderOf(file));
    return type === undefined ? this.#needsModules : type === 'module';
  }

  /** Returns all that decides what a file becomes, apart from the files of the image. @throws InputError */
  settingsOf(file: string): unknown {
    return [this.#isModule(file), this.#resolver.tsconfigOf(file)];
  }

  /** A file that the program is not known to load may have a mistake. It fails when it is loaded. @throws InputError */
  compile(file: string): CompiledFile {
    const original = readFileSync(file, 'utf8');
    const format = this.#isModule(file) ? 'module' : 'commonjs';
    try {
      return { original, format, source: this.#transform(file, original) };
    } catch (error) {
      if (!(error instanceof InputError) || this.#imported.has(file)) throw error;
      const message = JSON.stringify(`${basename(file)} cannot be compiled`);
      return { original, format, source: `throw new SyntaxError(${message});` };
    }
  }

  #transform(file: string, text: string): string {
    const { transformSync }: typeof Esbuild = createRequire(import.meta.url)('esbuild');
    const compilerOptions = this.#resolver.tsconfigOf(file)?.config.compilerOptions ?? {};
    if (compilerOptions.emitDecoratorMetadata && /^\s{0,80}@[A-Z]\w{0,80}\(/m.test(text)) {
      const what =
        'has decorators, and its tsconfig.json has emitDecoratorMetadata, which only the compiler of TypeScript can do';
      throw new InputError([{ file, what, fix: 'build the program, and name the compiled script in the story' }]);
    }
    try {
      const { code } = transformSync(text, {
        loader: /x$/.test(file) ? 'tsx' : 'ts',
        format: this.#isModule(file) ? 'esm' : 'cjs',
        platform: 'node',
        target: 'node22',
        sourcemap: 'inline',
        sourcefile: basename(file),
        sourcesContent: false,
        tsconfigRaw: { compilerOptions } as Esbuild.TsconfigRaw,
      });
      return this.#withFullSpecifiers(code, file);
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
      return `${before}${quote}${relative(dirname(file), meant).replace(/^(?!\.\.\/)/, './')}${quote}`;
    });
  }
}
