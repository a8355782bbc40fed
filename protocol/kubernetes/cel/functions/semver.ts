/** The functions for semantic versions, which Kubernetes adds to CEL (apiserver's `library.SemverLib`). */

import { EvaluationError } from '../evaluation-error.ts';
import { Opaque, type Value } from '../value.ts';
import { costPerCharacter, globalOverload, memberOverload, type Overload } from './overload.ts';

/** A version without its build metadata, which does not count in comparisons. */
interface SemanticVersion {
  readonly numbers: readonly bigint[];
  readonly preRelease: readonly string[];
}

const number = '(0|[1-9]\\d*)';
const identifier = '(?:0|[1-9]\\d*|\\d*[a-zA-Z-][0-9a-zA-Z-]*)';
const pattern = new RegExp(
  `^${number}\\.${number}\\.${number}(?:-(${identifier}(?:\\.${identifier})*))?(?:\\+[0-9a-zA-Z-]+(?:\\.[0-9a-zA-Z-]+)*)?$`,
);

function parseVersion(text: string): SemanticVersion | undefined {
  const parts = pattern.exec(text);
  if (parts === null) return undefined;
  const numbers = parts.slice(1, 4).map(BigInt);
  return numbers.some((one) => one >= 2n ** 64n) ? undefined : { numbers, preRelease: parts[4]?.split('.') ?? [] };
}

/** Removes a leading `v` and leading zeros, and adds missing numbers. Returns undefined if that is not possible. */
function normalizeVersion(text: string): string | undefined {
  const parts = text.replace(/^v/, '').split('.');
  const [major = '', minor, ...rest] = parts;
  const known = minor === undefined ? [major] : rest.length === 0 ? [major, minor] : [major, minor, rest.join('.')];
  if (known.length < 3 && /[+-]/.test(known.at(-1) ?? '')) return undefined;
  const plain = known.map((part) => part.replace(/^0+(?=\d)/, ''));
  return [...plain, '0', '0'].slice(0, 3).join('.');
}

function readVersion([text, isNormalized]: readonly Value[]): SemanticVersion | undefined {
  const plain = isNormalized === true ? normalizeVersion(text as string) : (text as string);
  return plain === undefined ? undefined : parseVersion(plain);
}

/** Returns the value of a version. @throws EvaluationError if it is invalid */
export function versionValue(args: readonly Value[]): Opaque {
  const version = readVersion(args);
  if (version === undefined) throw new EvaluationError(`Invalid semantic version "${args[0]}"`);
  return new Opaque('kubernetes.Semver', version, `${version.numbers.join('.')}-${version.preRelease.join('.')}`);
}

const order = (a: bigint | string, b: bigint | string) => (a === b ? 0 : a < b ? -1 : 1);

function compareVersions(a: SemanticVersion, b: SemanticVersion): number {
  for (let i = 0; i < 3; i++) {
    const result = order(a.numbers[i] ?? 0n, b.numbers[i] ?? 0n);
    if (result !== 0) return result;
  }
  // A pre-release comes before its release.
  const isRelease = a.preRelease.length === 0 || b.preRelease.length === 0;
  if (isRelease) return Math.sign(b.preRelease.length - a.preRelease.length);
  for (let i = 0; i < Math.min(a.preRelease.length, b.preRelease.length); i++) {
    const result = compareIdentifiers(a.preRelease[i] ?? '', b.preRelease[i] ?? '');
    if (result !== 0) return result;
  }
  return Math.sign(a.preRelease.length - b.preRelease.length);
}

/** Compares two parts of a pre-release. Numbers come before texts. */
function compareIdentifiers(a: string, b: string): number {
  const x = /^\d+$/.test(a);
  const y = /^\d+$/.test(b);
  if (x && y) return order(BigInt(a), BigInt(b));
  return x === y ? order(a, b) : x ? -1 : 1;
}

const compare = ([a, b]: readonly Value[]) =>
  compareVersions((a as Opaque<SemanticVersion>).inner, (b as Opaque<SemanticVersion>).inner);

/** The overloads of the functions for semantic versions. */
export const semverFunctions: readonly Overload[] = [
  ...['string', 'string, bool'].flatMap((params) => [
    globalOverload('semver', params, 'semver', versionValue, costPerCharacter),
    globalOverload('isSemver', params, 'bool', (args) => readVersion(args) !== undefined, costPerCharacter),
  ]),
  memberOverload('isLessThan', 'semver, semver', 'bool', (args) => compare(args) < 0),
  memberOverload('isGreaterThan', 'semver, semver', 'bool', (args) => compare(args) > 0),
  memberOverload('compareTo', 'semver, semver', 'int', (args) => BigInt(compare(args))),
  ...['major', 'minor', 'patch'].map((name, i) =>
    memberOverload(name, 'semver', 'int', ([version]) => (version as Opaque<SemanticVersion>).inner.numbers[i] ?? 0n),
  ),
];
