/** The packages of a program, as `go list` describes them, and the files that each is built from. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { codeOf, lostFilesOf } from './left-out-files.ts';
import { isOmitted } from './module-edits.ts';
import { runGo, type Toolchain } from './toolchain.ts';

/** The fields of `go list -json` that a build needs. */
export interface GoPackage {
  readonly ImportPath: string;
  readonly Name?: string;
  readonly Dir?: string;
  readonly Standard?: boolean;
  readonly Imports?: readonly string[];
  readonly EmbedPatterns?: readonly string[];
  readonly IgnoredGoFiles?: readonly string[];
  readonly Module?: GoModule;
  /** Its files for WASI, which Go takes by itself. */
  readonly wasiFiles?: readonly string[];
  /** Its files for Linux, for each architecture that is still to be tried. With none, it has those for WASI. */
  choices?: readonly (readonly string[])[];
  /** Whether it has an assembly file without code, which only allows functions without a body. */
  readonly hasEmptyAssembly?: boolean;
  /** Whether it did not compile with any of them. */
  hasFallenBack?: boolean;
  /** The files that a usual build for Linux has, with cgo. */
  readonly linuxFiles?: readonly string[];
}

/** A module of a build. One in a vendor folder has neither `Dir` nor `GoMod`. */
export interface GoModule {
  readonly Path: string;
  readonly Main?: boolean;
  readonly Version?: string;
  readonly Dir?: string;
  readonly GoMod?: string;
}

interface ListedPackage extends GoPackage {
  readonly SFiles?: readonly string[];
  readonly GoFiles?: readonly string[];
  readonly CgoFiles?: readonly string[];
}

const fields = 'ImportPath,Name,Dir,Standard,Imports,EmbedPatterns,IgnoredGoFiles,Module,GoFiles,CgoFiles,SFiles';
/**
 * The first two have 64 bits and the generic table of system calls. riscv64 has less assembly, and more packages know arm64.
 * The last gives the portable files for Linux to a package that has assembly for both.
 */
const architectures = ['riscv64', 'arm64', 'wasm'];

/** Returns the flags that keep Go from changing go.mod and from reading the state of version control. */
export function readOnlyFlags({ settings }: Toolchain): string[] {
  return ['-buildvcs=false', ...(/-mod=mod\b/.test(settings.GOFLAGS) ? ['-mod=readonly'] : [])];
}

/** Returns all that the package in the toolchain's folder imports, and last that package. Broken ones are included. */
export function listPackages(go: Toolchain): GoPackage[] {
  const onWasi = list(go, {});
  const onLinux = architectures.map((GOARCH) => list(go, { GOOS: 'linux', GOARCH }));
  const usual = list(go, { GOOS: 'linux', GOARCH: 'amd64', CGO_ENABLED: '1' });
  const [main = ''] = [...onWasi.keys()].slice(-1);
  const paths = new Set([onWasi, ...onLinux].flatMap((listed) => [...listed.keys()]).filter((path) => path !== main));
  const added = [...paths].filter((path) => !onWasi.has(path));
  if (added.length > 0) for (const entry of list(go, {}, ['-find', '--', ...added])) onWasi.set(...entry);
  return [...paths, main].map((path) => {
    const wasi = onWasi.get(path);
    const linux = onLinux.flatMap((listed) => listed.get(path) ?? []);
    const all = [...linux, ...(wasi ? [wasi] : [])];
    const found = all.find(({ Name }) => Name) ?? wasi ?? { ImportPath: path };
    const kept = (files: readonly string[] = []) => files.filter((file) => !isOmitted(path, file));
    const wasiFiles = kept([...(wasi?.GoFiles ?? []), ...(wasi?.SFiles ?? [])]);
    const { GoFiles = [], CgoFiles = [] } = usual.get(path) ?? {};
    const linuxFiles = kept([...GoFiles, ...CgoFiles]);
    const hasAssembly = ({ Dir = '', SFiles }: ListedPackage) => kept(SFiles).some((file) => hasCode(join(Dir, file)));
    const portable = found.Standard
      ? linux.slice(0, path === 'syscall' ? 1 : 0)
      : linux.filter((one) => one.GoFiles && !hasAssembly(one) && !choosesItself(one));
    const choices = [...new Map(portable.map((one) => [String(one.GoFiles), kept(one.GoFiles)])).values()];
    const lostCount = (files: readonly string[]) => lostFilesOf(found.Dir ?? '', linuxFiles, files).length;
    return {
      ...found,
      Imports: [...new Set(all.flatMap(({ Imports = [] }) => Imports))],
      wasiFiles,
      choices: choices.sort((one, other) => lostCount(one) - lostCount(other)),
      hasEmptyAssembly: portable.some(({ SFiles }) => kept(SFiles).length > 0),
      linuxFiles,
    };
  });
}

