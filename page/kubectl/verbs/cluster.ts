/** `kubectl version`, `cluster-info`, `api-resources` and `api-versions`: what the API server says of itself. */

import { booleanFlag, listFlag, textFlag } from '../../../protocol/kubernetes/kubectl/flags.ts';
import { CommandError, usageMessage } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import { formatJson } from '../../../protocol/kubernetes/kubectl/printing/json-path.ts';
import { alignColumns } from '../../../protocol/kubernetes/kubectl/printing/tab-writer.ts';
import { writeYaml } from '../../../protocol/kubernetes/kubectl/printing/yaml.ts';
import { apiVersionOf, groupResource } from '../../../protocol/kubernetes/resources.ts';
import { compareTexts } from '../../../protocol/texts.ts';
import type { ResourceMapping } from '../api/discovery.ts';
import { defineVerb } from '../verb.ts';

/** The version of kustomize in kubectl 1.32. */
const kustomizeVersion = 'v5.5.0';

export const version = defineVerb({
  name: 'version',
  summary: 'Print the client and server version information.',
  usage: '[flags] [options]',
  flags: { client: booleanFlag(), output: textFlag('o', '', { choices: ['json', 'yaml'] }) },
  completes: 'none',
  async run(call) {
    const { client, output } = call.flags;
    if (call.args.length > 0) throw new CommandError(`extra arguments: [${call.args.join(' ')}]`);
    if (output !== '' && output !== 'yaml' && output !== 'json')
      throw new CommandError("--output must be 'yaml' or 'json'");
    // This kubectl comes with the cluster, so both have one version.
    const serverVersion = await call.client.get('/version');
    const all = { clientVersion: serverVersion, kustomizeVersion, ...(!client && { serverVersion }) };
    if (output === 'yaml') return call.print(writeYaml(all));
    if (output === 'json') return call.print(formatJson(all, '  '));
    call.print(`Client Version: ${serverVersion.gitVersion}`);
    call.print(`Kustomize Version: ${kustomizeVersion}`);
    if (!client) call.print(`Server Version: ${serverVersion.gitVersion}`);
  },
});

export const clusterInfo = defineVerb({
  name: 'cluster-info',
  summary: 'Display cluster information.',
  flags: {},
  completes: 'none',
  async run(call) {
    if (call.args[0] === 'dump')
      throw new CommandError('there is no dump here: kubectl get all -A -o yaml shows the objects');
    await call.client.get('/version');
    call.print('Kubernetes control plane is running in this page\n');
    call.print("To further debug and diagnose cluster problems, use 'kubectl get events -A'.");
  },
});

export const apiResources = defineVerb({
  name: 'api-resources',
  summary: 'Print the supported API resources on the server.',
  examples: ['kubectl api-resources --namespaced=false', 'kubectl api-resources --api-group=apps -o wide'],
  flags: {
    'api-group': textFlag(),
    categories: listFlag(),
    namespaced: booleanFlag(undefined, true),
    'no-headers': booleanFlag(),
    output: textFlag('o', '', { choices: ['name', 'wide'] }),
    'sort-by': textFlag(undefined, '', { choices: ['kind', 'name'] }),
    verbs: listFlag(),
  },
  completes: 'none',
  async run(call) {
    const { flags, given, args, path } = call;
    if (args.length > 0) throw usageMessage(`unexpected arguments: [${args.join(' ')}]`, path);
    const { output, 'sort-by': field } = flags;
    if (!['', 'wide', 'name'].includes(output)) throw new CommandError(`--output ${output} is not available`);
    if (!['', 'name', 'kind'].includes(field)) throw new CommandError('--sort-by accepts only name or kind');
    call.discovery.forget();
    const all = await call.discovery.resources(call.client);
    const isShown = (one: ResourceMapping) =>
      one.isPreferred &&
      one.verbs.length > 0 &&
      (!given.has('api-group') || one.group === flags['api-group']) &&
      (!given.has('namespaced') || one.namespaced === flags.namespaced) &&
      flags.verbs.every((verb) => one.verbs.includes(verb)) &&
      flags.categories.every((category) => one.categories.includes(category));
    const keyOf = (one: ResourceMapping) => (field === 'kind' ? one.kind : field === 'name' ? one.resource : one.group);
    const sorted = all
      .filter(isShown)
      .sort((a, b) => compareTexts(keyOf(a), keyOf(b)) || compareTexts(a.resource, b.resource));
    if (output === 'name') return call.write(sorted.map((one) => `${groupResource(one)}\n`).join(''));
    const isWide = output === 'wide';
    const headers = [
      'NAME',
      'SHORTNAMES',
      'APIVERSION',
      'NAMESPACED',
      'KIND',
      ...(isWide ? ['VERBS', 'CATEGORIES'] : []),
    ];
    const rows = sorted.map((one) => [
      one.resource,
      one.shortNames.join(),
      apiVersionOf(one),
      String(one.namespaced),
      one.kind,
      ...(isWide ? [one.verbs.join(), one.categories.join()] : []),
    ]);
    const lines = flags['no-headers'] ? rows : [headers, ...rows];
    call.write(alignColumns(lines.map((cells) => `${cells.join('\t')}\n`).join('')));
  },
});

export const apiVersions = defineVerb({
  name: 'api-versions',
  summary: 'Print the supported API versions on the server, in the form of "group/version".',
  flags: {},
  completes: 'none',
  async run(call) {
    call.discovery.forget();
    const groups = await call.discovery.groups(call.client);
    const all = groups.flatMap(({ name, versions }) =>
      versions.map((one) => apiVersionOf({ group: name, version: one })),
    );
    call.write(
      all
        .sort()
        .map((one) => `${one}\n`)
        .join(''),
    );
  },
});
