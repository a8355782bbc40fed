/** The packages of a program, as `go list` describes them. */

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
  /** In the user's own modules: the ignored files that a build for Linux has. */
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

interface LinuxPackage {
  readonly ImportPath: string;
  readonly GoFiles?: readonly string[];
  readonly CgoFiles?: readonly string[];
}

const fields = 'ImportPath,Name,Dir,Standard,Imports,EmbedPatterns,IgnoredGoFiles,Module';

/** Returns the flags that keep Go from changing go.mod and from reading the state of version control. */
export function readOnlyFlags({ settings }: Toolchain): string[] {
  return ['-buildvcs=false', ...(/-mod=mod\b/.test(settings.GOFLAGS) ? ['-mod=readonly'] : [])];
}

/** Returns all that the package in the toolchain's folder imports, and last that package. Broken ones are included. */
export function listPackages(go: Toolchain): GoPackage[] {
  const packages = list<GoPackage>(go, ['-deps', `-json=${fields}`, '.']);
  const partial = packages.filter(({ Module, IgnoredGoFiles }) => Module?.Main && IgnoredGoFiles !== undefined);
  if (partial.length === 0) return packages;
  const linux = { ...go, env: { ...go.env, GOOS: 'linux', GOARCH: 'amd64', CGO_ENABLED: '1' } };
  const paths = partial.map(({ ImportPath }) => ImportPath);
  const onLinux = list<LinuxPackage>(linux, ['-find', '-json=ImportPath,GoFiles,CgoFiles', '--', ...paths]);
  return packages.map((one) => {
    const { GoFiles = [], CgoFiles = [] } = onLinux.find(({ ImportPath }) => ImportPath === one.ImportPath) ?? {};
    return { ...one, linuxFiles: [...GoFiles, ...CgoFiles].filter((file) => one.IgnoredGoFiles?.includes(file)) };
  });
}

function list<Listed>(go: Toolchain, args: readonly string[]): Listed[] {
  const printed = runGo(go, ['list', ...readOnlyFlags(go), '-e', ...args]);
  return JSON.parse(`[${printed.replaceAll('\n}\n{', '\n},{')}]`);
}
