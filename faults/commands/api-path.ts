/** Finds out whether a fault can make an API server unhealthy, or cut it off from its clients. */

import type { AimedAt, AimForm } from '../fault-definition.ts';
import { type FaultLink, type FaultTarget, isMachine, isPlace, isPod } from '../fault-target.ts';
import { type FaultKind, formOf } from '../kinds/fault-catalog.ts';
import type { AimedFault } from './apply-fault.ts';

/** These leave connections as they are, or their effect on them is simulated in full. */
const otherKinds: readonly FaultKind[] = ['disk', 'fill', 'skew', 'forget'];

const checks: { readonly [Form in AimForm]?: (aimedAt: AimedAt[Form]) => boolean } = {
  target: includesServer,
  links: (link) => namesServer(endsOf(link)),
  messages: ({ link, from, to }) =>
    namesServer([...(link ? endsOf(link) : []), ...[from, to].flatMap((address) => (address ? { address } : []))]),
  zone: () => true,
};

/** Returns whether a fault aims at an API server or etcd, or at a place where one may run. */
export function isOnApiPath({ kind, aimedAt }: AimedFault): boolean {
  return !otherKinds.includes(kind) && checks[formOf(kind)]?.(aimedAt as never) === true;
}

function endsOf(link: FaultLink): FaultTarget[] {
  return ('between' in link ? link.between : [link.from, link.to]).flat().map(({ target }) => target);
}

/** A node that is cut off from `*` loses all API servers alike, so `*` counts only by itself. */
function namesServer(ends: readonly FaultTarget[]): boolean {
  const named = ends.filter((end) => end !== '*');
  return named.length === 0 || named.some(includesServer);
}

function includesServer(target: FaultTarget): boolean {
  if (isMachine(target)) return /^master-\d+$/.test(target.node);
  if (isPlace(target)) return true;
  if (isPod(target)) return false;
  if ('address' in target) return /^[^.]+\.(>|(master|\*)\.(apiserver|etcd|\*|>))(\.|$)/.test(target.address);
  return target.component === 'etcd' || target.component === 'kube-apiserver';
}
