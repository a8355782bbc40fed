/** `kubectl config`: the only context of the page, and its namespace. */

import { booleanFlag, textFlag } from '../../../protocol/kubernetes/kubectl/flags.ts';
import { CommandError } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import { alignColumns } from '../../../protocol/kubernetes/kubectl/printing/tab-writer.ts';
import { writeYaml } from '../../../protocol/kubernetes/kubectl/printing/yaml.ts';
import type { KubectlSession } from '../invocation.ts';
import { defineVerb, type Verb } from '../verb.ts';

/** The name of the context, the cluster and the user. */
const only = 'troupe';

const view = defineVerb({
  name: 'view',
  summary: 'Display the settings of the page.',
  flags: { flatten: booleanFlag(), minify: booleanFlag(), output: textFlag('o', 'yaml'), raw: booleanFlag() },
  completes: 'none',
  async run(call) {
    call.write(writeYaml(configOf(call.session)));
  },
});

function configOf({ namespace }: KubectlSession): object {
  const context = { cluster: only, ...(namespace !== 'default' && { namespace }), user: only };
  return {
    apiVersion: 'v1',
    clusters: [{ cluster: { server: 'in this page' }, name: only }],
    contexts: [{ context, name: only }],
    'current-context': only,
    kind: 'Config',
    preferences: {},
    users: [{ name: only, user: {} }],
  };
}

const getContexts = defineVerb({
  name: 'get-contexts',
  summary: 'Describe one or many contexts.',
  flags: { 'no-headers': booleanFlag(), output: textFlag('o', '', { choices: ['name'] }) },
  completes: 'none',
  async run(call) {
    if (call.flags.output === 'name') return call.print(only);
    const { namespace } = call.session;
    const shown = namespace === 'default' ? '' : namespace;
    const headers = call.flags['no-headers'] ? '' : 'CURRENT\tNAME\tCLUSTER\tAUTHINFO\tNAMESPACE\n';
    call.write(alignColumns(`${headers}*\t${only}\t${only}\t${only}\t${shown}\n`));
  },
});

const currentContext = defineVerb({
  name: 'current-context',
  summary: 'Display the current-context.',
  flags: {},
  completes: 'none',
  async run(call) {
    call.print(only);
  },
});

const setContext = defineVerb({
  name: 'set-context',
  summary: 'Set the namespace of the context.',
  usage: '[NAME | --current] [--namespace=namespace]',
  examples: ['kubectl config set-context --current --namespace=shop'],
  flags: { current: booleanFlag() },
  completes: 'none',
  async run(call) {
    const [name] = call.args;
    if (call.flags.current && name !== undefined)
      throw new CommandError('you cannot specify both a context name and --current');
    if (!call.flags.current && name === undefined)
      throw new CommandError('you must specify a non-empty context name or --current');
    if (!call.flags.current && name !== only)
      throw new CommandError(`this page has one cluster and one context, ${only}: use --current`);
    if (call.hasNamespaceFlag) call.session.namespace = call.namespace;
    call.print(`Context "${only}" modified.`);
  },
});

const useContext = defineVerb({
  name: 'use-context',
  aliases: ['use'],
  summary: 'Set the current-context.',
  usage: 'CONTEXT_NAME',
  flags: {},
  completes: [only],
  async run(call) {
    if (call.args[0] !== only)
      throw new CommandError(`no context exists with the name: ${JSON.stringify(call.args[0] ?? '')}`);
    call.print(`Switched to context "${only}".`);
  },
});

export const config: Verb = {
  name: 'config',
  summary: 'Show the context of this page, and set its namespace.',
  examples: ['kubectl config set-context --current --namespace=shop'],
  verbs: [currentContext, getContexts, setContext, useContext, view],
};
