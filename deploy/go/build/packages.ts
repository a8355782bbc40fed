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
}

/** A module of a build. One in a vendor folder has neither `Dir` nor `GoMod`. */
export interface GoModule {
  readonly Path: string;
  readonly Main?: boolean;
  readonly Version?: string;
  readonly Dir?: string;
  readonly GoMod?: string;
}

const fields = 'ImportPath,Name,Dir,Standard,Imports,EmbedPatterns,IgnoredGoFiles,Module';

/** Returns the flags that keep Go from changing go.mod and from reading the state of version control. */
export function readOnlyFlags({ settings }: Toolchain): string[] {
  return ['-buildvcs=false', ...(/-mod=mod\b/.test(settings.GOFLAGS) ? ['-mod=readonly'] : [])];
}

/** Returns all that the package in the toolchain's folder imports, and last that package. Broken ones are included. */
export function listPackages(go: Toolchain): GoPackage[] {
  const printed = runGo(go, ['list', ...readOnlyFlags(go), '-e', '-deps', `-json=${fields}`, '.']);
  return JSON.parse(`[${printed.replaceAll('\n}\n{', '\n},{')}]`);
}
