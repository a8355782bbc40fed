/** `kubectl create configmap` and `secret`. */

import { setField } from '../../../protocol/copy-object.ts';
import { encodeBase64 } from '../../../protocol/kubernetes/base64.ts';
import { configMapKey } from '../../../protocol/kubernetes/names.ts';
import { listFlag, repeatedFlag, textFlag } from '../flags.ts';
import type { Invocation } from '../invocation.ts';
import { CommandError } from '../kubectl-errors.ts';
import type { Verb } from '../verb.ts';
import { creationVerb } from './creation.ts';

const dataFlags = { 'from-env-file': listFlag(), 'from-file': listFlag(), 'from-literal': repeatedFlag() };

type Kind = 'ConfigMap' | 'Secret';

/** Collects the data of `--from-literal`, `--from-file` and `--from-env-file`. @throws CommandError */
function readData(call: Invocation<typeof dataFlags>, kind: Kind, name: string): Record<string, string> {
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
function filesOf(call: Invocation, written: string): [string, string][] {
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

function readOne(call: Invocation, path: string): string {
  const text = call.session.files.read(path);
  if (text === undefined) throw new CommandError(`error reading ${path}: no such file or directory`);
  return text;
}

const configmap = creationVerb({
  name: 'configmap',
  aliases: ['cm'],
  summary: 'Create a config map from a local file, directory or literal value.',
  usage: 'NAME [--from-file=[key=]source] [--from-literal=key1=value1]',
  flags: dataFlags,
  failure: 'failed to create configmap: ',
  make(call, name) {
    const data = readData(call, 'ConfigMap', name);
    return { apiVersion: 'v1', kind: 'ConfigMap', ...(Object.keys(data).length > 0 && { data }), metadata: {} };
  },
});

function encodeAll(data: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(Object.entries(data).map(([key, value]) => [key, encodeBase64(value)]));
}

const generic = creationVerb({
  name: 'generic',
  summary: 'Create a secret from a local file, directory, or literal value.',
  usage: 'NAME [--type=string] [--from-file=[key=]source] [--from-literal=key1=value1]',
  flags: { ...dataFlags, type: textFlag() },
  failure: 'failed to create secret ',
  make(call, name) {
    const data = encodeAll(readData(call, 'Secret', name));
    const { type } = call.flags;
    const hasData = Object.keys(data).length > 0;
    return { apiVersion: 'v1', kind: 'Secret', ...(hasData && { data }), metadata: {}, ...(type !== '' && { type }) };
  },
});

const tls = creationVerb({
  name: 'tls',
  summary: 'Create a TLS secret.',
  usage: 'NAME --cert=path/to/cert/file --key=path/to/key/file',
  flags: { cert: textFlag(), key: textFlag() },
  failure: 'failed to create secret ',
  make(call) {
    const { cert, key } = call.flags;
    if (cert === '' || key === '') throw new CommandError('key and cert must be specified');
    const data = encodeAll({ 'tls.crt': readOne(call, cert), 'tls.key': readOne(call, key) });
    return { apiVersion: 'v1', kind: 'Secret', data, metadata: {}, type: 'kubernetes.io/tls' };
  },
});

const dockerRegistry = creationVerb({
  name: 'docker-registry',
  summary: 'Create a secret for use with a Docker registry.',
  usage: 'NAME --docker-username=user --docker-password=password --docker-email=email [--docker-server=string]',
  flags: {
    'docker-email': textFlag(),
    'docker-password': textFlag(),
    'docker-server': textFlag(undefined, 'https://index.docker.io/v1/'),
    'docker-username': textFlag(),
  },
  failure: 'failed to create secret ',
  make({ flags }) {
    const { 'docker-email': email, 'docker-password': password, 'docker-username': username } = flags;
    if (username === '' || password === '')
      throw new CommandError(
        'either --from-file or the combination of --docker-username, --docker-password and --docker-server is required',
      );
    const entry = { username, password, ...(email !== '' && { email }), auth: encodeBase64(`${username}:${password}`) };
    const data = encodeAll({ '.dockerconfigjson': JSON.stringify({ auths: { [flags['docker-server']]: entry } }) });
    return { apiVersion: 'v1', kind: 'Secret', data, metadata: {}, type: 'kubernetes.io/dockerconfigjson' };
  },
});

const secret: Verb = {
  name: 'secret',
  summary: 'Create a secret using a specified subcommand.',
  verbs: [dockerRegistry, generic, tls],
};

export const configurationCreations = [configmap, secret];
