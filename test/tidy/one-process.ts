/** Runs before each file of the first tier: a test fails when the code that it calls opens a socket or starts a process. */

import childProcess from 'node:child_process';
import { syncBuiltinESMExports } from 'node:module';
import { Server, Socket } from 'node:net';
import { afterEach, expect } from 'vitest';

/** The code under test may catch the error, so the attempts are also checked after each test. */
const attempts: string[] = [];

function refuse(owner: object, ...names: string[]): void {
  for (const name of names)
    Reflect.set(owner, name, () => {
      attempts.push(name);
      throw new Error(`a test of the first tier calls ${name}: name its file *.live.test.ts`);
    });
}

refuse(Server.prototype, 'listen');
refuse(Socket.prototype, 'connect');
// The process of a Node.js program in a pod is a part of its run, and waits for no real clock.
const processes = childProcess.ChildProcess.prototype as unknown as { spawn(options: { args: string[] }): unknown };
const { spawn } = processes;
refuse(processes, 'spawn');
const { spawn: refusedSpawn } = processes;
processes.spawn = function (options) {
  return (options.args.includes('--expose-internals') ? spawn : refusedSpawn).call(this, options);
};
refuse(childProcess, 'spawnSync', 'execSync', 'execFileSync');
syncBuiltinESMExports();

afterEach(() => {
  expect(attempts.splice(0), 'a test with sockets or processes belongs in a file *.live.test.ts').toEqual([]);
});
