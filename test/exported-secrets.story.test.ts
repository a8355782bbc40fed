/**
 * Goal: no export of a trace has a line of a Secret, wherever a pod has put it.
 *
 * Method: a pod gets generated values as variables, files and annotations, and prints them. Each format is searched, the
 * page after it has been unpacked. With `--show-secrets`, the same search finds every line.
 */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inflateRawSync } from 'node:zlib';
import * as fc from 'fast-check';
import { afterAll, expect, test } from 'vitest';
import { captureOutput } from '../cli/shared/testing/captured-output.ts';
import { formats } from '../replay/export/export.ts';
import { runBuiltTroupe } from './built.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-exported-secrets-'));
afterAll(() => rmSync(folder, { recursive: true }));
const output = captureOutput();

const wordsOfSecret = fc.uniqueArray(fc.noBias(fc.stringMatching(/^[a-z]{14}$/)), { minLength: 6, maxLength: 6 });
const separator = fc.constantFrom(' = ', '"', '\\', ' & ', 'ü');

function storyOf([a, b, c, d, e, f]: readonly string[], between: string) {
  const stringData = {
    token: `${a}${between}${b}`,
    config: `host${between}${c}\n  key${between}${d}\n`,
    key: `${e}\n${f}`,
  };
  const annotations = { config: stringData.config, link: `/login?token=${encodeURIComponent(stringData.token)}` };
  const container = {
    name: 'app',
    image: 'busybox',
    command: ['sh', '-c', 'echo "$token"; echo "$key"; cat /secret/config; base64 /secret/key; sleep 2; exit 1'],
    envFrom: [{ secretRef: { name: 'app' } }],
    volumeMounts: [{ name: 'app', mountPath: '/secret' }],
  };
  const spec = {
    restartPolicy: 'Never',
    containers: [container],
    volumes: [{ name: 'app', secret: { secretName: 'app' } }],
  };
  const manifests = [
    { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'app', annotations }, stringData },
    { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'app', annotations }, spec },
  ];
  return {
    name: 'a pod prints its Secret',
    cluster: { nodes: 1 },
    manifests,
    story: [{ at: '14s', show: 'pods' }],
    end: '15s',
  };
}

async function exportedText(format: string, ...options: string[]): Promise<string> {
  const file = join(folder, 'export');
  const code = await runBuiltTroupe([
    'trace',
    'export',
    join(folder, 'run.troupe'),
    '--format',
    format,
    '-o',
    file,
    ...options,
  ]);
  expect(code, output.err).toBe(0);
  const text = readFileSync(file, 'utf8');
  const packed = [...text.matchAll(/<script type="text\/plain" data-[^>]*>([^<]*)/g)];
  const unpacked = [text, ...packed.map(([, data = '']) => inflateRawSync(Buffer.from(data, 'base64')))].join('\n');
  const decoded = (unpacked.match(/[A-Za-z0-9+/]{19,200}/g) ?? []).map((run) => Buffer.from(run, 'base64'));
  return [unpacked, ...decoded].join('\n');
}

test('no format has a line of a generated Secret', async () => {
  const check = async (words: string[], between: string) => {
    const leakedIn = (text: string) => words.flatMap((word) => new RegExp(`.{0,80}${word}`).exec(text)?.[0] ?? []);
    const story = join(folder, 'story.yaml');
    writeFileSync(story, JSON.stringify(storyOf(words, between)));
    await runBuiltTroupe(['run', story, '--level', 'full', '--record', join(folder, 'run.troupe')]);
    expect(output.out).toContain('Error');
    for (const format of [...Object.keys(formats), 'html']) {
      // A diagram has room for 200 messages.
      const filters = format === 'mermaid' ? ['--type', 'process.exited', '--type', 'object.patch'] : [];
      const text = await exportedText(format, ...filters);
      const found = words.filter((word) => text.includes(word));
      expect(found.length === 0 ? [] : leakedIn(text), format).toEqual([]);
    }
    const shown = await exportedText('html', '--show-secrets');
    expect(words.filter((word) => shown.includes(word))).toEqual(words);
  };
  await fc.assert(fc.property(wordsOfSecret, separator, check), { numRuns: 3, endOnFailure: true });
});
