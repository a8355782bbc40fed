/** Builds a Go package into a binary that Troupe can run, unless the cache has it. */

import { createHash } from 'node:crypto';
import { closeSync, mkdtempSync, openSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { InputError } from '../../../protocol/text/input-error.ts';
import { type BuiltFile, goCache } from '../../modules/program-cache.ts';
import { meterLoops } from '../wasm/metering.ts';
import { mainFolderOf } from './adapter-main.ts';
import { currentInterface, withMark } from './binary.ts';
import { checkMain, explainFailure } from './failures.ts';
import { lostFilesOf } from './left-out-files.ts';
import { isOmitted } from './module-edits.ts';
import { overlayHash, writeOverlay } from './overlay.ts';
import { fallBack, filesOf, type GoPackage, listPackages, provideNames, readOnlyFlags } from './packages.ts';
import { withProgress } from './progress.ts';
import { type Sources, sourcesOf, stampOf } from './sources.ts';
import { BuildFailure, findToolchain, GoError, runGo, type Toolchain, withOverlayableRoot } from './toolchain.ts';

/** What a package was last built from, and the hash of the result. */
interface LastBuild {
  readonly sources: Sources;
  readonly stamp: string;
  readonly hash: string;
}

/** With these, the same source gives the same binary on every machine. */
const buildFlags = ['-trimpath', '-ldflags=-s -w -buildid='];

/** Raise it when the choice of files or `wasm/metering.ts` makes another binary, so that the cache builds again. */
const editsVersion = 5;
/** The mark of a binary has room for so many paths. */
const namedFilesMax = 20;

const realProcess =
  'run it as a real process, with troupe up or troupe test controller (docs/reference/controller-tests.md)';

/** Returns the binary of the main package in a folder. @throws InputError if it cannot be built */
export function buildGoPackage(folder: string): BuiltFile {
  try {
    const go = findToolchain(realpathSync(folder));
    const inputs = JSON.stringify([
      go.folder,
      go.settings,
      buildFlags,
      editsVersion,
      currentInterface(),
      overlayHash('modules'),
    ]);
    const record = `${createHash('sha256').update(inputs).digest('hex').slice(0, 24)}.json`;
    const last = goCache.read<LastBuild>(record);
    const file = last && stampOf(last.sources) === last.stamp ? goCache.find(last.hash) : undefined;
    if (last !== undefined && file !== undefined) return { file, hash: last.hash };
    process.stderr.write(`Building ${folder} with ${go.settings.GOVERSION}\n`);
    const built = build(go);
    goCache.write(record, JSON.stringify(built));
    return { file: goCache.path(`${built.hash}.wasm`), hash: built.hash };
  } catch (error) {
    const failure = error instanceof GoError ? explainFailure(error.message, []) : error;
    if (!(failure instanceof BuildFailure)) throw error;
    const fix = `${failure.fix}\n    or: ${realProcess}`;
    throw new InputError([{ file: folder, what: `cannot be built: ${failure.message}`, fix }]);
  }
}

function build(found: Toolchain): LastBuild {
  const scratch = mkdtempSync(join(tmpdir(), 'troupe-go-'));
  try {
    const go = withOverlayableRoot(found, scratch);
    const packages = listPackages(go);
    checkMain(packages);
    const sources = sourcesOf(go, packages);
    // Taken first, so that a file that is saved during the build counts as changed.
    const stamp = stampOf(sources);
    const linked = link(go, packages, scratch);
    const mark = {
      hostInterface: currentInterface(),
      main: packages.at(-1)?.ImportPath ?? '',
      leftOut: describeLeftOut(packages),
    };
    return { sources, stamp, hash: goCache.store(withMark(meterLoops(linked), mark)).hash };
  } finally {
    rmSync(scratch, { recursive: true });
  }
}

/** Names the files that sync, lock or map, and a few others of the user's own packages and of those that did not compile. */
function describeLeftOut(packages: readonly GoPackage[]): string | undefined {
  const pathsOf = (one: GoPackage, files: readonly string[]) => files.map((file) => `${one.ImportPath}/${file}`);
  const lost = packages
    .filter(({ Standard }) => !Standard)
    .flatMap((one) => pathsOf(one, lostFilesOf(one.Dir ?? '', one.linuxFiles ?? [], filesOf(one))));
  const others = packages
    .filter(({ Module, hasFallenBack }) => Module?.Main || hasFallenBack)
    .flatMap((one) => pathsOf(one, one.linuxFiles?.filter((file) => !filesOf(one).includes(file)) ?? []));
  const files = [...new Set([...lost, ...others])];
  if (files.length === 0) return undefined;
  const named = files.slice(0, Math.min(Math.max(3, lost.length), namedFilesMax));
  return `${named.join(', ')}${files.length > named.length ? ` and ${files.length - named.length} more` : ''}`;
}

/** Builds until no package that fails has other files to try. `errors` has the first of each package. */
function link(
  go: Toolchain,
  packages: readonly GoPackage[],
  scratch: string,
  errors = new Map<string, string>(),
): Buffer {
  const overlay = writeOverlay(go, packages, scratch);
  const linked = join(scratch, 'linked.wasm');
  // These lose their assembly in the overlay, and may declare functions of it that they never call.
  const incomplete = packages
    .filter(({ Standard }) => !Standard)
    .filter(
      (one) =>
        one.hasEmptyAssembly || isOmitted(one.ImportPath, '.s') || filesOf(one).some((file) => file.endsWith('.s')),
    )
    .map(({ ImportPath }) => `-gcflags=${ImportPath}=-complete=false`);
  const args = [
    'build',
    '-v',
    ...readOnlyFlags(go),
    ...buildFlags,
    ...incomplete,
    '-overlay',
    overlay,
    '-o',
    linked,
    mainFolderOf(packages.at(-1) as GoPackage),
  ];
  const log = join(scratch, 'log');
  const descriptor = openSync(log, 'w');
  try {
    withProgress(log, () => runGo(go, args, descriptor));
  } catch (error) {
    if (!(error instanceof GoError)) throw error;
    // A line of one word is a package that -v has listed.
    const printed = readFileSync(log, 'utf8').replace(/^\S*\n/gm, '');
    const parts = printed
      .replace(/^\S+/gm, (place) => (place.includes(basename(scratch)) ? basename(place).replace(/^\d+-/, '') : place))
      .replaceAll('_.go:', '.go:')
      .split(/^(?=# )/m);
    if (provideNames(packages, printed)) return link(go, packages, scratch, errors);
    const failed = packages.filter(({ ImportPath }) => {
      const part = parts.find((one) => one.startsWith(`# ${ImportPath}\n`));
      return part && errors.getOrInsertComputed(ImportPath, () => part);
    });
    const stuck = failed.find((one) => !fallBack(one));
    if (failed.length > 0 && stuck === undefined) return link(go, packages, scratch, errors);
    throw explainFailure((errors.get(stuck?.ImportPath ?? '') ?? printed).trim() || error.message, packages);
  } finally {
    closeSync(descriptor);
  }
  return readFileSync(linked);
}
