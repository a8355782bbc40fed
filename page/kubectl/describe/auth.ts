/** `kubectl auth`: what the user may do, and who the user is. */

import type * as rbac from '../../../protocol/api-types/rbac-v1.ts';
import { booleanFlag, textFlag } from '../../../protocol/kubernetes/kubectl/flags.ts';
import { CommandError, isReason } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import { objectPrinter, outputFlags } from '../../../protocol/kubernetes/kubectl/printing/object-printer.ts';
import { alignColumns } from '../../../protocol/kubernetes/kubectl/printing/tab-writer.ts';
import type { ResourceMapping } from '../api/discovery.ts';
import type { Invocation } from '../invocation.ts';
import { defineVerb, type Verb } from '../verb.ts';
import { ruleRows } from './access.ts';
import { goText, keysOf } from './lines.ts';

const canIFlags = {
  'all-namespaces': booleanFlag('A'),
  quiet: booleanFlag('q'),
  subresource: textFlag(),
  list: booleanFlag(),
  'no-headers': booleanFlag(),
};

type Call = Invocation<typeof canIFlags>;

const canI = defineVerb({
  name: 'can-i',
  usage: 'VERB [TYPE | TYPE/NAME | NONRESOURCEURL]',
  summary: 'Check whether an action is allowed.',
  examples: ['kubectl auth can-i create pods', 'kubectl auth can-i --list --as=ann'],
  flags: canIFlags,
  completes: 'resources',
  async run(call) {
    const { flags } = call;
    if (flags.list) return listAccess(call);
    if (call.args.length !== 2)
      throw new CommandError(
        "you must specify two arguments: verb resource or verb resource/resourceName.\nSee 'kubectl auth can-i -h' for help and examples.",
      );
    const spec = await attributesOf(call);
    if (flags['no-headers']) throw new CommandError('--no-headers cannot be set without --list specified');
    const { status } = await review(call, 'SelfSubjectAccessReview', spec);
    const reasons = [status.reason, status.evaluationError].filter((text) => text).map((text) => ` - ${text}`);
    if (!flags.quiet) call.print(status.allowed ? 'yes' : `no${reasons.join('')}`);
    if (!status.allowed) throw new CommandError('', 1);
  },
});

/** Asks the API server about the user itself. @throws ServerError */
function review(call: Invocation, kind: string, spec?: object) {
  const group = kind === 'SelfSubjectReview' ? 'authentication.k8s.io' : 'authorization.k8s.io';
  const body = { apiVersion: `${group}/v1`, kind, metadata: {}, ...(spec && { spec }) };
  return call.client.request('POST', `/apis/${group}/v1/${kind.toLowerCase()}s`, { body });
}

const resourceVerbs =
  'get list watch create update patch delete deletecollection use bind impersonate * approve sign escalate attest';
const pathVerbs = 'get put post head options delete patch *';

/** Returns what the user asks about, and warns of what makes no sense. @throws CommandError */
async function attributesOf(call: Call): Promise<object> {
  const [verb = '', subject = ''] = call.args;
  const { subresource, 'all-namespaces': isEverywhere } = call.flags;
  const warnOfVerb = (known: string) => {
    if (!known.split(' ').includes(verb)) call.warn(`Warning: verb '${verb}' is not a known verb\n`);
  };
  if (subject.startsWith('/')) {
    if (subresource !== '') throw new CommandError('--subresource can not be used with NonResourceURL');
    warnOfVerb(pathVerbs);
    return { nonResourceAttributes: { verb, path: subject } };
  }
  const [type = '', name] = subject.split(/\/(.*)/s);
  const mapping = type === '*' ? undefined : await findMapping(call, type);
  if (mapping !== undefined && !mapping.namespaced && !isEverywhere) {
    const group = mapping.group === '' ? '' : ` in group '${mapping.group}'`;
    call.warn(`Warning: resource '${mapping.resource}' is not namespace scoped${group}\n`);
  }
  warnOfVerb(resourceVerbs);
  const namespace = isEverywhere ? undefined : call.namespace;
  const { group, resource = type } = mapping ?? {};
  return { resourceAttributes: { namespace, verb, group, resource, subresource: subresource || undefined, name } };
}

async function findMapping(call: Call, type: string): Promise<ResourceMapping | undefined> {
  try {
    return await call.discovery.find(call.client, type);
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    const [name, group] = type.toLowerCase().split(/\.(.*)/s);
    const where = group === undefined ? '' : ` in group '${group}'`;
    if (type !== 'users' && type !== 'groups')
      call.warn(`Warning: the server doesn't have a resource type '${name}'${where}\n`);
    return undefined;
  }
}

async function listAccess(call: Call): Promise<void> {
  const { flags, args, namespace } = call;
  if (args.length > 0) throw new CommandError('list option must be specified with no arguments');
  if (flags.quiet || flags['all-namespaces'] || flags.subresource !== '')
    throw new CommandError("list option can't be specified with neither quiet, all-namespaces nor subresource options");
  const { status } = await review(call, 'SelfSubjectRulesReview', { namespace });
  if (status.incomplete) call.warn(`Warning: the list may be incomplete: ${status.evaluationError ?? ''}`);
  const rules: rbac.PolicyRule[] = [...(status.resourceRules ?? []), ...(status.nonResourceRules ?? [])];
  const titles = ['Resources', 'Non-Resource URLs', 'Resource Names', 'Verbs'];
  printRows(call, [...(flags['no-headers'] ? [] : [titles]), ...ruleRows(rules)]);
}

function printRows(call: Invocation, rows: readonly (readonly unknown[])[]): void {
  call.write(alignColumns(rows.map((row) => `${row.map(goText).join('\t')}\n`).join('')));
}

const whoami = defineVerb({
  name: 'whoami',
  summary: 'Check self subject attributes.',
  examples: ['kubectl auth whoami'],
  flags: outputFlags,
  completes: 'none',
  async run(call) {
    const print = objectPrinter(call);
    const answer = await review(call, 'SelfSubjectReview').catch((error: Error) => {
      throw isReason(error, 'Forbidden', 'NotFound') ? new CommandError(notServed) : error;
    });
    if (print !== undefined) return call.write(print(answer));
    const { username, uid, groups = [], extra = {} } = answer.status.userInfo ?? {};
    printRows(call, [
      ['ATTRIBUTE', 'VALUE'],
      ...(username ? [['Username', username]] : []),
      ...(uid ? [['UID', uid]] : []),
      ...(groups.length > 0 ? [['Groups', groups]] : []),
      ...keysOf(extra).map((key) => [`Extra: ${key}`, extra[key]]),
    ]);
  },
});

const notServed = 'the selfsubjectreviews API is not enabled in the cluster or you do not have permission to call it';

export const auth: Verb = { name: 'auth', summary: 'Inspect authorization.', verbs: [canI, whoami] };
