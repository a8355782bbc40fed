/** Keeps out of the first tier of tests whatever could fail by chance, or needs more than Node. */

import { type Source, targetOf } from './sources.ts';

/** The tests of `npm test` are those whose name has no other tier. */
export const isFirstTier = (path: string) => /(?<!\.(live|story))\.test\.ts$/.test(path);

const liveModules = /^(node:(child_process|worker_threads|net|tls|dgram|https?|http2|timers.*)|ws|testcontainers)$/;
const realTime = /\b(setTimeout|setInterval|expect\s*\.poll|vi\.wait(For|Until))\(|\b(performance\.now|cpuUsage)\b/;
const skipping = /\b(test|describe)\.(skip|skipIf|runIf|todo)\b/;

/** Returns the first-tier tests that use sockets, processes or timers, or skip, also through their fixtures. */
export function misplacedTests(sources: readonly Source[]): string[] {
  const fixtures = new Map(sources.filter(({ isTest }) => isTest).map((source) => [source.path, source]));
  return sources
    .filter(({ path }) => isFirstTier(path))
    .flatMap((test) => {
      const used = new Set([test]);
      for (const source of used) {
        const imported = valueImports(source);
        const found =
          imported.find((from) => liveModules.test(from)) ??
          (skipping.exec(source.code) ??
            (test.code.includes('useFakeTimers') ? null : realTime.exec(source.code)))?.[0];
        if (found !== undefined)
          return [`${test.path} uses ${found} in ${source.path}: use virtual time, or name it *.live.test.ts`];
        for (const from of imported) used.add(fixtures.get(targetOf(source, from)) ?? source);
      }
      return [];
    });
}

/** `setImmediate` only lets other work run: it waits for no time. */
function valueImports({ text }: Source): string[] {
  return [...text.matchAll(/^import (?!type |\{ setImmediate(?: as \w+)? \})[^;']*'([^']+)';/gm)].map(
    ([, from = '']) => from,
  );
}
