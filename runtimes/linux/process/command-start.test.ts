/** A command is found and started as runc does it, or fails with runc's words. */

import { expect, test } from 'vitest';
import { ScriptedContainer } from '../../../kernel/processes/testing/scripted-container.ts';
import type { LinuxImage } from '../images/linux-image.ts';
import { mainArgv, startCommand } from './command-start.ts';
import type { Command, LinuxProcess } from './state.ts';

const workload = { user: '0', entrypoint: ['entry'], cmd: ['usual'] };
const hostOf = (config: object) =>
  ({ input: { config, workload }, workload, hostname: 'pod' }) as unknown as LinuxProcess;

test.each([
  [{}, ['entry', 'usual']],
  [{ args: ['a'] }, ['entry', 'a']],
  [{ command: ['c'] }, ['c']],
  [{ command: ['c'], args: ['a'] }, ['c', 'a']],
])('a container with %j runs %j', (config, argv) => {
  expect(mainArgv(hostOf(config))).toEqual(argv);
});

/** The header of a program for x86-64 without any segments. */
const program = Buffer.concat([Buffer.from(`\x7fELF\x02\x01${'\0'.repeat(10)}\x02\0\x3e`)], 64);

function start(argv: string[], config: object = {}, more: Partial<Command> = {}) {
  const container = new ScriptedContainer();
  container.play(['mkdirat CWD path(a) 0o755', 'mkdirat CWD path(b) 0o755', 'mkdirat CWD path(a/folder) 0o755']);
  for (const path of ['b/tool', 'b/folder', 'here']) container.addFile(path, program);
  container.addFile('a/tool', program, 0o644);
  container.addFile('b/text', 'echo');
  const image = {
    env: { PATH: '/data/a:/data/b', A: 'image', B: 'image' },
    workingDir: '/data',
  } as unknown as LinuxImage;
  const command = { argv, input: { isOpen: false }, outputs: [], ...more } as unknown as Command;
  const error = startCommand(container.k, hostOf({ env: {}, ...config }), image, command);
  const kinds = [...(command.process?.descriptors.open.values() ?? [])].map(({ file }) => file.kind);
  return { error, process: command.process, kinds, streams: command.outputs.map(({ stream }) => stream) };
}

test.each([
  ['tool', {}, '/data/b/tool'],
  ['folder', {}, '/data/b/folder'],
  ['./here', {}, '/data/here'],
  ['./tool', { workingDir: '/data/b' }, '/data/b/tool'],
])('%s with %j is %s', (name, config, executable) => {
  expect(start([name, 'x'], config)).toMatchObject({ error: undefined, process: { executable, argv: [name, 'x'] } });
});

test.each([
  [[], {}, 'no command specified'],
  [['here'], {}, '"here": executable file not found in $PATH'],
  [['text'], {}, 'exec: "text": exec format error'],
  [['a/tool'], {}, 'exec: "a/tool": permission denied'],
  [['tool'], { workingDir: '/data/here' }, 'chdir to cwd ("/data/here") set in config.json failed: not a directory'],
])('%j with %j fails: %s', (argv, config, words) => {
  expect(start(argv, config)).toMatchObject({ error: expect.stringContaining(words), process: { status: 128 << 8 } });
});

test("the container's variables come before the image's, and only a terminal has TERM", () => {
  const env = ['PATH=/data/a:/data/b', 'HOSTNAME=pod', 'HOME=/root', 'A=image', 'B=own'];
  const plain = start(['tool'], { env: { B: 'own' } });
  expect(plain).toMatchObject({ process: { env }, kinds: ['disk', 'pipe', 'pipe'], streams: ['stdout', 'stderr'] });
  expect(start(['tool'], {}, { input: { isOpen: true } as Command['input'] }).kinds).toEqual(['pipe', 'pipe', 'pipe']);
  expect(start(['tool'], {}, { hasTerminal: true })).toMatchObject({
    process: { env: expect.arrayContaining(['TERM=xterm']) },
    streams: ['stdout'],
  });
});
