/** `kubectl create configmap` and `secret`. */

import { encodeBase64 } from '../../../protocol/kubernetes/base64.ts';
import { textFlag } from '../../../protocol/kubernetes/kubectl/flags.ts';
import { dataFlags, encodeAll, readData, readOne } from '../../../protocol/kubernetes/kubectl/key-sources.ts';
import { CommandError } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import type { Verb } from '../verb.ts';
import { creationVerb } from './creation.ts';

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
