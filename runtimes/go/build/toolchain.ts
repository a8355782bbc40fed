/** The user's Go, as it builds one package for WebAssembly. */

import { type StdioOptions, spawnSync } from 'node:child_process';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { isInside } from '../../../engine/disk/folders.ts';

/** The release of Go that the overlay is tested with. A module's `go` line may name an older one. */
const supportedRelease = '1.27';

/** The variables of `go env` that decide what a build reads and writes. */
const settingNames = [
  ...['GOVERSION', 'GOROOT', 'GOMODCACHE', 'GOMOD', 'GOWORK'],
  ...['GOFLAGS', 'GOEXPERIMENT', 'GOFIPS140', 'GOWASM'],
] as const;

/** A Go that is ready to run in a package's folder. */
export interface Toolchain {
  readonly program: string;
  readonly folder: string;
  readonly env: NodeJS.ProcessEnv;
  readonly settings: Readonly<Record<(typeof settingNames)[number], string>>;
}

/** Why a package cannot be built. */
export class BuildFailure extends Error {
  readonly fix: string;

  constructor(what: string, fix: string) {
    super(what);
    this.fix = fix;
  }
}

/** A command of Go has failed. The message is what it printed. */
export class GoError extends Error {}

/** Returns the Go that `go build` would use in a folder. @throws BuildFailure if there is none that is supported */
export function findToolchain(folder: string): Toolchain {
  // Go trusts PWD over the real working folder.
  const env = { ...process.env, PWD: folder, GOOS: 'wasip1', GOARCH: 'wasm', CGO_ENABLED: '0' };
  const found = { program: 'go', folder, env };
  const settings: Toolchain['settings'] = JSON.parse(runGo(found, ['env', '-json', ...settingNames]));
  if (/go(\d+\.\d+)/.exec(settings.GOVERSION)?.[1] !== supportedRelease)
    throw new BuildFailure(
      `Troupe supports Go ${supportedRelease}, and this is ${settings.GOVERSION}`,
      `install Go ${supportedRelease}, or set GOTOOLCHAIN=go${supportedRelease}.0`,
    );
  if (!settings.GOMOD.endsWith('go.mod'))
    throw new BuildFailure('it is not in a Go module', 'run "go mod init" in the folder of your project');
  return { ...found, settings };
}

/** Go refuses overlays in the module cache, where it keeps the toolchains that it downloads. A link gives another path. */
export function withOverlayableRoot(go: Toolchain, scratch: string): Toolchain {
  if (!isInside(go.settings.GOMODCACHE, go.settings.GOROOT)) return go;
  const root = join(scratch, 'go');
  symlinkSync(go.settings.GOROOT, root, 'junction');
  const env = { ...go.env, GOROOT: root, GOTOOLCHAIN: 'local' };
  return { ...go, program: join(root, 'bin', 'go'), env, settings: { ...go.settings, GOROOT: root } };
}

/**
 * Runs Go and returns its output. With `log`, a file descriptor, its errors go there.
 *
 * @throws GoError if it fails, BuildFailure if it is not installed
 */
export function runGo(
  { program, folder, env }: Omit<Toolchain, 'settings'>,
  args: readonly string[],
  log?: number,
): string {
  const stdio: StdioOptions = ['ignore', 'pipe', log ?? 'pipe'];
  const ran = spawnSync(program, args, { cwd: folder, env, stdio, encoding: 'utf8', maxBuffer: 2 ** 28 });
  if ((ran.error as NodeJS.ErrnoException | undefined)?.code === 'ENOENT')
    throw new BuildFailure(
      'there is no "go" on the PATH',
      `install Go ${supportedRelease}, or name a .wasm file that Troupe has built on another machine`,
    );
  if (ran.status !== 0)
    throw new GoError(ran.stderr?.trim() || ran.error?.message || `go ended with ${ran.signal ?? ran.status}`);
  return ran.stdout;
}
