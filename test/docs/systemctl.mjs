#!/usr/bin/env node
/**
 * `systemctl` on the machines of the guide, which have no systemd. It runs what a unit says, as its user, with its
 * environment and in its folder, and starts it again when it ends: `enable --now UNIT`, and `default`, which starts all
 * enabled units when a machine boots.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, mkdirSync, openSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';

const enabled = '/etc/systemd/enabled';
const restartMs = 2_000;
const [verb, ...words] = process.argv.slice(2);
const unit = words.at(-1);

/** Reads `KEY=value` lines, and takes the quotes away. */
function readSettings(path) {
  const lines = readFileSync(path, 'utf8').matchAll(/^(\w+)=(.*)$/gm);
  return [...lines].map(([, key, value]) => [key, value.replace(/^"(.*)"$/, '$1').replaceAll(/\\(.)/g, '$1')]);
}

/** Starts the program of a unit. */
function start(name) {
  const [template, instance] = name.split('@');
  const fill = (text) => text.replaceAll('%i', instance).replaceAll('%S', '/var/lib');
  const settings = readSettings(`/etc/systemd/system/${template}@.service`);
  const setting = (key) => fill(settings.find(([one]) => one === key)?.[1] ?? '');
  const folder = setting('WorkingDirectory');
  const [, id] = new RegExp(`^${setting('User')}:x:(\\d+):`, 'm').exec(readFileSync('/etc/passwd', 'utf8'));
  const uid = Number(id);
  const gid = Number(id);
  mkdirSync(dirname(folder), { recursive: true });
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  chownSync(folder, uid, gid);
  const own = settings.filter(([key]) => key === 'Environment').map(([, line]) => fill(line).split(/=(.*)/s));
  const env = { PATH: process.env.PATH, ...Object.fromEntries([...own, ...readSettings(setting('EnvironmentFile'))]) };
  const [program, ...args] = setting('ExecStart')
    .split(' ')
    .flatMap((word) => (word.startsWith('$') ? env[word.slice(1)].split(' ') : word));
  // Its output is that of the machine.
  const output = openSync('/proc/1/fd/1', 'a');
  return spawn(program, args, { cwd: folder, env, uid, gid, stdio: ['ignore', output, output] });
}

if (verb === 'keep-running') {
  for (;;) {
    await once(start(unit), 'exit');
    await pause(restartMs);
  }
}
mkdirSync(enabled, { recursive: true });
if (verb === 'enable') writeFileSync(`${enabled}/${unit}`, '');
for (const name of verb === 'default' ? readdirSync(enabled) : [unit])
  spawn(process.argv[1], ['keep-running', name], { detached: true, stdio: 'ignore' }).unref();
