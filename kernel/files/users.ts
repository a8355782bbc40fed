/** Who a container runs as, from its security context and its image, as containerd decides it. */

import type { ContainerProgram } from '../../protocol/container-program.ts';
import { memoizeByPair } from '../../protocol/memoize.ts';
import type { ContainerConfig } from '../../protocol/messages/cri.ts';

/** Who a process runs as. */
export interface ProcessUser {
  readonly uid: number;
  readonly gid: number;
  /** All its groups, the first of which is `gid`. */
  readonly groups: readonly number[];
  /** Its effective capabilities, such as `CHOWN`. Only root has any. */
  readonly capabilities: readonly string[];
  /** Whether a setuid program gains privileges: `allowPrivilegeEscalation`. */
  readonly canEscalate: boolean;
}

/** The user of a container. An assumed one, of an image whose user is not known, passes every permission check. */
export interface ContainerUser extends ProcessUser {
  readonly isAssumed: boolean;
  readonly home: string;
}

/** The accounts of an image that does not describe its own. */
export const accountFiles: Readonly<Record<string, string>> = {
  '/etc/passwd': 'root:x:0:0:root:/root:/bin/sh\nnobody:x:65534:65534:nobody:/home:/bin/false\n',
  '/etc/group': 'root:x:0:\nnobody:x:65534:\n',
};

/** containerd's default capabilities. */
const defaultCapabilities =
  'CHOWN DAC_OVERRIDE FOWNER FSETID KILL SETGID SETUID SETPCAP NET_BIND_SERVICE NET_RAW SYS_CHROOT MKNOD AUDIT_WRITE SETFCAP';
/** Those of the others that simulated programs ask for. */
const otherCapabilities = 'DAC_READ_SEARCH NET_ADMIN SYS_ADMIN SYS_RESOURCE SYS_TIME';
/** The uid that stands for an unknown user other than root: that of distroless images. */
const assumedUid = 65_532;

/** Returns the fields of each line of `/etc/passwd` or `/etc/group`. */
export function parseAccounts(text = ''): string[][] {
  return text.split('\n').map((line) => line.split(':'));
}

/** Returns the account with a name, or with an id. */
export function findAccount(accounts: readonly string[][], key: string | number): string[] | undefined {
  return accounts.find((fields) => fields[/^\d+$/.test(`${key}`) ? 2 : 0] === `${key}`);
}

/** Returns the number that a name or a number stands for; NaN for an unknown name. */
export function idOf(accounts: readonly string[][], key: string | number): number {
  return Number(findAccount(accounts, key)?.[2] ?? (/^\d+$/.test(`${key}`) ? key : Number.NaN));
}

/** Returns the user of a container. */
export const containerUser = memoizeByPair((config: ContainerConfig, image: ContainerProgram): ContainerUser => {
  const { security = {} } = config;
  const [users = [], groups = []] = Object.keys(accountFiles).map((path) =>
    parseAccounts(image.files?.[path] ?? accountFiles[path]),
  );
  const imageUser = config.workload?.user ?? image.user;
  const [name = 0, group] = security.runAsUser === undefined ? (imageUser?.split(':') ?? []) : [security.runAsUser];
  const id = idOf(users, name);
  const isUnknown = security.runAsUser === undefined && imageUser === undefined;
  const uid = Number.isNaN(id) || (isUnknown && security.isNonRoot) ? assumedUid : id;
  const account = findAccount(users, uid);
  const gid = security.runAsGroup ?? (idOf(groups, group ?? account?.[3] ?? 0) || 0);
  const ofImage = groups.filter((fields) => account?.[0] && fields[3]?.split(',').includes(account[0]));
  const added = [...(security.isStrict ? [] : ofImage.map((fields) => Number(fields[2]))), ...(security.groups ?? [])];
  return {
    uid,
    gid,
    groups: [...new Set([gid, ...added])],
    // A process that is not root loses its capabilities when it starts.
    capabilities: uid === 0 ? capabilitiesOf(config) : [],
    canEscalate: security.noNewPrivileges !== true,
    home: account?.[5] ?? '/',
    isAssumed: isUnknown || Number.isNaN(id),
  };
});

function capabilitiesOf({ security = {} }: ContainerConfig): string[] {
  const [add = [], drop = []] = [security.capabilities?.add, security.capabilities?.drop].map((names) =>
    names?.map((name) => name.toUpperCase()),
  );
  const all = `${defaultCapabilities} ${otherCapabilities}`.split(' ');
  if (security.isPrivileged) return all;
  const base = drop.includes('ALL') ? [] : add.includes('ALL') ? all : defaultCapabilities.split(' ');
  return [...new Set([...base, ...add])].filter((name) => name !== 'ALL' && !drop.includes(name));
}

/** Returns why a container with `runAsNonRoot` may not start, in the kubelet's words. */
export function findRootError(config: ContainerConfig, image: ContainerProgram): string | undefined {
  const { isNonRoot, runAsUser } = config.security ?? {};
  if (!isNonRoot) return undefined;
  if (runAsUser !== undefined) return runAsUser === 0 ? "container's runAsUser breaks non-root policy" : undefined;
  const name = (config.workload?.user ?? image.user)?.split(':')[0];
  if (name === undefined || /^[1-9]\d*$/.test(name)) return undefined;
  const reason = name === '0' ? 'will run as root' : `has non-numeric user (${name}), cannot verify user is non-root`;
  return `container has runAsNonRoot and image ${reason}`;
}

/** Returns the user that a runtime reports for a container; undefined for plain root. */
export function reportedUserOf(config: ContainerConfig, image: ContainerProgram) {
  if (config.security === undefined && (config.workload?.user ?? image.user ?? '0') === '0') return undefined;
  const { uid, gid, groups } = containerUser(config, image);
  return { uid, gid, supplementalGroups: [...groups] };
}
