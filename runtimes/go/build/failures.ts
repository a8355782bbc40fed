/** Explains why a program cannot be built, from what Go has printed. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { explainAdapterError, isAdapter } from './adapter-main.ts';
import { filesOf, type GoPackage } from './packages.ts';
import { BuildFailure } from './toolchain.ts';

const maxShownLines = 10;
const leaveOut = 'keep that code out of this build with "//go:build !wasip1"';

/** Checks that the last of a program's packages is a main package or an adapter. @throws BuildFailure */
export function checkMain(packages: readonly GoPackage[]): void {
  const last = packages.at(-1);
  if (last?.Name === 'main' || (last !== undefined && isAdapter(last))) return;
  if (!last?.Name && last?.IgnoredGoFiles?.length) throw notPortable(last, packages, '');
  const what = last?.Name ? `it is package ${last.Name}, not package main` : 'it has no Go files';
  throw new BuildFailure(what, 'name the folder with func main, such as ./cmd/manager, or an adapter with func Open');
}

/** Returns the failure for the output of `go build`. */
export function explainFailure(output: string, packages: readonly GoPackage[]): BuildFailure {
  const ofAdapter = explainAdapterError(output);
  if (ofAdapter !== undefined) return ofAdapter;
  const lines = output.split('\n');
  const named = (path: string | undefined) => packages.find(({ ImportPath }) => ImportPath === path);
  const exclusion = lines.find((line) => line.includes(': build constraints exclude all Go files'));
  const excluded = named(exclusion?.trim().split(/:? /)[1]);
  if (excluded !== undefined) return notPortable(excluded, packages, '');

  const start = lines.findIndex((line) => line.startsWith('# '));
  const failed = named(lines[start]?.slice(2));
  if (failed === undefined) return new BuildFailure(`go build failed:${quote(lines)}`, 'make "go build" work there');
  const end = lines.findIndex((line, i) => i > start && line.startsWith('# '));
  const errors = lines.slice(start + 1, end < 0 ? undefined : end);
  // A released dependency compiles for Linux. In the user's own code, only missing names point to the platform.
  const lacksName =
    failed.linuxFiles?.some((file) => !filesOf(failed).includes(file)) && !failed.hasFallenBack
      ? /undefined|undeclared/
      : /undefined: (syscall|unix)\.|type \*?syscall\./;
  const isOfPlatform = errors.some((line) => lacksName.test(line));
  if (!failed.Module?.Main && !isOfPlatform && errors.some((line) => /undefined: \w+\.[A-Z]/.test(line)))
    return new BuildFailure(
      `${failed.ImportPath} uses a name that another package lacks:${quote(errors)}`,
      `if "go build" fails too, choose versions that fit together; otherwise ${leaveOut}`,
    );
  if (!failed.Module?.Main || isOfPlatform) return notPortable(failed, packages, `:${quote(errors)}`);
  return new BuildFailure(`${failed.ImportPath} does not compile:${quote(errors)}`, 'correct these errors');
}

function notPortable(failed: GoPackage, packages: readonly GoPackage[], details: string): BuildFailure {
  const { ImportPath, Dir = '', IgnoredGoFiles = [], linuxFiles = IgnoredGoFiles } = failed;
  const usesCgo = linuxFiles.some((file) => /^(import |\t)"C"/m.test(readFileSync(join(Dir, file), 'utf8')));
  const importer = ownImporterOf(failed, packages);
  const subject = importer === undefined ? ImportPath : `${ImportPath}, which ${importer} depends on,`;
  const reason = usesCgo ? 'needs cgo, which WebAssembly does not have' : 'does not support WebAssembly';
  return new BuildFailure(`${subject} ${reason}${details}`, leaveOut);
}

/** Returns the nearest package of the user's own module through which a dependency comes in. */
function ownImporterOf(dependency: GoPackage, packages: readonly GoPackage[]): string | undefined {
  if (dependency.Module?.Main) return undefined;
  const reached = new Set([dependency.ImportPath]);
  for (const path of reached)
    for (const { ImportPath, Imports, Module } of packages) {
      if (!Imports?.includes(path)) continue;
      if (Module?.Main) return ImportPath;
      reached.add(ImportPath);
    }
  return undefined;
}

function quote(lines: readonly string[]): string {
  const shown = lines.length > maxShownLines ? [...lines.slice(0, maxShownLines), '...'] : lines;
  return shown.map((line) => `\n      ${line}`).join('');
}
