/** The flows of requests that a check sends: one from an entry to each Service that clients need. */

import type { Application, Entry, ServiceCall } from '../application.ts';

/** Requests that enter at an entry and go along one chain of calls, so that only the Services on it can fail them. */
export interface Flow {
  readonly name: string;
  /** The path of its requests. It begins with that of its parent. */
  readonly path: string;
  readonly entry: Entry;
  /** The Service at its end, and the workloads behind it. */
  readonly service: string;
  readonly workloads: readonly string[];
  /** Set if that Service selects only single pods of them. */
  readonly pods?: readonly string[];
  /** The last call, and the flow that ends at its caller; absent at an entry. */
  readonly call?: ServiceCall;
  readonly parent?: Flow;
}

/** A Service is reached by the surest chain that there is: each pass admits more calls than the one before. */
const passes: readonly ((call: ServiceCall) => boolean)[] = [
  ({ need, isAssumed }) => need === 'required' && !isAssumed,
  ({ need }) => need === 'required',
  ({ need }) => need === 'required' || need === 'unsure',
  ({ need }) => need === 'required' || need === 'unsure' || need === 'optional',
];

/** Returns the flows of an application, each after its parent: one for each entry and each call. */
export function flowsOf({ entries, services, calls }: Application): Flow[] {
  const byName = new Map(services.map((one) => [one.name, one]));
  const behind = (service: string, { port }: Entry | ServiceCall) =>
    byName.get(service)?.workloadsByPort?.[port] ?? byName.get(service)?.workloads ?? [];
  const flows: Flow[] = [];
  const names = new Set<string>();
  const kinds = new Set<string>();
  const add = (service: string, kind: string, rest: Pick<Flow, 'entry' | 'call' | 'parent'>) => {
    if (kinds.has(kind)) return;
    kinds.add(kind);
    const stem = service.replace('/', '-');
    let word = stem;
    for (let i = 2; names.has(word); i++) word = `${stem}-${i}`;
    names.add(word);
    const path = `${rest.parent?.path ?? '/'}${word}/`;
    const workloads = behind(service, rest.call ?? rest.entry);
    const pods = byName.get(service)?.pods;
    flows.push({ name: `to-${word}`, path, service, workloads, ...(pods && { pods }), ...rest });
  };
  for (const entry of entries) add(entry.service, `entry ${entry.service}`, { entry });
  for (const isAdmitted of passes) {
    // The list grows meanwhile, so the search is breadth-first.
    for (const parent of flows) {
      if (isOptional(parent)) continue;
      const upstream = new Set(chainOf(parent).flatMap(({ workloads }) => workloads));
      for (const call of calls) {
        if (!parent.workloads.includes(call.from) || !isAdmitted(call)) continue;
        if (behind(call.to, call).some((workload) => upstream.has(workload))) continue;
        add(call.to, JSON.stringify([call.from, call.to, call.port]), { entry: parent.entry, call, parent });
      }
    }
  }
  return flows;
}

/** Returns one of the flows whose last calls differ only in their callers. A fault of the callee costs them all the same. */
export function distinctFlows(flows: readonly Flow[]): Flow[] {
  const parents = new Set(flows.map(({ parent }) => parent));
  const kinds = new Set<string>();
  return flows.filter((flow) => {
    const { service, call } = flow;
    const kind = JSON.stringify([service, call?.port, call?.protocol, call?.client]);
    const isFirst = !kinds.has(kind);
    kinds.add(kind);
    return isFirst || parents.has(flow);
  });
}

/** Returns the flows from the entry to this one. */
export function chainOf(flow: Flow): Flow[] {
  return flow.parent === undefined ? [flow] : [...chainOf(flow.parent), flow];
}

/** Returns whether the caller of a flow's last call can do without it. */
export function isOptional({ call }: Flow): boolean {
  return call?.need === 'optional';
}

/** Returns the first call of a flow that is not known to be required. */
export function findUnsureCall(flow: Flow): ServiceCall | undefined {
  return chainOf(flow).find(({ call }) => call?.need === 'unsure')?.call;
}

/** Returns whether clients are known to need the Service at the end of a flow. */
export function isNeeded(flow: Flow): boolean {
  return !isAssumed(flow) && !isOptional(flow) && findUnsureCall(flow) === undefined;
}

/** Returns whether a call of a flow is only assumed. */
export function isAssumed(flow: Flow): boolean {
  return chainOf(flow).some(({ call }) => call?.isAssumed === true);
}
