/** The changes of `kubectl label` and `kubectl annotate`. */

import { ownField, setField } from '../../copy-object.ts';
import { labelValue } from '../names.ts';
import { CommandError, throwErrors } from './kubectl-errors.ts';
import type { JsonFields } from './requests.ts';

/** New values, and null for keys that go. */
export type KeyChanges = Readonly<Record<string, string | null>>;

/** What is different between labels and annotations. */
export interface MetadataField {
  readonly field: 'labels' | 'annotations';
  readonly word: 'label' | 'annotation';
  readonly parse: (pairs: readonly string[]) => KeyChanges;
  readonly findOverwrites: (current: Readonly<Record<string, string>>, changes: KeyChanges) => void;
  readonly describe: (before: JsonFields, after: JsonFields, overwrites: boolean) => string;
}

export const labels: MetadataField = {
  field: 'labels',
  word: 'label',
  parse(pairs) {
    const changes: Record<string, string | null> = {};
    for (const pair of pairs) {
      const [key = '', value, ...more] = pair.split('=');
      if (value === undefined) {
        if (!pair.endsWith('-')) throw new CommandError(`unknown label spec: ${pair}`);
        setOnce(changes, pair.slice(0, -1), null, 'can not both modify and remove a label in the same command');
        continue;
      }
      if (more.length > 0) throw new CommandError(`invalid label spec: ${pair}`);
      const problems = labelValue(value);
      if (problems.length > 0)
        throw new CommandError(`invalid label value: ${JSON.stringify(pair)}: ${problems.join(';')}`);
      setOnce(changes, key, value, 'can not both modify and remove a label in the same command');
    }
    return changes;
  },
  findOverwrites(current, changes) {
    const errors = findChanged(current, changes).map(
      ([key, value]) => new CommandError(`'${key}' already has a value (${value}), and --overwrite is false`),
    );
    throwErrors(errors);
  },
  describe(before, after, overwrites) {
    const old = JSON.stringify(before);
    const changed = JSON.stringify(after);
    if (old === changed) return 'not labeled';
    return !overwrites && changed.length < old.length ? 'unlabeled' : 'labeled';
  },
};

/** The annotation that may always be changed. */
const changeCause = 'kubernetes.io/change-cause';

export const annotations: MetadataField = {
  field: 'annotations',
  word: 'annotation',
  parse(pairs) {
    const changes: Record<string, string | null> = {};
    const wrong: string[] = [];
    for (const pair of pairs) {
      const equals = pair.indexOf('=');
      const message = 'can not both modify and remove the following annotation(s) in the same command: ';
      if (equals > 0) setOnce(changes, pair.slice(0, equals), pair.slice(equals + 1), message + pair.slice(0, equals));
      else if (pair.endsWith('-') && pair !== '-')
        setOnce(changes, pair.slice(0, -1), null, message + pair.slice(0, -1));
      else wrong.push(pair);
    }
    if (wrong.length > 0) throw new CommandError(`invalid annotation format: ${wrong.join(', ')}`);
    return changes;
  },
  findOverwrites(current, changes) {
    const changed = findChanged(current, changes).filter(([key]) => key !== changeCause);
    if (changed.length === 0) return;
    const list = changed.map(([key, value]) => `'${key}' already has a value (${value})`).join('; ');
    throw new CommandError(`--overwrite is false but found the following declared annotation(s): ${list}`);
  },
  describe: () => 'annotated',
};

function setOnce(changes: Record<string, string | null>, key: string, value: string | null, problem: string): void {
  const before = ownField(changes, key);
  if (before !== undefined && (before === null) !== (value === null)) throw new CommandError(problem);
  setField(changes, key, value);
}

function findChanged(current: Readonly<Record<string, string>>, changes: KeyChanges): [string, string][] {
  const isOther = ([key, value]: [string, string]) => typeof changes[key] === 'string' && changes[key] !== value;
  return Object.entries(current).filter(isOther);
}
