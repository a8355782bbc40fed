/** Which image runs when `--addon` names one for a trace: the recorded one, the given one, or none. */

import { join } from 'node:path';
import { expect, test } from 'vitest';
import { folderWithCache, writeFiles } from '../../runtimes/linux/images/testing/own-cache.ts';
import { checkConsent, readLinuxModule } from '../../runtimes/linux/modules.ts';
import type { TraceHeader } from '../../trace/format/header.ts';
import { captureOutput } from '../shared/testing/captured-output.ts';
import { supplyAddons } from './addons.ts';

const output = captureOutput();
let imageCount = 0;

function supply({ isChanged = true, isCached = true, takesChanged = false }) {
  const folder = folderWithCache();
  // Consent lasts as long as the process, so each case has an image of its own.
  const name = `consent-${++imageCount}:1`;
  const imageWith = (text: string) => writeFiles(join(folder, text), { version: text });
  // The dates of its files are a part of an image, so it is written once.
  const old = imageWith('old');
  const read = readLinuxModule(old, name);
  const gone = { linux: { ...read.linux!, digest: `sha256:${'0'.repeat(64)}` } };
  const recorded = { ...read, ...(!isCached && gone), isRecorded: true as const };
  const header = { cluster: { addons: [recorded] } } as unknown as TraceHeader;
  expect(() => checkConsent([recorded])).toThrow('do not run in a sandbox');
  const args = ['--addon', `linux:${name}=${isChanged ? imageWith('new') : old}`];
  const addons = supplyAddons(header, args, () => takesChanged).cluster?.addons ?? [];
  checkConsent(addons);
  return addons[0]?.hash === recorded.hash ? 'recorded' : 'new';
}

test.each([
  [{ isChanged: false }, 'recorded', /^$/],
  [{}, 'recorded', /The recorded one runs/],
  [{ takesChanged: true }, 'new', /The new one runs/],
  [{ takesChanged: true, isCached: false }, 'new', /The new one runs/],
])('with %j, the %s image runs', (situation, image, note) => {
  expect(supply(situation)).toBe(image);
  expect(output.err).toMatch(note);
});

test('a changed image is refused if the command needs the recorded one, which is gone', () => {
  expect(() => supply({ isCached: false })).toThrow('but the trace was recorded with sha256:');
});