/** Returns the files that a package is built from. */
export function filesOf({ choices = [], wasiFiles = [] }: GoPackage): readonly string[] {
  return choices[0] ?? wasiFiles;
}

/** Gives the next choice of files to a package that did not compile. Returns false if it has none. */
export function fallBack(failed: GoPackage): boolean {
  const { choices = [], wasiFiles = [], Standard } = failed;
  const next = choices[1] ?? wasiFiles;
  if (Standard || next.length === 0 || String(next) === String(filesOf(failed))) return false;
  failed.choices = choices.slice(1);
  failed.hasFallenBack = next === wasiFiles;
  return true;
}

/**
 * Gives their next files for Linux to the packages that have a name only in those, where an error asks for that name.
 * Returns whether there were any.
 */
export function provideNames(packages: readonly GoPackage[], errors: string): boolean {
  const missing = [...errors.matchAll(/undefined: \w+\.(\w+)|has no field or method (\w+)/g)].map(
    ([, member, field]) => member ?? field ?? '',
  );
  const lacking = packages.filter(({ Dir = '', choices: [present = [], next] = [] }) => {
    if (next === undefined || missing.length === 0) return false;
    const namesOnlyIn = (files: readonly string[], others: readonly string[]) =>
      new Set(files.flatMap((file) => (others.includes(file) ? [] : (codeOf(join(Dir, file)).match(/\w+/g) ?? []))));
    const gained = namesOnlyIn(next, present);
    const lost = namesOnlyIn(present, next);
    return missing.some((name) => gained.has(name) && !lost.has(name));
  });
  for (const one of lacking) one.choices = one.choices?.slice(1) ?? [];
  return lacking.length > 0;
}

function hasCode(assembly: string): boolean {
  return /^[ \t]*(TEXT|DATA|GLOBL)\b/m.test(readFileSync(assembly, 'utf8'));
}

/** Returns whether one of the user's own packages has files for or against WASI, and so says what a simulation has. */
function choosesItself({ Module, Dir = '', GoFiles = [], IgnoredGoFiles = [] }: ListedPackage): boolean {
  const namesWasi = (file: string) =>
    file.includes('_wasip1') || /^\/\/go:build .*wasip1/m.test(readFileSync(join(Dir, file), 'utf8'));
  return Module?.Main === true && [...GoFiles, ...IgnoredGoFiles].some(namesWasi);
}

/** The overlay imports syscall even where the program does not. */
function list(go: Toolchain, env: NodeJS.ProcessEnv, args = ['-deps', 'syscall', '.']): Map<string, ListedPackage> {
  const command = ['list', ...readOnlyFlags(go), '-e', `-json=${fields}`, ...args];
  const printed = runGo({ ...go, env: { ...go.env, ...env } }, command);
  const packages: ListedPackage[] = JSON.parse(`[${printed.replaceAll('\n}\n{', '\n},{')}]`);
  return new Map(packages.map((one) => [one.ImportPath, one]));
}
