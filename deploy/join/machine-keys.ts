/**
 * The folder in which a machine keeps what it needs to connect to a served NATS.
 *
 *   machine.json   its name and role, the cluster and the server; written once it is admitted
 *   ca.pem         the server's certificate authority
 *   servers.txt    the addresses of all servers, once there are several
 *   <account>.nk   its keys, which never leave the folder
 *   <name>-h2/     the same for each further host of `--hosts`
 */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { makeFolder, writeAtomically } from '../../engine/disk/durable-files.ts';
import type { NatsOptions } from '../../engine/nats/credentials.ts';
import { readKnownServers } from '../../engine/nats/known-servers.ts';
import { DataError, writeBelow } from '../live/data-error.ts';
import { runFolder } from '../live/run-file.ts';
import { serverName } from '../nats/leader-election.ts';
import type { MachineRole } from './join-token.ts';

const firstFormat = 1;

/** A machine that a server has admitted. */
export interface JoinedMachine {
  readonly folder: string;
  /** `HOST:PORT`. */
  readonly server: string;
  readonly cluster: string;
  readonly name: string;
  readonly role: MachineRole;
  readonly joinedAt: number;
}

/** Returns the folder that has a folder for each time that this user has joined a cluster. */
export function joinedFolder(env: NodeJS.ProcessEnv = process.env): string {
  return join(runFolder(env), 'joined');
}

/** Returns the machines that this user has joined as, the latest first. @throws DataError */
export function joinedMachines(root: string = joinedFolder()): JoinedMachine[] {
  const names = existsSync(root) ? readdirSync(root) : [];
  return names.flatMap((name) => readMachine(join(root, name)) ?? []).sort((a, b) => b.joinedAt - a.joinedAt);
}

/** Reads the machine of a folder; undefined before it is admitted. @throws DataError */
export function readMachine(folder: string): JoinedMachine | undefined {
  const content = readVersioned(join(folder, 'machine.json'), `remove ${folder}, and join again with a token`);
  return content && { ...(content as Omit<JoinedMachine, 'folder'>), folder };
}

/** Stores a machine in its folder. @throws DataError */
export function storeMachine({ folder, ...machine }: JoinedMachine): void {
  storeVersioned(folder, 'machine.json', machine);
}

/** Reads a JSON file, without its format; undefined where there is none. @throws DataError with `fix` for a damaged one */
export function readVersioned(path: string, fix: string, newestFormat = firstFormat): object | undefined {
  if (!existsSync(path)) return undefined;
  let content: { format?: unknown };
  try {
    content = Object(JSON.parse(readFileSync(path, 'utf8')));
  } catch (error) {
    throw new DataError(path, `cannot be read: ${(error as Error).message}`, fix);
  }
  const { format, ...rest } = content;
  if (format === firstFormat || format === newestFormat) return rest;
  const what = `has format ${format}, but this version of Troupe reads format ${newestFormat}`;
  throw new DataError(path, what, 'use the version that wrote it');
}

/** Stores a JSON file with its format. @throws DataError */
export function storeVersioned(folder: string, name: string, content: object, format = firstFormat): void {
  storePrivately(folder, name, `${JSON.stringify({ format, ...content }, undefined, 2)}\n`);
}

/** Stores a file that only its owner can read; it is durable when this returns. @throws DataError */
export function storePrivately(folder: string, name: string, text: string): void {
  writeBelow(folder, () => {
    makeFolder(folder);
    writeAtomically(join(folder, name), text);
  });
}

/** Returns the path of a machine's key. */
export function keyFileOf(folder: string, key: string): string {
  return join(folder, `${key}.nk`);
}

/** Returns the path of a machine's list of servers. */
export function serversFileOf(folder: string): string {
  return join(folder, 'servers.txt');
}

/** Returns whether an address is that of the server which a machine has joined, or of one of its peers. */
export function knowsServer({ server, folder }: JoinedMachine, address: string | undefined): boolean {
  return [server, ...readKnownServers(serversFileOf(folder))].some((known) => known === address);
}

/** Returns the options with which a machine connects to its cluster, or to the labs. `name` names the connection. */
export function natsOptionsOf(machine: JoinedMachine, account: 'cluster' | 'labs', name: string): NatsOptions {
  const { folder, server, role } = machine;
  return {
    servers: [`tls://${server}`],
    serversFile: serversFileOf(folder),
    name,
    // The authority signs only the certificates of these servers, so the address may be any that leads there.
    serverName,
    caFile: join(folder, 'ca.pem'),
    nkeyFile: keyFileOf(folder, account),
    ...((role === 'nodes' || role === 'addon') && { jetStreamNkeyFile: keyFileOf(folder, 'store') }),
    refusals: {
      credentials: [
        `the NATS server at ${server} refuses the key of ${machine.name}, which has been revoked`,
        'join again with a new token; troupe cluster token makes one on a host that serves NATS',
      ],
      tls: [
        `the NATS server at ${server} has another certificate authority than when ${machine.name} joined`,
        'if the cluster was created anew, join with a new token; otherwise another server has its address',
      ],
    },
  };
}
