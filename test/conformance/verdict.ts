/** Compares the results of specs with the list of those that are known to fail. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';

export interface SpecResult {
  readonly name: string;
  /** A spec skips itself if the cluster lacks what it needs, such as a cloud. */
  readonly result: 'passed' | 'failed' | 'skipped';
  readonly seconds: number;
  readonly message: string;
  readonly log: string;
}

/** Specs that fail for one reason. Each text is a part of a spec's name. */
export interface KnownFailure {
  readonly reason: string;
  readonly specs: readonly string[];
}

/** Reads the list: a reason is a heading, and its specs are the items below it. */
export function readKnownFailures(
  text = readFileSync(join(import.meta.dirname, 'failing.md'), 'utf8'),
): KnownFailure[] {
  return text
    .split(/^### /m)
    .slice(1)
    .map((section) => ({
      reason: section.slice(0, section.indexOf('\n')),
      specs: [...section.matchAll(/^- `(.+)`$/gm)].map(([, spec = '']) => spec),
    }));
}

/** Returns why a spec is known to fail, or undefined. */
export function reasonOf(known: readonly KnownFailure[], name: string): string | undefined {
  return known.find(({ specs }) => specs.some((part) => name.includes(part)))?.reason;
}

/** Returns a line for each spec whose result is not what the list says. A conformance spec may not skip itself. */
export function surprises(
  chosen: readonly string[],
  results: readonly Pick<SpecResult, 'name' | 'result'>[],
  known: readonly KnownFailure[],
): string[] {
  return chosen.flatMap((name) => {
    const result = results.find((one) => one.name === name)?.result;
    const isListed = reasonOf(known, name) !== undefined;
    if (result === undefined) return [`did not run: ${name}`];
    if (result === 'passed') return isListed ? [`passes now, so remove it from failing.md: ${name}`] : [];
    const isFine = isListed || (result === 'skipped' && !name.includes('[Conformance]'));
    return isFine ? [] : [`${result}, and is not in failing.md: ${name}`];
  });
}
