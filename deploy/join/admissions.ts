/** The tokens and machines that a served NATS knows, and the decisions that change them. All functions are pure. */

import { nodesMax } from '../../cluster/cluster-spec.ts';
import { deepEqual } from '../../protocol/deep-equal.ts';
import { HostsError } from '../nats/hosts-error.ts';
import { formatTime, type MachineRole } from './join-token.ts';

/** A key belongs to one NATS account, so a machine has one for each account that it uses. */
export const keysOfRole = {
  nodes: ['cluster', 'store'],
  control: ['cluster'],
  worker: ['labs'],
  operator: ['cluster', 'labs'],
  addon: ['cluster', 'store'],
  actor: ['cluster'],
  watcher: ['cluster'],
} as const satisfies Record<MachineRole, readonly string[]>;
export type KeyName = (typeof keysOfRole)[MachineRole][number];
export type PublicKeys = Readonly<Partial<Record<KeyName, string>>>;

/** A token, without its secret. */
export interface IssuedToken {
  readonly id: string;
  readonly role: MachineRole;
  readonly publicKey: string;
  readonly expiresAt: number;
  readonly isRevoked?: true;
}

/** The nodes from `prefix + first` on. */
export interface NodeNames {
  readonly prefix: string;
  readonly first: number;
  readonly count: number;
}

/** A host, lab worker, operator or client that may connect. */
export interface AdmittedMachine {
  readonly name: string;
  readonly role: MachineRole;
  readonly keys: PublicKeys;
  /** The ID of the token that it came with; absent for the first host and its operator. */
  readonly token?: string;
  /** The machine with which it is revoked: the one that starts it with `--hosts`, or whose operator it is. */
  readonly parent?: string;
  readonly joinedAt: number;
  readonly nodes: readonly NodeNames[];
}

/** The NATS server on a control machine. */
export interface MemberServer {
  readonly host: string;
  /** Its name in NATS. */
  readonly name: string;
  /** `HOST:PORT` for clients, and for the other servers. */
  readonly address: string;
  readonly route: string;
  /** The SHA-256 of the public key in its certificate. The others accept routes only from these. */
  readonly pin: string;
  /** Its host's keys for talking to its peers, and for keeping the cluster's streams. */
  readonly keys: { readonly peers: string; readonly streams: string };
}

/** All who may connect. */
export interface Admissions {
  readonly tokens: readonly IssuedToken[];
  readonly machines: readonly AdmittedMachine[];
  /** In the order in which they came; absent until a second one does. */
  readonly servers?: readonly MemberServer[];
  /** Set for good once three servers have formed a cluster. */
  readonly isReplicated?: true;
  /** Grows with each change. */
  readonly changes?: number;
}

/** The outcome of a change. */
export interface Decision {
  readonly admissions: Admissions;
}

/** What a machine sends with a token. */
export interface AdmissionRequest {
  readonly name: string;
  /** Whether the user chose the name. Otherwise a name that is taken gets a number. */
  readonly isNameChosen: boolean;
  readonly parent?: string | undefined;
  readonly keys: PublicKeys;
}

/** A name becomes the beginning of node names, with room for their numbers. */
export const machineNameForm = /^[a-z\d](?:[a-z\d-]{0,52}[a-z\d])?$/;
// Each machine and each node is a part of the server's configuration, which must stay quick to load.
const machinesMax = 5_000;

/** The fix for any token that no longer works. */
export const newTokenFix = 'make a new one on a host that serves NATS: troupe cluster token';

/**
 * Counts a decision as a change, unless it leaves everything as it was. The count follows the clock, so that a change
 * which a power cut has left on one server, unconfirmed, never equals a later one that the others have made.
 */
export function withNextCount<Result extends Decision>(before: Admissions, result: Result, nowMs: number): Result {
  if (deepEqual(result.admissions, before)) return result;
  return { ...result, admissions: { ...result.admissions, changes: Math.max((before.changes ?? 0) + 1, nowMs) } };
}

