/**
 * The users of a NATS server: parsed from a file that lists them, and written as a part of the server's configuration.
 */

import { parseSmallYaml } from '../../cluster/manifests/yaml-parser.ts';
import { dns1123Label, dns1123Subdomain } from '../../protocol/kubernetes/names.ts';
import {
  actorPermissions,
  hostPermissions,
  labPermissions,
  operatorPermissions,
  type Permissions,
  type PermittedHost,
  readerPermissions,
  watcherPermissions,
  workerPermissions,
} from './permissions.ts';

/** A user by name. The caller that writes the configuration creates the keys. */
export interface NatsUser {
  readonly name: string;
  readonly permissions: Permissions;
  /** Whether it belongs in the account of labs, and not in that of the cluster. */
  readonly isForLabs?: true;
}

/** Thrown for a file of users that cannot be used: the field, what is wrong with it, and what to write instead. */
export class UsersError extends Error {
  override readonly name = 'UsersError';
  readonly field: string;
  readonly what: string;
  readonly fix: string;

  constructor(field: string, what: string, fix: string) {
    super(`${field}: ${what}: ${fix}`);
    this.field = field;
    this.what = what;
    this.fix = fix;
  }
}

type Fields = Readonly<Record<string, unknown>>;

/** More nodes than this are a slip of the pen: each becomes a line for the NATS server. */
const nodesMax = 100_000;

/**
 * Parses a file of users:
 *
 *   cluster: c
 *   addons: [my-agent]
 *   hosts:
 *     control-1: { control: true }
 *     workers-1: { nodes: workers-1-1..workers-1-250 }
 *   operators: [ops]
 *   readers: [screen]
 *   watchers: [debugger]
 *   actors: [labeller]
 *   labs: [ci]
 *   workers: [worker-1]
 *
 * @throws UsersError; YAMLParseError with the line of the error
 */
export function parseUsers(text: string): NatsUser[] {
  const known = ['cluster', 'addons', 'hosts', 'operators', 'readers', 'watchers', 'actors', 'labs', 'workers'];
  const file = fieldsOf(parseSmallYaml(text) ?? {}, 'the file', known);
  const { cluster = 'c' } = file;
  if (typeof cluster !== 'string' || !isName(cluster))
    throw new UsersError('cluster', 'is not a name', 'use the cluster name that troupe up prints');
  const hosts = Object.entries(fieldsOf(file.hosts ?? {}, 'hosts')).map(([name, entry]) => parseHost(name, entry));
  const watchers = namesOf(file, 'watchers');
  const actors = namesOf(file, 'actors');
  const invalid = actors.find((name) => dns1123Label(name).length > 0);
  if (invalid !== undefined) {
    const fix = 'use at most 63 lower-case letters, digits and dashes';
    throw new UsersError('actors', `${JSON.stringify(invalid)} is not a valid actor name`, fix);
  }
  const addons = namesOf(file, 'addons');
  const invalidAddon = addons.find((name) => !/^[a-z\d-]+$/.test(name));
  if (invalidAddon !== undefined)
    throw new UsersError(
      'addons',
      `"${invalidAddon}" is not the name of an add-on`,
      'write the name in its defineAddon',
    );
  const users: NatsUser[] = [
    ...hosts.map((host) => ({
      name: host.name,
      permissions: hostPermissions(cluster, { ...host, addons }, actors),
    })),
    ...namesOf(file, 'operators').map((name) => ({ name, permissions: operatorPermissions(cluster) })),
    ...namesOf(file, 'readers').map((name) => ({ name, permissions: readerPermissions(cluster) })),
    ...watchers.map((name) => ({ name, permissions: watcherPermissions(cluster, name) })),
    ...actors.map((name) => ({ name, permissions: actorPermissions(cluster, name) })),
  ];
  // Without users, a NATS server lets everybody in.
  if (users.length === 0)
    throw new UsersError('hosts', 'names nobody', 'write hosts: { control-1: { control: true } }');
  for (const [field, permissions] of Object.entries({ labs: labPermissions, workers: workerPermissions }))
    for (const name of namesOf(file, field)) users.push({ name, permissions, isForLabs: true });
  const names = users.map(({ name }) => name);
  const duplicate = names.find((name, i) => names.indexOf(name) !== i);
  if (duplicate !== undefined) throw new UsersError(duplicate, 'is listed twice', 'give each user a unique name');
  return users;
}

/** Formats the users of one account, with the public part of each one's key, for a NATS server's configuration. */
export function writeUsers(
  users: readonly NatsUser[],
  publicKeyOf: (name: string) => string,
  account: 'cluster' | 'labs' = 'cluster',
): string {
  const blocks = users
    .filter(({ isForLabs = false }) => isForLabs === (account === 'labs'))
    .map(({ name, permissions }) => formatUser(name, publicKeyOf(name), permissions));
  return `# Who may publish and subscribe to what. Written by \`troupe generate nats-users\`.\nusers: [\n${blocks.join('\n')}\n]\n`;
}

