/** Why a controller cannot create its pods, from the refusal of the API server. */

import { type Reason, type ReasonInput, specInputs } from './reason.ts';

/** Matches `exceeded quota: compute, requested: pods=1, used: pods=1, limited: pods=1`. */
const quotaPattern = /exceeded quota: ([^,\s]+), requested: (\S+), used: (\S+), limited: (\S+)/;

/** What refuses a pod, and what that means; `$1` and `$2` are what the pattern has caught. */
const refusals: readonly (readonly [pattern: RegExp, text: string, inputs: (name?: string) => ReasonInput[]])[] = [
  [/failed quota: ([^:\s]+): must specify (.*)$/s, 'The quota $1 only admits pods that specify $2', quotaInputs],
  [
    /violates PodSecurity "([^"]+)": (.*)$/s,
    'Its pods violate the namespace’s Pod Security level ($1): $2',
    () => [{ kind: 'Namespace', field: 'metadata.labels.pod-security' }, { field: 'spec' }],
  ],
  [
    /error looking up service account \S+: serviceaccount "([^"]+)" not found/,
    'The ServiceAccount $1 does not exist',
    (name) => [{ kind: 'ServiceAccount', name }, ...specInputs('serviceAccountName')],
  ],
  [/admission webhook "([^"]+)" denied the request: (.*)$/s, 'The webhook $1 denies its pods: $2', webhookInputs],
  [
    /failed calling webhook "([^"]+)"/,
    'The webhook $1 is not responding, and no pod can be created without it',
    webhookInputs,
  ],
  [
    /no PriorityClass with name (\S+) was found/,
    'The PriorityClass $1 does not exist',
    (name) => [{ kind: 'PriorityClass', name }, ...specInputs('priorityClassName')],
  ],
];

/** Explains why pods cannot be created. */
export function explainCreationFailure(message: string): Reason {
  const quota = quotaPattern.exec(message);
  if (quota !== null) return { code: 'admission', inputs: quotaInputs(quota[1]), text: describeQuota(quota), message };
  for (const [pattern, text, inputs] of refusals) {
    const found = pattern.exec(message);
    if (found !== null)
      return {
        code: 'admission',
        inputs: inputs(found[1]),
        text: text.replace(/\$(\d)/g, (_, place: string) => found[Number(place)] ?? ''),
        message,
      };
  }
  return {
    code: 'admission',
    inputs: [{ kind: 'LimitRange' }, { kind: 'ValidatingAdmissionPolicyBinding' }, { field: 'spec' }],
    ...(!message.includes('is forbidden') && !message.includes('is invalid') && { awaits: 'apiserver' }),
    text: `Its pods cannot be created: ${message}`,
  };
}

function quotaInputs(name?: string): ReasonInput[] {
  return [{ kind: 'ResourceQuota', name }, ...specInputs('containers[].resources')];
}

function webhookInputs(): ReasonInput[] {
  return [{ kind: 'ValidatingWebhookConfiguration' }, { kind: 'MutatingWebhookConfiguration' }];
}

function describeQuota([, name, requested = '', used = '', limited = '']: readonly string[]): string {
  const usedAmounts = parseAmounts(used);
  const needed = parseAmounts(requested);
  const parts = [...parseAmounts(limited)].map(([resource, limit]) => {
    const more = resource === 'pods' ? '' : `, and one more pod needs ${needed.get(resource)}`;
    return `${usedAmounts.get(resource) ?? 0} of ${limit} ${resource} in use${more}`;
  });
  return `The quota ${name} is exhausted: ${parts.join('; ')}`;
}

function parseAmounts(text: string): ReadonlyMap<string, string> {
  return new Map(text.split(',').map((part) => [part.slice(0, part.indexOf('=')), part.slice(part.indexOf('=') + 1)]));
}