/** Returns the admissions with more changes; the first if they have as many. */
export function laterOf(first: Admissions, second: Admissions): Admissions {
  return (second.changes ?? 0) > (first.changes ?? 0) ? second : first;
}

/** Returns a token that is still valid. @throws HostsError with the reason */
export function validToken({ tokens }: Admissions, id: string, nowMs: number): IssuedToken {
  const token = tokens.find((one) => one.id === id);
  const refuse = (what: string) => new HostsError('bad-ask', `token ${id}`, what, newTokenFix);
  if (token === undefined) throw refuse('is not known');
  if (token.isRevoked) throw refuse('has been revoked');
  if (nowMs >= token.expiresAt) throw refuse(`expired at ${formatTime(token.expiresAt)}`);
  return token;
}

/** Adds a token, and forgets those that have expired. */
export function addToken(admissions: Admissions, token: IssuedToken, nowMs: number): Admissions {
  const others = admissions.tokens.filter(({ id, expiresAt }) => id !== token.id && expiresAt > nowMs);
  return { ...admissions, tokens: [...others, token] };
}

/**
 * Admits a machine in the role of its token. One whose keys are known keeps its name, so a request can be repeated, and
 * a host keeps its place in the control plane.
 *
 * @throws HostsError
 */
export function admitMachine(
  admissions: Admissions,
  tokenId: string,
  request: AdmissionRequest,
  nowMs: number,
): { admissions: Admissions; machine: AdmittedMachine } {
  const { role } = validToken(admissions, tokenId, nowMs);
  const names: readonly KeyName[] = keysOfRole[role];
  const keys: PublicKeys = Object.fromEntries(names.map((name) => [name, request.keys[name]]));
  const wanted = Object.values(keys);
  const known = admissions.machines.find((one) => Object.values(one.keys).some((key) => wanted.includes(key)));
  const isPromoted = known?.role === 'nodes' && role === 'control';
  if (known !== undefined && !isPromoted) return { admissions, machine: known };
  const isTokenKey = admissions.tokens.some(({ publicKey }) => wanted.includes(publicKey));
  if (new Set(wanted).size < names.length || wanted.some((key) => key === undefined) || isTokenKey)
    throw new HostsError('bad-ask', 'the request', 'lacks keys of its own', 'use the same version of Troupe');
  const others = admissions.machines.filter((one) => one !== known);
  if (others.length >= machinesMax)
    throw new HostsError('had', 'the cluster', `has ${machinesMax} machines`, 'revoke those that are gone');
  const name = known?.name ?? freeName(others, request);
  const parent = others.find((one) => one.name === request.parent)?.name;
  const nodes = known?.nodes ?? [];
  const machine = { name, role, keys, token: tokenId, joinedAt: nowMs, nodes, ...(parent && { parent }) };
  return { admissions: { ...admissions, machines: [...others, machine] }, machine };
}

/** Admits a child of the first host, which needs no token. @throws HostsError if another machine has its name */
export function admitChild(admissions: Admissions, child: AdmittedMachine): Admissions {
  const { machines } = admissions;
  const known = machines.find(({ name }) => name === child.name);
  if (known === undefined) return { ...admissions, machines: [...machines, child] };
  if (known.token !== undefined)
    throw new HostsError('in-use', `the name ${child.name}`, 'belongs to another machine', 'lower --hosts');
  return { ...admissions, machines: machines.map((one) => (one === known ? { ...one, keys: child.keys } : one)) };
}

