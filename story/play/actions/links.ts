/** Finds the links that a fault of a step affects: all links of a machine or a process, or the one between two ends. */

import type { FaultLink, NamedTarget } from '../../../faults/fault-target.ts';
import { listTargets } from '../../../protocol/text/lists.ts';
import { type LinkSelector, type LinkSide, type Target, targetFields } from '../../format/target.ts';
import type { TargetContext } from '../run-context.ts';
import { resolveTargets } from './resolve-targets.ts';

/** A link, with its name. */
export interface ResolvedLink {
  /** `node node-1`, `kubelet of node-1 from kube-apiserver-1`, `the link from node node-1 to node node-2`. */
  readonly title: string;
  /** The targets at its ends; healing one of them heals the link. */
  readonly ends: readonly string[];
  /** Undefined for all messages. */
  readonly link: FaultLink | undefined;
}

/**
 * Returns the selected links: one for each target, or the one between two ends.
 *
 * @throws StoryError where there is none
 */
export function resolveLinks(context: TargetContext, { from, to, between, ...target }: LinkSelector): ResolvedLink[] {
  if (between !== undefined) {
    const a = resolveEnd(context, between[0]);
    const b = resolveEnd(context, between[1]);
    const title = `the link between ${a.title} and ${b.title}`;
    return [{ title, ends: [...a.ends, ...b.ends], link: { between: [a.targets, b.targets] } }];
  }
  const isOfTarget = targetFields.some((field) => field in target);
  if (!isOfTarget && from === undefined && to === undefined) return [{ title: 'everybody', ends: [], link: undefined }];
  const sender = resolveEnd(context, from);
  if (!isOfTarget) {
    const receiver = resolveEnd(context, to);
    const title = `the link from ${sender.title} to ${receiver.title}`;
    const link = { from: sender.targets, to: receiver.targets };
    return [{ title, ends: [...sender.ends, ...receiver.ends], link }];
  }
  // A zone is cut off as a whole: its machines still reach each other.
  const ends =
    target.zone === undefined
      ? resolveTargets(context, target).map((one) => endOf([one]))
      : [resolveEnd(context, target)];
  return ends.map(({ title, ends, targets }) => ({
    title: from === undefined ? title : `${title} from ${sender.title}`,
    ends,
    link: { between: [targets, sender.targets] },
  }));
}

/** One end of a link. */
interface ResolvedEnd {
  readonly title: string;
  readonly ends: readonly string[];
  readonly targets: readonly NamedTarget[];
}

function resolveEnd(context: TargetContext, end: LinkSide | undefined): ResolvedEnd {
  if (Array.isArray(end)) return endOf(end.flatMap((one) => resolveEnd(context, one).targets));
  if (end === undefined || end === '*')
    return { title: 'everybody', ends: [], targets: [{ target: '*', title: 'everybody' }] };
  const target: Target = typeof end === 'string' ? { node: end } : end;
  const { zone } = target;
  const resolved = endOf(resolveTargets(context, target, 'all'));
  if (zone === undefined) return resolved;
  const title = `zone ${zone}`;
  return { ...resolved, title, targets: [{ target: { zone }, title }] };
}

function endOf(targets: readonly NamedTarget[]): ResolvedEnd {
  const ends = targets.map(({ title }) => title);
  return { title: listTargets(ends), ends, targets };
}
