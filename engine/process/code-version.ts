/**
 * The version of the code that this process runs. A recorded run and the trials of a lab are the same again only with
 * the same code. Which versions can share a cluster is another question: see `deploy/hosts/version-skew.ts`.
 *
 * The fingerprint is a hash over the code from `protocol/` up to `deploy/`, which defines the actors
 * and their messages, and over the exact versions of the packages in package.json. The gateway, the commands and the
 * tests are not part of it. A build has the fingerprints of its sources in `code.json`.
 */

import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import { ownBuild } from './version.ts';

/** The version of the code that a host runs. */
export interface CodeVersion {
  /** Troupe's version, for people. */
  readonly version: string;
  /** A hash of the code that defines the actors and their messages. */
  readonly fingerprint: string;
}

const hostLayers = ['protocol', 'kernel', 'actors', 'engine', 'runtimes', 'cluster', 'faults', 'trace', 'deploy'];
/** The layers of code that each fingerprint covers: what hosts share, and what results of the lab depend on. */
const coveredLayers = { actors: hostLayers, lab: [...hostLayers, 'story', 'lab', 'check'] };
/** Folders whose files no host runs: what tests use, and the generator of the API's tables. */
const unusedFolders: readonly string[] = ['testing', 'generate'];
const runtimeFile = /(?<!\.test|\.d)\.(ts|js)$/;
/** Hexadecimal digits: enough to tell two commits of a project apart. */
const fingerprintLength = 12;

/** The folder of the layers, in the sources or in the build. */
const codeFolder = join(import.meta.dirname, '..', '..');
const known: Partial<Record<keyof typeof coveredLayers, string>> = {};

/** Returns the version of this process's code. `version` is the version for people. */
export function currentCode(version: string): CodeVersion {
  return { version, fingerprint: currentFingerprint('actors') };
}

/**
 * Returns the whole version: `0.2.0+3a0c588b6112`. Two builds that can play different runs differ in it, whatever their
 * numbers are.
 */
export function describeCode({ version, fingerprint }: CodeVersion): string {
  return fingerprint === '' ? version : `${version}+${fingerprint}`;
}

/** Returns a fingerprint of this process's code. The files are hashed once; a build has its fingerprints in a file. */
export function currentFingerprint(what: keyof typeof coveredLayers): string {
  if (Object.keys(known).length === 0) Object.assign(known, fingerprintsOfBuild());
  known[what] ??= codeFingerprint(codeFolder, coveredLayers[what]);
  return known[what];
}

/** Returns all fingerprints of the sources below a folder, for a build of them. */
export function sourceFingerprints(folder: string): Record<keyof typeof coveredLayers, string> {
  return { actors: codeFingerprint(folder), lab: codeFingerprint(folder, coveredLayers.lab) };
}

function fingerprintsOfBuild(): typeof known {
  if (ownBuild !== undefined) return ownBuild.code;
  try {
    return JSON.parse(readFileSync(join(codeFolder, 'code.json'), 'utf8')) as typeof known;
  } catch {
    return {};
  }
}

/** Returns the fingerprint of the code below a folder; by default of the layers that define the actors. */
export function codeFingerprint(folder: string, layers: readonly string[] = coveredLayers.actors): string {
  const hash = createHash('sha256');
  hash.update(JSON.stringify(packagesOf(folder)));
  const files = layers.flatMap((layer) => filesIn(join(folder, layer)));
  // With slashes, the names and their order are the same on every platform.
  const names = files.map((file) => relative(folder, file).split(sep).join('/'));
  for (const name of names.sort()) {
    hash.update(`\n${name}\n`);
    hash.update(readFileSync(join(folder, name)));
  }
  return hash.digest('hex').slice(0, fingerprintLength);
}

function filesIn(folder: string): string[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) return unusedFolders.includes(entry.name) ? [] : filesIn(path);
    return runtimeFile.test(entry.name) ? [path] : [];
  });
}

/** Returns the dependencies in the nearest package.json. For compiled code it is one folder higher. */
function packagesOf(folder: string): unknown {
  for (const packageFolder of [folder, dirname(folder)]) {
    try {
      return (JSON.parse(readFileSync(join(packageFolder, 'package.json'), 'utf8')) as Record<string, unknown>)
        .dependencies;
    } catch {
      // Try the next folder.
    }
  }
  return undefined;
}
