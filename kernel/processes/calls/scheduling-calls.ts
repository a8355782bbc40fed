/** The calls with which a thread chooses its cores and its priority. It reads its choice back, but the seed says who runs. */

import { fail } from '../../calls/errors.ts';
import { hint } from '../../linux/linux-kernel.ts';
import type { ProcessCalls, ProcessKernel } from '../process-kernel.ts';
import type { Thread } from '../process-table.ts';

/** A thread that only yields lets this much time pass. */
const yieldNs = 10_000;
/** SCHED_OTHER, SCHED_BATCH and SCHED_IDLE. The others are for real time. */
const normalPolicies = [0, 3, 5];

export const schedulingCalls: ProcessCalls = {
  sched_yield(k) {
    k.yields = true;
    k.table.clock.nowNs += yieldNs;
  },
  sched_getaffinity(k, id, room, into) {
    const mask = Buffer.alloc(maskBytesOf(k));
    for (const core of coresOf(k, threadAt(k, id))) mask.writeUInt8(mask.readUInt8(core >> 3) | bitOf(core), core >> 3);
    return room < mask.length || room % 8 !== 0 ? fail('Invalid argument') : k.setBytes(into, mask);
  },
  sched_setaffinity(k, id, size, at) {
    const thread = threadAt(k, id);
    const mask = k.memory.read(at, Math.min(size, maskBytesOf(k)));
    const cores = coresOf(k).filter((core) => (mask[core >> 3] ?? 0) & bitOf(core));
    if (cores.length === 0) fail('Invalid argument');
    thread.scheduling = { ...thread.scheduling, cores };
  },
  getcpu(k, coreAt, nodeAt) {
    if (coreAt !== 0) k.setInts(coreAt, coresOf(k, k.current).slice(0, 1));
    if (nodeAt !== 0) k.setInts(nodeAt, [0]);
  },
  sched_getscheduler: (k, id) => threadAt(k, id).scheduling.policy ?? 0,
  sched_setscheduler(k, id, policy) {
    const thread = threadAt(k, id);
    if (!normalPolicies.includes(policy)) fail('Operation not permitted');
    thread.scheduling = { ...thread.scheduling, policy };
  },
  sched_getparam: (k, id, into) => threadAt(k, id) && k.setInts(into, [0]),
  sched_setparam: (k, id, at) => threadAt(k, id) && (k.int(at) === 0 ? 0 : fail('Invalid argument')),
  sched_get_priority_min: (_, policy) => Number(isRealTime(policy)),
  sched_get_priority_max: (_, policy) => 99 * Number(isRealTime(policy)),
  sched_rr_get_interval: (k, _, into) => k.setNumbers(into, [0, 4_000_000]),
  getpriority: (k, which, who) => 20 - k.processAt(which === 0 ? who : 0).niceness,
  setpriority(k, which, who, given) {
    const process = k.processAt(which === 0 ? who : 0);
    const niceness = Math.max(-20, Math.min(19, given | 0));
    if (niceness < process.niceness && !k.can('SYS_NICE')) fail('Permission denied');
    process.niceness = niceness;
  },
  ioprio_get: hint,
  ioprio_set: hint,
};

function threadAt(k: ProcessKernel, id: number): Thread {
  if ((id | 0) < 0) fail('Invalid argument');
  return (id | 0) === 0 ? k.current : (k.table.threads.get(id | 0) ?? fail('No such process'));
}

/** Returns the cores that a thread has chosen, or else all. */
function coresOf(k: ProcessKernel, thread?: Thread): readonly number[] {
  return thread?.scheduling.cores ?? Array.from({ length: k.cores }, (_, core) => core);
}

const maskBytesOf = (k: ProcessKernel) => 8 * Math.ceil(k.cores / 64);
const bitOf = (core: number) => 1 << (core % 8);

function isRealTime(policy: number): boolean {
  return policy >>> 0 > 6 ? fail('Invalid argument') : policy === 1 || policy === 2;
}
