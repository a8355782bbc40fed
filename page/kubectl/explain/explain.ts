/** `kubectl explain`: the fields of a kind, from the OpenAPI documents of the API server. */

import { booleanFlag, textFlag } from '../../../protocol/kubernetes/kubectl/flags.ts';
import { CommandError, isReason, ServerError } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import { apiVersionOf } from '../../../protocol/kubernetes/resources.ts';
import type { ResourceMapping } from '../api/discovery.ts';
import type { Invocation } from '../invocation.ts';
import { defineVerb } from '../verb.ts';
import { fieldText } from './field-text.ts';
import { type ApiDocument, findKind } from './open-api-document.ts';

const explainFlags = {
  recursive: booleanFlag(),
  'api-version': textFlag(),
  output: textFlag('o', 'plaintext', { choices: ['plaintext'] }),
};

export const explain = defineVerb({
  name: 'explain',
  usage: 'TYPE [--recursive=FALSE|TRUE] [--api-version=api-version-group]',
  summary: 'Get documentation for a resource.',
  examples: [
    'kubectl explain pods',
    'kubectl explain deployment.spec.strategy',
    'kubectl explain pod.spec --recursive',
  ],
  flags: explainFlags,
  completes: 'resources',
  async run(call) {
    const { args, flags } = call;
    if (args.length === 0)
      throw new CommandError(
        'You must specify the type of resource to explain. Use "kubectl api-resources" for a complete list of supported resources.',
      );
    if (args.length > 1) throw new CommandError('We accept only this format: explain RESOURCE');
    if (flags.output !== 'plaintext') throw new CommandError(`unrecognized format: ${flags.output}`);
    const { mapping, path } = await findField(call, args[0]!.replace(/\.$/, ''));
    const { group, version, kind } = mapping;
    const document = await readDocument(call, mapping);
    const schema = findKind(document, { group, version, kind });
    if (schema === undefined)
      throw new CommandError(
        `error: GVK map[group:${group} kind:${kind} version:${version}] not found in OpenAPI schema`,
      );
    const isDescribed = schema.description !== undefined || !isBuiltIn(document, mapping);
    const reference = (name: string) => referenceText(name, document);
    const options = { recursive: flags.recursive, ...(!isDescribed && { reference }) };
    const text = fieldText(document, schema, path, options);
    const head = `${group === '' ? '' : `GROUP:      ${group}\n`}KIND:       ${kind}\nVERSION:    ${version}\n\n`;
    call.write(head);
    if (text === '') throw new CommandError(`field "${path.at(-1)}" does not exist`);
    call.print(text);
  },
});

/** Finds the type and the path of `deployment.spec` or `deployments.apps.spec`. @throws CommandError */
async function findField(
  call: Invocation<typeof explainFlags>,
  text: string,
): Promise<{ mapping: ResourceMapping; path: readonly string[] }> {
  const [type = '', ...path] = text.split('.');
  const found = await call.discovery.find(call.client, type).catch((error: Error) => {
    if (!(error instanceof CommandError) || error instanceof ServerError) throw error;
    // Without "error:" in front, unlike in other verbs.
    call.warn(error.message);
    throw new CommandError('');
  });
  const apiVersion = call.flags['api-version'];
  const all = (await call.discovery.resources(call.client)).filter(({ resource }) => resource === found.resource);
  if (apiVersion !== '') {
    const mapping = all.find((one) => apiVersionOf(one) === apiVersion);
    if (mapping !== undefined) return { mapping, path };
    const [version, group = ''] = apiVersion.split('/').reverse();
    throw new CommandError(`couldn't find resource for "${group}/${version}, Resource=${found.resource}"`);
  }
  const mapping = all.find(({ resource, group }) => group !== '' && `${text}.`.startsWith(`${resource}.${group}.`));
  if (mapping === undefined) return { mapping: found, path };
  return { mapping, path: path.slice(mapping.group.split('.').length) };
}

async function readDocument(call: Invocation, mapping: ResourceMapping): Promise<ApiDocument> {
  const path = `${mapping.group === '' ? 'api' : 'apis'}/${apiVersionOf(mapping)}`;
  try {
    return (await call.client.get(`/openapi/v3/${path}`)) as ApiDocument;
  } catch (error) {
    if (!isReason(error, 'NotFound')) throw error;
    const { group, version, resource } = mapping;
    throw new CommandError(`couldn't find resource for "${group}/${version}, Resource=${resource}"`);
  }
}

/** Returns whether Kubernetes itself defines a kind. Only then its description can be looked up elsewhere. */
function isBuiltIn({ components }: ApiDocument, { version, kind }: ResourceMapping): boolean {
  return Object.keys(components?.schemas ?? {}).some(
    (name) => /^io\.k8s\.(api|kube)/.test(name) && name.endsWith(`.${version}.${kind}`),
  );
}

/** Says where a type is described: an API server without descriptions leaves a reader alone otherwise. */
function referenceText(schemaName: string, { info }: ApiDocument): string {
  const [, release = 'v1.36'] = /^(v\d+\.\d+)/.exec(info?.version ?? '') ?? [];
  const reference = `https://kubernetes.io/docs/reference/generated/kubernetes-api/${release}/`;
  const [, group, version, type] = /\.(\w+)\.(v\w+)\.(\w+)$/.exec(schemaName) ?? [];
  return `Described at ${reference}${type === undefined ? '' : `#${type.toLowerCase()}-${version}-${group}`}\n`;
}
