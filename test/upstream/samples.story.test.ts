/** Holds each decision against kept answers of Kubernetes's own functions. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { root } from '../../protocol/kubernetes/schema/generate/generated-files.ts';
import { allDecisions } from './all-decisions.ts';
import { asJson } from './comparison.ts';
import { readSamples } from './samples.ts';

const differences = readFileSync(join(root, 'docs', 'reference', 'kubernetes-api.md'), 'utf8');

for (const [file, decisions] of await allDecisions((name) => import(`./decisions/${name}.ts`))) {
  const samples = readSamples(file);
  describe(file, () => {
    test('differences that are meant are in docs/reference/kubernetes-api.md', () => {
      const sentences = decisions.flatMap(({ explained }) => Object.keys(explained ?? {}));
      expect(sentences.filter((sentence) => !differences.includes(sentence))).toEqual([]);
    });

    test.each(decisions)('$name: as $upstream', ({ name, decide }) => {
      const own = samples.filter((sample) => sample.decision === name);
      expect(own.length, 'npm run check:kubernetes -- --keep writes samples').toBeGreaterThan(0);
      for (const { input, output } of own) expect(asJson(decide(input)), JSON.stringify(input)).toEqual(output);
    });
  });
}
