/** The calls for the settings of a process: its limits and `prctl`. And those that a container is always refused. */

import { decodeBytes, encodeBytes } from '../../../protocol/byte-text.ts';
import { type CallError, fail, refuse } from '../../calls/errors.ts';
import { descriptorsMax } from '../../descriptors.ts';
import { hint } from '../../linux/linux-kernel.ts';
import { signals } from '../../signal-queues.ts';
import { capabilityNames } from '../credentials.ts';
import type { ProcessCalls, ProcessKernel } from '../process-kernel.ts';
import { type Limit, resources } from '../process-table.ts';
import { changeCredentials } from './user-calls.ts';

const notPermitted = 'Operation not permitted';
/** The limits that have no effect here. A low limit on CPU time has none either, since computing takes no time. */
const ignoredLimits: Readonly<Record<number, string>> = {
  [resources.fileSize]: 'the size of files',
  [resources.data]: 'the size of data',
};

/** Container runtimes or older kernels refuse these, and programs have another way. */
const absentCalls = `clone3 rseq io_uring_setup io_setup userfaultfd pkey_alloc get_mempolicy set_mempolicy mbind
  migrate_pages move_pages openat2 futex_waitv cachestat landlock_create_ruleset sched_getattr sched_setattr`;
const forbiddenCalls = 'add_key keyctl request_key perf_event_open bpf kcmp';
/** These need a capability that containers lack by default. */
const privilegedCalls: Readonly<Record<string, string>> = {
  SYS_ADMIN: 'mount umount2 unshare setns pivot_root sethostname setdomainname swapon swapoff',
  SYS_TIME: 'settimeofday clock_settime',
};

function refusing(names: string, refusal: (k: ProcessKernel, name: string) => CallError): ProcessCalls {
  return Object.fromEntries(names.split(/\s+/).map((name) => [name, (k: ProcessKernel) => fail(refusal(k, name))]));
}

export const settingCalls: ProcessCalls = {
  ...refusing(absentCalls, () => 'Function not implemented'),
  ...refusing(forbiddenCalls, () => notPermitted),
  ...Object.assign(
    {},
    ...Object.entries(privilegedCalls).map(([capability, names]) =>
      refusing(names, (k, name) =>
        k.can(capability) ? refuse(k.host, `the system call ${name}`, notPermitted) : notPermitted,
      ),
    ),
  ),

  getrlimit: (k, resource, into) => limit(k, 0, resource, 0, into),
  setrlimit: (k, resource, at) => limit(k, 0, resource, at, 0),
  prlimit64: limit,
  prctl,
  arch_prctl(k, code, at) {
    // ARCH_SET_FS and ARCH_GET_FS
    if (code === 0x1002) k.processor.setRegister(k.thread, 'threadPointer', at);
    else if (code === 0x1003) k.setNumbers(at, [k.processor.getRegister(k.thread, 'threadPointer')]);
    else if (code === 0x1001 || code === 0x1004) refuse(k.host, 'the segment register gs', 'Invalid argument');
    else fail('Invalid argument');
  },
  // Addresses are never random, which is all that programs ask of it.
  personality: hint,
};

function limit(k: ProcessKernel, pid: number, resource: number, at: number, oldAt: number): void {
  const process = k.processAt(pid);
  const old = process.limits[resource] ?? fail('Invalid argument');
  if (at !== 0) {
    const [soft = 0, hard = 0] = k
      .numbers(at, 2)
      .map((value) => (value < 0 || value > 2 ** 62 ? Number.POSITIVE_INFINITY : value));
    if (soft > hard) fail('Invalid argument');
    if (hard > old[1] && (!k.can('SYS_RESOURCE') || (resource === resources.files && hard > descriptorsMax)))
      fail(notPermitted);
    if (Number.isFinite(soft) && resource in ignoredLimits)
      k.host.notSimulated(`a limit on ${ignoredLimits[resource]}`);
    if (resource === resources.files) process.descriptors.limit = soft;
    process.limits = process.limits.with(resource, [soft, hard] satisfies Limit);
  }
  if (oldAt !== 0)
    k.setNumbers(
      oldAt,
      old.map((value) => (Number.isFinite(value) ? value : -1)),
    );
}

const prctlOptions: Readonly<Record<number, (k: ProcessKernel, value: number) => number | undefined>> = {
  // PR_SET_PDEATHSIG and PR_GET_PDEATHSIG
  1: (k, signal) =>
    void Object.assign(k.process, { deathSignal: signal > signals.last ? fail('Invalid argument') : signal }),
  2: (k, into) => void k.setInts(into, [k.process.deathSignal]),
  // PR_GET_DUMPABLE and PR_SET_DUMPABLE
  3: (k) => Number(k.process.isDumpable),
  4: (k, value) => void Object.assign(k.process, { isDumpable: value !== 0 }),
  // PR_GET_KEEPCAPS and PR_SET_KEEPCAPS
  7: (k) => Number(k.process.credentials.keepsCapabilities),
  8: (k, value) => void changeCredentials(k, { keepsCapabilities: value !== 0 }),
  // PR_SET_NAME and PR_GET_NAME
  15: (k, at) =>
    void Object.assign(k.current, { name: decodeBytes(encodeBytes(k.memory.readText(at)).subarray(0, 15)) }),
  16: (k, into) => void k.setBytes(into, Buffer.concat([encodeBytes(k.current.name).subarray(0, 15)], 16)),
  // PR_GET_SECCOMP
  21: () => 0,
  // PR_CAPBSET_READ and PR_CAPBSET_DROP
  23: (k, bit) => Number(k.process.credentials.bounding.includes(capabilityNames[bit] ?? fail('Invalid argument'))),
  24(k, bit) {
    if (!k.can('SETPCAP')) fail(notPermitted);
    return void changeCredentials(k, {
      bounding: k.process.credentials.bounding.filter((name) => name !== capabilityNames[bit]),
    });
  },
  // PR_GET_SECUREBITS
  27: (k) => (k.process.credentials.keepsCapabilities ? 0x10 : 0),
  // PR_SET_TIMERSLACK and PR_GET_TIMERSLACK
  29: () => 0,
  30: () => 50_000,
  // PR_SET_CHILD_SUBREAPER and PR_GET_CHILD_SUBREAPER
  36: (k, value) => void Object.assign(k.process, { isSubreaper: value !== 0 }),
  37: (k, into) => void k.setInts(into, [Number(k.process.isSubreaper)]),
  // PR_SET_NO_NEW_PRIVS and PR_GET_NO_NEW_PRIVS
  38: (k) => void changeCredentials(k, { canEscalate: false }),
  39: (k) => Number(!k.process.credentials.canEscalate),
  // PR_SET_THP_DISABLE and PR_GET_THP_DISABLE: there are no huge pages.
  41: () => 0,
  42: () => 1,
  // PR_CAP_AMBIENT: none is set, and 2 would raise one.
  47: (k, operation) => (operation === 2 ? refuse(k.host, 'an ambient capability', notPermitted) : 0),
};

/** Programs probe for the many options that only some kernels have, so only a filter is named. */
function prctl(k: ProcessKernel, option: number, value: number): number {
  if (option === 22) refuse(k.host, 'a seccomp filter', 'Invalid argument');
  return (prctlOptions[option] ?? fail('Invalid argument'))(k, value) ?? 0;
}
