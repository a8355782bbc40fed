/** Says what differs between the inputs of two labs: the version of Troupe, the story, and the objects. */

import { withoutNestedSecrets } from '../../../story/import/secrets.ts';
import { compareObjects } from '../../controller/differences.ts';
import type { JsonValue, StableObjects } from '../../controller/stable-objects.ts';
import type { LabFileHeader } from '../trial/results-file.ts';

/** One difference, in words; a dash stands for what is absent. */
export interface InputDifference {
  /** `Troupe`, or an object with the field: `Deployment shop: spec.replicas`. */
  readonly what: string;
  readonly before: string;
  readonly after: string;
}

/** Returns the differences; empty where both labs played the same with the same code. */
export function inputDifferences(a: LabFileHeader, b: LabFileHeader): InputDifference[] {
  const code = a.code === b.code ? [] : [{ what: 'Troupe', before: describeCode(a), after: describeCode(b) }];
  if (a.story === b.story) return code;
  // The results of earlier releases may have values of Secrets.
  const before = withoutNestedSecrets(a.origin?.inputs);
  const after = withoutNestedSecrets(b.origin?.inputs);
  const fields =
    before === undefined || after === undefined
      ? []
      : compareObjects(before as StableObjects, after as StableObjects).flatMap(({ key, fields }) =>
          fields.map(({ path, expected, actual }) => ({
            what: key === 'story' ? path : [key, path].filter((part) => part !== '').join(': '),
            before: describeValue(expected),
            after: describeValue(actual),
          })),
        );
  // The hash also covers code of the story, files of changes, and whether invariants were checked.
  const unnamed = { what: 'the story or its files', before: a.story, after: b.story };
  return [...code, ...(fields.length === 0 ? [unnamed] : fields)];
}

function describeCode({ origin, code }: LabFileHeader): string {
  return origin === undefined ? code : `${origin.version} (${code})`;
}

/** The most characters of a value. */
const valueMax = 40;

function describeValue(value: JsonValue | undefined): string {
  if (value === undefined) return '-';
  const text = typeof value === 'string' ? value : JSON.stringify(value);
  return text.length <= valueMax ? text : `${text.slice(0, valueMax - 1)}…`;
}
