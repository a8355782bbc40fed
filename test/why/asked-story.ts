/** Records stories and asks `troupe trace why` about them, for the tests of one file. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect } from 'vitest';
import { stringify } from 'yaml';
import { exitCodeOf } from '../../cli/shared/exit-codes.ts';
import { captureOutput } from '../../cli/shared/testing/captured-output.ts';
import { runTroupe } from '../../cli/troupe.ts';
import type { WhyAnswer } from '../../replay/why/answers.ts';
import type { RequestIncident } from '../../replay/why/incidents.ts';
import type { SettingsAnswer } from '../../replay/why/settings/setting-words.ts';

/** Returns a function that gives the answer with settings, or else the first, with all incidents and the lines of the story's file. */
export function storyAsker() {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-asked-'));
  const file = join(folder, 'story.yaml');
  const trace = join(folder, 'run.troupe');
  const output = captureOutput();
  afterAll(() => rmSync(folder, { recursive: true }));
  return async (
    story: object,
    ...args: string[]
  ): Promise<WhyAnswer & { settings: SettingsAnswer; lines: string[]; incidents: RequestIncident[] }> => {
    const text = stringify({ name: 'a test', cluster: { nodes: 2 }, ...story }, { aliasDuplicateObjects: false });
    writeFileSync(file, text);
    const code = await runTroupe(['run', file, '--quiet', '--record', trace]);
    expect(Object.values(exitCodeOf), output.err).toContain(code);
    output.out = '';
    expect(await runTroupe(['trace', 'why', trace, '--json', ...args]), output.err).toBe(0);
    const { incidents = [], answers } = JSON.parse(output.out);
    const all = [...incidents, ...answers];
    return { ...(all.find(({ settings }) => settings) ?? all[0]), lines: text.split('\n'), incidents };
  };
}
