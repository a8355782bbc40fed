/** The progress line of a build, on stderr. */

import { Worker } from 'node:worker_threads';

/** The thread that reads a story waits for Go, so another one writes the line. `phase` is 1 to stop it, and then 2. */
const writer = `
const { readFileSync, writeSync } = process.getBuiltinModule('node:fs');
const { log, phase } = process.getBuiltinModule('node:worker_threads').workerData;
for (let seconds = 1; Atomics.wait(phase, 0, 0, 1000) === 'timed-out'; seconds++) {
  const count = readFileSync(log, 'utf8').split('\\n').length - 1;
  writeSync(2, '\\r\\x1b[K  ' + seconds + ' s, packages compiled: ' + count);
}
writeSync(2, '\\r\\x1b[K');
Atomics.store(phase, 0, 2);
Atomics.notify(phase, 0);
`;

/** Runs a build. Meanwhile a terminal shows the number of packages that `go build -v` has written to the file `log`. */
export function withProgress(log: string, build: () => void): void {
  const phase = new Int32Array(new SharedArrayBuffer(4));
  const thread = process.stderr.isTTY ? new Worker(writer, { eval: true, workerData: { log, phase } }) : undefined;
  thread?.on('error', () => undefined).unref();
  try {
    build();
  } finally {
    Atomics.store(phase, 0, 1);
    Atomics.notify(phase, 0);
    if (thread !== undefined) Atomics.wait(phase, 0, 1, 1000);
  }
}
