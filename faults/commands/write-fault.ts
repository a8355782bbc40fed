/** Writes a fault whose targets are chosen as a command has it, so that a trace can carry it. */

import { type AimedAt, type AimForm, messageFields } from '../fault-definition.ts';
import { addressesOf, type FaultLink, type FaultTarget, isMachine, type NamedTarget } from '../fault-target.ts';
import { formOf } from '../kinds/fault-catalog.ts';
import { type AimedFault, selectFields } from './apply-fault.ts';
import type { FaultSpec, LinkSpec, TargetFields } from './fault-command.ts';

const writers: { readonly [Form in AimForm]: (cluster: string, aimedAt: AimedAt[Form]) => TargetFields[Form] } = {
  links: writeLink,
  messages(cluster, { link, ...choice }) {
    const fields = selectFields(choice, messageFields);
    if (link === undefined) return fields;
    const { a, b, ...direction } = writeLink(cluster, link);
    return { ...fields, between: [a, b], ...direction };
  },
  target: (cluster, target) => ({ whom: writeTarget(cluster, target) }),
  registry: (_, is) => ({ is }),
  cloud: (_, part) => part,
  zone: (_, { zone }) => ({ zone }),
  client: (cluster, client) => (typeof client === 'string' ? { client } : { whom: writeTarget(cluster, client) }),
};

/** Returns the specification of a fault of a story: the inverse of `readFault`. A container is named by its address. */
export function writeFault(cluster: string, { kind, aimedAt, parameters }: AimedFault): FaultSpec {
  return { kind, ...writers[formOf(kind)](cluster, aimedAt as never), ...parameters } as FaultSpec;
}

function writeLink(cluster: string, link: FaultLink): LinkSpec {
  const write = (end: readonly NamedTarget[]) => end.map(({ target }) => writeTarget(cluster, target));
  if ('between' in link) return { a: write(link.between[0]), b: write(link.between[1]) };
  return { a: write(link.from), b: write(link.to), oneWay: true };
}

function writeTarget(cluster: string, target: FaultTarget): string {
  if (target === '*') return target;
  if ('zone' in target) return `zone/${target.zone}`;
  if ('host' in target) return `host/${target.host}`;
  return isMachine(target) ? `machine/${target.node}` : (addressesOf(cluster, target)?.[0] ?? '');
}
