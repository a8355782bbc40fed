/** The data of `kubectl create configmap` and `secret`. */

import { setField } from '../../copy-object.ts';
import { encodeBase64 } from '../base64.ts';
import { configMapKey } from '../names.ts';
import { type KubectlCall, listFlag, repeatedFlag } from './flags.ts';
import { CommandError } from './kubectl-errors.ts';

export const dataFlags = { 'from-env-file': listFlag(), 'from-file': listFlag(), 'from-literal': repeatedFlag() };

type Kind = 'ConfigMap' | 'Secret';

/** Collects the data of `--from-literal`, `--from-file` and `--from-env-file`. @throws CommandError */
export function readData(call: KubectlCall<typeof dataFlags>, kind: Kind, name: string): Record<string, string> {
  const { 'from-env-file': envFiles, 'from-file': files, 'from-literal': literals } = call.flags;
  if (envFiles.length > 0 && files.length + literals.length > 0)
    throw new CommandError('from-env-file cannot be combined with from-file or from-literal');
  const data: Record<string, string> = {};
  const add = (key: string, value: string) => {
    const problems = configMapKey(key);
    if (problems.length > 0)
      throw new CommandError(
        kind === 'ConfigMap'
          ? `${JSON.stringify(key)} is not a valid key name for a ConfigMap: ${problems.join(',')}`
          : `${JSON.stringify(key)} is not valid key name for a Secret ${problems.join(';')}`,
      );
    if (Object.hasOwn(data, key))
      throw new CommandError(
        kind === 'ConfigMap'
          ? `cannot add key ${JSON.stringify(key)}, another key by that name already exists in Data for ConfigMap ${JSON.stringify(name)}`
          : `cannot add key ${key}, another key by that name already exists`,
      );
    setField(data, key, value);
  };
  for (const file of files) for (const [key, text] of filesOf(call, file)) add(key, text);
  for (const literal of literals) add(...splitLiteral(literal));
  for (const file of envFiles) {
    for (const line of readOne(call, file).split('\n')) {
      const text = line.trimStart();
      if (text === '' || text.startsWith('#')) continue;
      const equals = text.indexOf('=');
      if (equals >= 0) add(text.slice(0, equals), text.slice(equals + 1));
    }
  }
  return data;
}

function splitLiteral(text: string): [string, string] {
  const equals = text.indexOf('=');
  if (equals < 0) throw new CommandError(`invalid literal source ${text}, expected key=value`);
  if (equals === 0) throw new CommandError(`invalid literal source ${text}, expected key=value`);
  return [text.slice(0, equals), text.slice(equals + 1).replace(/^(['"])([\s\S]*)\1$/, '$2')];
}

/** Returns the files of `--from-file`: one with its own key, one by its name, or all of a folder. */
function filesOf(call: KubectlCall, written: string): [string, string][] {
  const equals = written.indexOf('=');
  const path = written.slice(equals + 1);
  const prefix = `${path.replace(/^\.\//, '')}/`;
  const inside = call.session.files.paths().filter((name) => name.startsWith(prefix));
  if (equals < 0 && inside.length > 0)
    return inside
      .filter((name) => !name.slice(prefix.length).includes('/'))
      .map((name) => [name.slice(prefix.length), readOne(call, name)]);
  const key = equals < 0 ? path.slice(path.lastIndexOf('/') + 1) : written.slice(0, equals);
  return [[key, readOne(call, path)]];
}

export function readOne(call: KubectlCall, path: string): string {
  const text = call.session.files.read(path);
  if (text === undefined) throw new CommandError(`error reading ${path}: no such file or directory`);
  return text;
}

export function encodeAll(data: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(Object.entries(data).map(([key, value]) => [key, encodeBase64(value)]));
}
