/** Keeps to one way of writing a user's file: `cluster/files/output-file.ts`. */

import type { Source } from './sources.ts';

/** The functions that can replace or change the content of a file. An `open` for reading is none of them. */
const writing =
  /(?<![.#\w])(?:(?:writeFile|appendFile|copyFile|cp|rename|truncate)Sync|createWriteStream|writeAtomically|renameDurably|openSync(?!\([^()]{1,80}, 'r'\)))\(/;
const writingImport =
  /^import [^;]{0,400}\b(?:writeFile|appendFile|copyFile|cp|rename|truncate|open)\b[^;]{0,400}'node:fs(?:\/promises)?'|^import (?:\* as )?\w{1,20} from '(?:node:fs(?:\/promises)?|write-file-atomic)'/m;

/** The code that writes by itself, and why no file of a user is at stake there. */
const ownWriters: Readonly<Record<string, readonly string[]>> = {
  'the one way, and what goes on in a file that it has checked': [
    'cluster/files/output-file.ts',
    'gateway/audit/log-file.ts',
    'lab/controller/processes/controller-process.ts',
    'lab/runs/trial/results-file.ts',
    'trace/earlier-trace.ts',
  ],
  'data folders, which are marked as such': [
    'deploy/backup/',
    'deploy/hosts/',
    'deploy/join/',
    'deploy/live/',
    'engine/disk/',
    'trace/flight/',
  ],
  'caches, state and temporary folders': [
    'cli/check/report-cache.ts',
    'cli/check/repository.ts',
    'runtimes/go/build/',
    'runtimes/linux/images/layer-cache.ts',
    'runtimes/modules/program-cache.ts',
    'cluster/manifests/render/',
    'deploy/container/image.ts',
    'engine/nats/known-servers.ts',
    'engine/process/running-build.ts',
    'lab/controller/processes/saved-progress.ts',
    'lab/controller/processes/trial.ts',
    'lab/runs/workers/',
  ],
  "Go's counters, which are named by their hashes": ['lab/controller/processes/go-coverage.ts'],
  'what runs in a simulated container': ['cli/init/start-watcher.ts'],
  "what wraps Node's functions, and calls none": ['cluster/addons/guards/escapes.ts'],
  'tools of this repository': ['bench/', 'protocol/kubernetes/schema/generate/'],
};

/** Returns the sources that write files in a way of their own. */
export function strayWrites(sources: readonly Source[]): string[] {
  const allowed = Object.values(ownWriters).flat();
  return sources
    .filter(({ path, isTest }) => !isTest && !allowed.some((start) => path.startsWith(start)))
    .filter(({ text }) => writing.test(text) || writingImport.test(text))
    .map(({ path }) => `${path} writes a file by itself: use writeOutput of cluster/files/output-file.ts`);
}
