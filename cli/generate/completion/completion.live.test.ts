/** Tests that shells complete the commands, options and arguments of `troupe`. */

import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { captureOutput } from '../../shared/testing/captured-output.ts';
import { runTroupe } from '../../troupe.ts';

const output = captureOutput();

async function scriptFor(shell: string): Promise<string> {
  output.out = '';
  expect(await runTroupe(['generate', 'completion', shell]), output.err).toBe(0);
  return output.out;
}

test('bash completes commands, their parts, options, experiments and files', async () => {
  const script = await scriptFor('bash');
  const lines = [
    'ru',
    'lab ',
    'lab run --see',
    'run guestb',
    'generate completion ',
    'generate systemd ',
    'generate systemd up --overw',
    'trace walk --unt',
    'run --seed ',
    'import -o READ',
  ];
  const completions = lines.map(
    (line) => `
    COMP_WORDS=(troupe ${line.trimEnd()}${line.endsWith(' ') ? " ''" : ''}); COMP_CWORD=$((\${#COMP_WORDS[@]} - 1))
    _troupe; echo "\${COMPREPLY[*]}"`,
  );
  const { stdout, stderr } = spawnSync('bash', ['--norc', '-c', script + completions.join('')], {
    encoding: 'utf8',
    cwd: `${import.meta.dirname}/../../..`,
  });
  expect(stderr).toBe('');
  expect(stdout.split('\n')).toEqual([
    'run',
    'run compare shrink explore worker outages',
    '--seeds',
    'guestbook',
    'bash zsh fish',
    'up host',
    '--overwrite',
    '--until',
    '',
    'README.md',
    '',
  ]);
});

test.each(['zsh', 'fish'])(
  'the script for %s has the commands and options of the help, with their texts',
  async (shell) => {
    const script = await scriptFor(shell);
    for (const text of ['Runs a story and checks its expectations', 'seeds', 'The seeds to run', 'zone-outage'])
      expect(script).toContain(text);
  },
);

test('an unknown shell is refused, with the nearest one', async () => {
  expect(await runTroupe(['generate', 'completion', 'bsh'])).toBe(2);
  expect(output.err).toBe('there is no completion for "bsh"\n    fix: did you mean "bash"?\n');
});
