import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { writeYaml } from '../../../protocol/kubernetes/kubectl/printing/yaml.ts';
import { readYamlDocuments } from './yaml-problems.ts';

it('writes what reads back as the same data', async () => {
  const text = fc.oneof(
    fc.string(),
    fc.string({ unit: 'binary' }),
    fc.stringMatching(/^[-:#?!&*|>'"%@`{}[\],.0-9eyYnNoOx_ \n\t]{0,12}$/),
    fc.constantFrom(
      'yes',
      'null',
      '~',
      '0x1f',
      '1_000',
      '12:30',
      '2024-05-01',
      '.inf',
      '<<',
      '=',
      '- a',
      'a: b',
      'a #b',
    ),
    fc.array(fc.constantFrom('word', 'longer-word', ' ', "it's"), { maxLength: 40 }).map((words) => words.join(' ')),
  );
  const { tree } = fc.letrec<{ tree: unknown }>((tie) => ({
    tree: fc.oneof(
      { maxDepth: 4 },
      text,
      fc.integer(),
      fc.boolean(),
      fc.constant(null),
      fc.array(tie('tree'), { maxLength: 4 }),
      fc.dictionary(text, tie('tree'), { maxKeys: 4, noNullPrototype: true }),
    ),
  }));
  await fc.assert(
    fc.property(fc.dictionary(text, tree, { minKeys: 1, maxKeys: 4, noNullPrototype: true }), (value) => {
      expect(readYamlDocuments(writeYaml(value))).toEqual([{ value }]);
    }),
    { numRuns: 60 },
  );
});