function freeName(machines: readonly AdmittedMachine[], { name, isNameChosen }: AdmissionRequest): string {
  if (!machineNameForm.test(name)) {
    const fix = 'write --name with at most 54 lower-case letters, digits and dashes';
    throw new HostsError('bad-ask', JSON.stringify(name.slice(0, 80)), 'is not a valid name for a machine', fix);
  }
  const taken = new Set(machines.map((one) => one.name));
  if (!taken.has(name)) return name;
  if (isNameChosen) {
    const fix = `choose another --name; to replace that machine, run on a host that serves NATS: troupe cluster token --revoke ${name}`;
    throw new HostsError('in-use', `the name ${name}`, 'belongs to another machine', fix);
  }
  let number = 2;
  while (taken.has(`${name}-${number}`)) number++;
  return `${name}-${number}`;
}

/** Gives a host these nodes in place of those it had. @throws HostsError where another machine has one of them */
export function assignNodes(admissions: Admissions, host: string, nodes: readonly NodeNames[]): Admissions {
  const others = admissions.machines.filter(({ name }) => name !== host);
  const total = [...others.flatMap((one) => one.nodes), ...nodes].reduce((sum, { count }) => sum + count, 0);
  if (total > nodesMax) throw new HostsError('had', `host ${host}`, 'asks for too many nodes', 'request fewer nodes');
  for (const machine of others) {
    const { name } = machine;
    const [shared] = nodes.flatMap((own) => machine.nodes.flatMap((other) => firstShared(own, other) ?? []));
    if (shared === undefined) continue;
    const fix = `choose another --prefix; if ${name} is gone for good, run on a host that serves NATS: troupe cluster token --revoke ${name}`;
    throw new HostsError('had', `node ${shared}`, `belongs to the machine ${name}`, fix);
  }
  return { ...admissions, machines: admissions.machines.map((one) => (one.name === host ? { ...one, nodes } : one)) };
}

/** No prefix ends in a digit, so only ranges with the same prefix can share a name. */
function firstShared(a: NodeNames, b: NodeNames): string | undefined {
  const first = Math.max(a.first, b.first);
  const isShared = a.prefix === b.prefix && first < Math.min(a.first + a.count, b.first + b.count);
  return isShared ? `${a.prefix}${first}` : undefined;
}

/** What was revoked. */
export interface Revocation {
  readonly machine?: AdmittedMachine | undefined;
  readonly token?: IssuedToken | undefined;
}

/**
 * Revokes a token by its ID, or a machine by its name, with its children and its server. They could join again with their tokens, so
 * those go too.
 *
 * @throws HostsError
 */
export function revoke(admissions: Admissions, name: string, nowMs: number): Revocation & { admissions: Admissions } {
  // A machine chooses its name, so it must not be able to shield a token.
  const named = admissions.tokens.find(({ id }) => id === name);
  const machine = admissions.machines.find((one) => one.name === name);
  if (machine === undefined && named === undefined)
    throw new HostsError('bad-ask', name, 'is neither a machine nor a token', 'troupe cluster token --list shows both');
  const hasServer = admissions.isReplicated && admissions.servers?.some(({ host }) => host === name);
  if (machine !== undefined && machine.token === undefined && !hasServer)
    throw new HostsError('bad-ask', name, 'belongs to the first host', 'revoke only machines that have joined');
  const servers = admissions.servers?.filter(({ host }) => host !== name);
  if (hasServer && servers?.length === 1) {
    const fix = 'first add a control machine: troupe cluster token control';
    throw new HostsError('in-use', name, 'runs one of the last two NATS servers, and the cluster needs both', fix);
  }
  const leaving = admissions.machines.filter((one) => machine && (one === machine || one.parent === name));
  const ending = admissions.tokens.filter(
    (one) =>
      (one === named || leaving.some(({ token }) => token === one.id)) && !one.isRevoked && one.expiresAt > nowMs,
  );
  const tokens = admissions.tokens.map((one) => (ending.includes(one) ? { ...one, isRevoked: true as const } : one));
  const machines = admissions.machines.filter((one) => !leaving.includes(one));
  return {
    admissions: { ...admissions, tokens, machines, ...(servers && { servers }) },
    machine,
    token: named ?? ending[0],
  };
}
