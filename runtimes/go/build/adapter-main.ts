/** An adapter is a package with a function `Open`. A build adds the main package that makes it a program. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { filesOf, type GoPackage } from './packages.ts';
import { BuildFailure } from './toolchain.ts';

/** The folder of that main package, within the adapter's. It exists only in the overlay. */
const adapterMainFolder = 'zzz_troupe_main';

/** Returns the folder that is built for a main package or an adapter, relative to its own. */
export function mainFolderOf({ Name }: GoPackage): string {
  return Name === 'main' ? '.' : `./${adapterMainFolder}`;
}

export function isAdapter(one: GoPackage): boolean {
  return one.Name !== 'main' && declares(one, /^func Open\(/m);
}

function declares(one: GoPackage, pattern: RegExp): boolean {
  return filesOf(one).some((file) => pattern.test(readFileSync(join(one.Dir ?? '', file), 'utf8')));
}

/** The calls that count only if an adapter's own package declares them, by their files in `overlay/troupe/adapter/`. */
const declaredCalls = { 'changes.go': ['Delete', 'Watch'], 'members.go': ['ReplaceMember'] };

/** Returns those of these files that an adapter does not need. */
export function unneededFilesOf(one: GoPackage): string[] {
  const calls = declaredCallsOf(one);
  const isNeeded = (names: readonly string[]) => names.some((name) => calls.includes(name));
  return Object.entries(declaredCalls).flatMap(([file, names]) => (isNeeded(names) ? [] : file));
}

function declaredCallsOf(one: GoPackage): string[] {
  const declarationOf = (name: string) => new RegExp(`^func \\([^)]*\\) ${name}\\([^)]*\\bContext\\b`, 'm');
  return Object.values(declaredCalls)
    .flat()
    .filter((name) => declares(one, declarationOf(name)));
}

/** Returns the source of the main package. `overlay/troupe/adapter/` has what it calls. */
export function adapterMainOf(one: GoPackage): string {
  const imports = `import (\n\t"troupe/adapter"\n\n\tuser ${JSON.stringify(one.ImportPath)}\n)`;
  const offers = declaredCallsOf(one).map((name) => `adapter.Offer${name}(user.Open); `);
  // The constraint allows generics in a module for an older Go.
  return `//go:build go1.21\n\npackage main\n\n${imports}\n\nfunc main() { ${offers.join('')}adapter.Main(user.Open) }\n`;
}

/** Returns the failure for the output of `go build`, if it is the added package that does not compile. */
export function explainAdapterError(output: string): BuildFailure | undefined {
  if (!output.split('\n').some((line) => line.startsWith('# ') && line.endsWith(`/${adapterMainFolder}`))) return;
  return new BuildFailure(
    'the function Open of the adapter has the wrong signature',
    'write func Open(ctx context.Context, server string) (*Client, error), with any type in place of *Client',
  );
}
