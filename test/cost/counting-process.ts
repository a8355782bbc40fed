/** A process for tests of cost: V8 counts only in code that it compiles anew, and a runaway step ends only this process. */

import { type ChildProcess, spawn } from 'node:child_process';
import { onTestFinished } from 'vitest';

const program = `process.on('message', async ({ url, name, args }) => {
  const call = async () => (await import(url))[name](...args);
  process.send(await call().then((result) => ({ result }), (error) => ({ error })));
});`;

const options = ['--max-old-space-size=512', '--max-semi-space-size=64', '--single-threaded-gc'];

let child: ChildProcess | undefined;

/** Calls a function of a module of this folder in the process. @throws what it throws, or that the process has died */
export function callCounting<Call extends (...args: never[]) => unknown>(
  file: string,
  name: string,
  ...args: Parameters<Call>
): Promise<ReturnType<Call>> {
  child ??= spawn(process.execPath, [...options, '--eval', program], {
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    serialization: 'advanced',
  });
  const called = child.removeAllListeners('exit');
  let isAnswered = false;
  onTestFinished(() => (isAnswered ? undefined : endCounting()));
  // This module runs from the folder of compiled sources.
  called.send({ url: import.meta.resolve(`./${file.replace(/\.ts$/, '.js')}`), name, args });
  return new Promise((resolve, reject) => {
    called.once('exit', () => reject(new Error('the process has died: its heap may be full')));
    called.once('message', ({ result, error }: { result: ReturnType<Call>; error?: Error }) => {
      isAnswered = true;
      if (error === undefined) resolve(result);
      else reject(error);
    });
  });
}

/** Ends the process. The next call starts another one. */
export function endCounting(): void {
  child?.kill('SIGKILL');
  child = undefined;
}