/** Formats one entry of an account's `users`. */
export function formatUser(name: string, publicKey: string, permissions: Permissions): string {
  const { publish, denied = [], subscribe, answers } = permissions;
  const allowed = denied.length === 0 ? listOf(publish) : `{ allow: ${listOf(publish)}, deny: ${listOf(denied)} }`;
  return [
    `  # ${name}`,
    `  { nkey: ${publicKey}, permissions: {`,
    // An empty list would allow everything.
    `    publish: ${publish.length === 0 ? '{ deny: ">" }' : allowed}`,
    `    subscribe: ${listOf(subscribe)}`,
    ...(answers ? ['    allow_responses: true'] : []),
    '  } }',
  ].join('\n');
}

function listOf(subjects: readonly string[]): string {
  const distinct = [...new Set(subjects)];
  return `[\n${distinct.map((subject) => `      ${JSON.stringify(subject)}`).join('\n')}\n    ]`;
}

function parseHost(name: string, entry: unknown): PermittedHost {
  const field = `hosts.${name}`;
  const { control, nodes } = fieldsOf(entry ?? {}, field, ['control', 'nodes']);
  if (control !== undefined && typeof control !== 'boolean')
    throw new UsersError(`${field}.control`, 'must be true or false', 'write control: true');
  if (!isName(name))
    throw new UsersError('hosts', `${JSON.stringify(name)} is not a host name`, 'use the --name of the host');
  const ranges = nodes === undefined ? [] : [nodes].flat();
  return { name, isControl: control === true, nodes: ranges.flatMap((range) => parseNodes(range, name)) };
}

/** Parses one entry of the nodes of a host. */
function parseNodes(entry: unknown, host: string): string[] {
  const field = `hosts.${host}.nodes`;
  if (typeof entry === 'number') {
    const fix = `for --prefix ${host}- --nodes ${entry}, write ${host}-1..${host}-${entry}`;
    throw new UsersError(field, 'must name the nodes, not count them', fix);
  }
  if (typeof entry !== 'string') {
    const fix = `write a range such as ${host}-1..${host}-250, or omit the field for a host without nodes`;
    throw new UsersError(field, entry === null ? 'is empty' : 'must be a name, a range or a list of them', fix);
  }
  if (/[\s,]/.test(entry)) {
    const fix = `write a list, such as [${host}-1, ${host}-5..${host}-9], with no spaces in a range`;
    throw new UsersError(field, `${JSON.stringify(entry)} is not one name or range`, fix);
  }
  const nodes = nodesIn(entry, field);
  if (dns1123Subdomain(nodes.at(-1) ?? '').length === 0) return nodes;
  const fix = 'list each node or range in lower case; NATS has no wildcard for a part of a name';
  throw new UsersError(field, `${JSON.stringify(entry)} is not a valid node name`, fix);
}

/** Returns whether a text is one name, and not several or none. */
function isName(text: string): boolean {
  return text !== '' && !/[,\p{Cc}]/u.test(text);
}

/** Returns the nodes of a range: one node, or the first and the last of several: `a-1..a-250`. */
function nodesIn(text: string, field: string): string[] {
  const [first = '', last, ...more] = text.split('..');
  if (last === undefined && first !== '') return [first];
  const [, prefix, from] = /^(|.*\D)(\d+)$/.exec(first) ?? [];
  const [, lastPrefix, to] = /^(|.*\D)(\d+)$/.exec(last ?? '') ?? [];
  const count = Number(to) - Number(from) + 1;
  if (prefix === undefined || prefix !== lastPrefix || more.length > 0 || count < 1)
    throw new UsersError(field, `"${text}" is not a range`, 'write node-1..node-250');
  if ([from, to].some((digits) => /^0\d/.test(digits ?? ''))) {
    const fix = `write ${prefix}${Number(from)}..${prefix}${Number(to)}`;
    throw new UsersError(field, `"${text}" has leading zeros, which node names never have`, fix);
  }
  if (count > nodesMax) throw new UsersError(field, `"${text}" has ${count} nodes`, `write at most ${nodesMax}`);
  return Array.from({ length: count }, (_, i) => `${prefix}${Number(from) + i}`);
}

function namesOf(file: Fields, field: string): string[] {
  const names = file[field] ?? [];
  if (Array.isArray(names) && names.every((name) => typeof name === 'string' && isName(name))) return names;
  throw new UsersError(field, 'must be a list of names', `write ${field}: [NAME]`);
}

/** Returns a map as it is, where it has only the known keys. */
function fieldsOf(value: unknown, field: string, known?: readonly string[]): Fields {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw new UsersError(field, 'must be a map', 'write hosts: { control-1: { control: true } }');
  const unknownKey = known && Object.keys(value).find((key) => !known.includes(key));
  if (unknownKey === undefined) return value as Fields;
  throw new UsersError(
    field === 'the file' ? unknownKey : `${field}.${unknownKey}`,
    'is not a known field',
    `write ${known?.join(', ')}`,
  );
}
