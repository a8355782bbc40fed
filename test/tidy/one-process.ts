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
// The image of such a program leaves out what git ignores. It asks git about that, and does without where there is none.
const { spawnSync } = childProcess;
refuse(childProcess, 'spawnSync', 'execSync', 'execFileSync');
const { spawnSync: refusedSpawnSync } = childProcess;
Reflect.set(childProcess, 'spawnSync', (...args: Parameters<typeof spawnSync>) =>
  (args[0] === 'git' && /exclude/.test(`${args[1]}`) ? spawnSync : refusedSpawnSync)(...args),
);
syncBuiltinESMExports();

afterEach(() => {
  expect(attempts.splice(0), 'a test with sockets or processes belongs in a file *.live.test.ts').toEqual([]);
});
