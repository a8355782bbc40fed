/** Finds the tests that depend on real time, and those that start processes, by their text. */

import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

const root = join(import.meta.dirname, '..');

/** What a test that depends on real time has in its text. */
const signs = [
  // A NATS server, or containers.
  'hasNatsServer',
  'useContainers',
  'findDocker',
  "=== 'live'",
  // A controller in a process of its own.
  'playRun(',
  // A measured duration.
  'performance.now() - ',
  'process.cpuUsage()',
];

/**
 * Returns the paths, from the root, of the test files in these folders that depend on real time. Other tests only take
 * longer on a busy machine. In these, a process that gets no processor for a second loses an election or a lease, or
 * seems to have finished its work.
 */
export function findRealTimeTests(folders: readonly string[]): string[] {
  return testFilesIn(folders).filter((path) => {
    const text = readFileSync(join(root, path), 'utf8');
    return signs.some((sign) => text.includes(sign));
  });
}

/** Returns the test files in these folders that start processes or containers, by themselves or through their fixtures. */
export function findProcessTests(folders: readonly string[]): string[] {
  const known = new Map<string, boolean>();
  const startsProcesses = (path: string): boolean => {
    if (known.has(path)) return known.get(path) === true;
    known.set(path, false);
    const text = readFileSync(join(root, path), 'utf8');
    const imported = [...text.matchAll(/^(?!import type )[^'\n]*from '([^'\n]+)';$/gm)].map(([, name = '']) => name);
    const fixtures = imported
      .filter((name) => name.startsWith('.'))
      .map((name) => join(dirname(path), name))
      .filter((file) => /^test\/|\/testing\//.test(file));
    const result = imported.some((name) => processModules.includes(name)) || fixtures.some(startsProcesses);
    known.set(path, result);
    return result;
  };
  return testFilesIn(folders).filter(startsProcesses);
}

const processModules = ['node:child_process', 'testcontainers'];

function testFilesIn(folders: readonly string[]): string[] {
  return folders
    .flatMap((folder) =>
      readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).map((name) => `${folder}/${name}`),
    )
    .filter((path) => path.endsWith('.test.ts'));
}
