/** Who a process is, and how its capabilities follow its user: credentials(7) and capabilities(7). */

import type { ProcessUser } from '../files/users.ts';

/** The capabilities of Linux, in the order of their bits. */
export const capabilityNames =
  `CHOWN DAC_OVERRIDE DAC_READ_SEARCH FOWNER FSETID KILL SETGID SETUID SETPCAP LINUX_IMMUTABLE
  NET_BIND_SERVICE NET_BROADCAST NET_ADMIN NET_RAW IPC_LOCK IPC_OWNER SYS_MODULE SYS_RAWIO SYS_CHROOT SYS_PTRACE SYS_PACCT
  SYS_ADMIN SYS_BOOT SYS_NICE SYS_RESOURCE SYS_TIME SYS_TTY_CONFIG MKNOD LEASE AUDIT_WRITE AUDIT_CONTROL SETFCAP
  MAC_OVERRIDE MAC_ADMIN SYSLOG WAKE_ALARM BLOCK_SUSPEND AUDIT_READ PERFMON BPF CHECKPOINT_RESTORE`.split(/\s+/);

export type Ids = readonly [real: number, effective: number, saved: number];

export interface Credentials {
  readonly uids: Ids;
  readonly gids: Ids;
  readonly groups: readonly number[];
  readonly effective: readonly string[];
  readonly permitted: readonly string[];
  readonly inheritable: readonly string[];
  readonly bounding: readonly string[];
  /** `PR_SET_KEEPCAPS`, and the opposite of `PR_SET_NO_NEW_PRIVS`. */
  readonly keepsCapabilities: boolean;
  readonly canEscalate: boolean;
}

/** Returns those of a container's first process. `bounding` has the capabilities that root has in it. */
export function initialCredentials(user: ProcessUser, bounding: readonly string[]): Credentials {
  const { uid, gid, groups, capabilities, canEscalate } = user;
  return {
    uids: [uid, uid, uid],
    gids: [gid, gid, gid],
    groups: groups.toSorted((a, b) => a - b),
    effective: capabilities,
    permitted: capabilities,
    inheritable: [],
    bounding,
    keepsCapabilities: false,
    canEscalate,
  };
}

/** Returns the user whose permissions count. */
export function userOf({ uids, gids, groups, effective, canEscalate }: Credentials): ProcessUser {
  return { uid: uids[1], gid: gids[1], groups: [gids[1], ...groups], capabilities: effective, canEscalate };
}

/** Returns the user for whom `access` asks. */
export function realUserOf({ uids, gids, groups, permitted, canEscalate }: Credentials): ProcessUser {
  return {
    uid: uids[0],
    gid: gids[0],
    groups: [gids[0], ...groups],
    capabilities: uids[0] === 0 ? permitted : [],
    canEscalate,
  };
}

export function withUids(old: Credentials, uids: Ids): Credentials {
  const losesAll = old.uids.includes(0) && !uids.includes(0) && !old.keepsCapabilities;
  const permitted = losesAll ? [] : old.permitted;
  const staysAsItIs = !losesAll && (old.uids[1] === 0) === (uids[1] === 0);
  return { ...old, uids, permitted, effective: staysAsItIs ? old.effective : uids[1] === 0 ? permitted : [] };
}

/** Returns the credentials with which a program starts whose file has a mode and an owner. */
export function afterExec(old: Credentials, file: { mode: number; uid: number; gid: number }): Credentials {
  const uid = old.canEscalate && file.mode & 0o4000 ? file.uid : old.uids[1];
  const gid = old.canEscalate && file.mode & 0o2000 ? file.gid : old.gids[1];
  const permitted = uid === 0 || old.uids[0] === 0 ? old.bounding : [];
  return {
    ...old,
    uids: [old.uids[0], uid, uid],
    gids: [old.gids[0], gid, gid],
    permitted,
    effective: uid === 0 ? permitted : [],
    keepsCapabilities: false,
  };
}

export function maskOfCapabilities(names: readonly string[]): number {
  return capabilityNames.reduce((sum, name, bit) => sum + (names.includes(name) ? 2 ** bit : 0), 0);
}
