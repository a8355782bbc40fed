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
refuse(childProcess.ChildProcess.prototype, 'spawn');
// The image of a Node.js program asks git what it ignores, and the loader for the libraries of Node.js.
const { spawnSync } = childProcess;
refuse(childProcess, 'spawnSync', 'execSync', 'execFileSync');
const { spawnSync: refusedSpawnSync } = childProcess;
Reflect.set(childProcess, 'spawnSync', (...args: Parameters<typeof spawnSync>) =>
  (`${args[1]}`.startsWith('--list,') || (args[0] === 'git' && /exclude/.test(`${args[1]}`))
    ? spawnSync
    : refusedSpawnSync)(...args),
);
syncBuiltinESMExports();

afterEach(() => {
  expect(attempts.splice(0), 'a test with sockets or processes belongs in a file *.live.test.ts').toEqual([]);
});
