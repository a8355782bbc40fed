/** The format of `troupe-app.yaml`: its lines, its schema, and the record of what Troupe itself has written into it. */

import type { ClientChoice } from '../../../protocol/client-settings.ts';
import { type SigtermBehaviour, sigtermBehaviours } from '../../../protocol/container-program.ts';
import { isJsonObject, type JsonObject } from '../../../protocol/json-object.ts';
import type { SchemaPart } from '../../../protocol/json-schema.ts';
import { appendTo } from '../../../protocol/multimap.ts';
import { clientSchema } from '../../../protocol/program-schema.ts';
import { type AppWorkload, callNeeds, factSources, type Origin, type ServiceCall } from '../application.ts';

/** The usual name of the file. */
export const applicationFileName = 'troupe-app.yaml';

/** The origin of the entries that the command line names. */
export const givenEntryRule = '--entry';

/** The fields of an entry, a workload or a call. */
export interface FactLine {
  readonly need?: ServiceCall['need'];
  readonly port?: number;
  readonly protocol?: ServiceCall['protocol'];
  readonly rate?: string;
  readonly client?: ClientChoice;
  readonly role?: AppWorkload['role'];
  readonly container?: string;
  readonly java?: boolean;
  readonly launch?: string;
  readonly startup?: string;
  readonly startupAtMost?: string;
  readonly onSigterm?: SigtermBehaviour;
  readonly shutdown?: string;
  readonly keepsConnections?: boolean;
  readonly cpuPerRequest?: string;
  readonly latency?: string;
  readonly origin?: string;
}

const object = (properties: Readonly<Record<string, SchemaPart>>): SchemaPart => ({
  type: ['object', 'null'],
  title: 'a map',
  properties,
  additionalProperties: false,
});
const map = (values: SchemaPart): SchemaPart => ({
  type: ['object', 'null'],
  title: 'a map',
  additionalProperties: values,
});
const choice = (words: readonly string[]): SchemaPart => ({ enum: words });
const text: SchemaPart = { type: 'string' };
const flag: SchemaPart = { type: 'boolean' };
const port: SchemaPart = { type: 'integer', minimum: 1, maximum: 65_535, examples: [8080] };
const rate: SchemaPart = {
  ...text,
  pattern: '^(?=.*[1-9])\\d+(\\.\\d+)?/[smh]$',
  title: 'a rate such as 50/s or 300/m',
};
const duration: SchemaPart = {
  ...text,
  pattern: '^(\\d+(\\.\\d+)?(ms|s|m|h))+$',
  title: 'a duration such as 20s or 500ms',
};

/** The schema of the file. */
export const applicationFileSchema: SchemaPart = object({
  target: { ...text, description: 'What `troupe check` takes of the targets in a repository.' },
  entries: map(object({ port, rate, origin: text })),
  workloads: map(
    object({
      role: choice(['server', 'store', 'worker', 'telemetry', 'load-generator']),
      container: text,
      java: flag,
      launch: duration,
      startup: duration,
      startupAtMost: duration,
      onSigterm: choice(sigtermBehaviours),
      shutdown: duration,
      keepsConnections: flag,
      cpuPerRequest: duration,
      latency: duration,
      origin: text,
    }),
  ),
  calls: map(
    map({
      ...object({
        need: choice(callNeeds),
        port,
        protocol: choice(['http', 'grpc', 'tcp']),
        rate,
        client: clientSchema('The timeouts and retries of the caller.'),
        origin: text,
      }),
      type: ['object', 'string', 'null'],
      pattern: `^(${callNeeds.join('|')})$`,
      title: `a map, or one of ${callNeeds.join(', ')}`,
      examples: [{ need: 'optional' }],
    }),
  ),
  accept: map({ ...text, pattern: '\\S', title: 'a reason', description: 'Why the team accepts this finding.' }),
  learnt: map(text),
});

/** The fields that Troupe writes, by section. The record has their values in this order. */
export const learntFields = {
  entries: ['port', 'rate'],
  workloads: ['role', 'java', 'startup', 'startupAtMost', 'launch'],
  calls: ['need', 'port', 'protocol', 'rate'],
} as const;

/** The path of a line, joined by spaces: `entries ui`, `workloads ui`, `calls ui cart`. */
export type LineKey = string;

/** The values that Troupe has written into a line, as texts. */
export type WrittenValues = Readonly<Partial<Record<keyof FactLine, string>>>;

/** Returns the fields that Troupe writes into a line. */
export function fieldsAt(key: LineKey): readonly (keyof FactLine)[] {
  return learntFields[key.split(' ', 1)[0] as keyof typeof learntFields];
}

const entriesOf = (value: unknown) => Object.entries(isJsonObject(value) ? value : {});

/** Returns the lines of a valid file. */
export function linesOf({ entries, workloads, calls }: JsonObject): Map<LineKey, FactLine> {
  const lines = (section: string, value: unknown) =>
    entriesOf(value).map(([name, line]): [LineKey, FactLine] => [
      `${section} ${name}`,
      (typeof line === 'string' ? { need: line } : (line ?? {})) as FactLine,
    ]);
  return new Map([
    ...lines('entries', entries),
    ...lines('workloads', workloads),
    ...entriesOf(calls).flatMap(([from, callees]) => lines(`calls ${from}`, callees)),
  ]);
}

/** The key of the entries in the record. No workload has a capital in its name. */
const entriesKey = 'ENTRIES';

/** Reads the record. For each workload it has a text such as `server; cart required 80 http; ads unsure 80 grpc`. */
export function readRecord({ learnt }: JsonObject): Map<LineKey, WrittenValues> {
  const record = new Map<LineKey, WrittenValues>();
  const add = (key: LineKey, words: readonly string[]) => {
    const values = fieldsAt(key).map((field, i) => [field, words[i] ?? '-']);
    record.set(key, Object.fromEntries(values.filter(([, word]) => word !== '-')));
  };
  for (const [name, text] of entriesOf(learnt)) {
    const items = String(text)
      .split(';')
      .map((item) => item.trim().split(' '));
    if (name !== entriesKey) add(`workloads ${name}`, items.shift() ?? []);
    for (const [to, ...words] of items) add(name === entriesKey ? `entries ${to}` : `calls ${name} ${to}`, words);
  }
  return record;
}

/** Returns the record as the file has it. */
export function formatRecord(record: ReadonlyMap<LineKey, WrittenValues>): Record<string, string> {
  const items = new Map<string, string[]>();
  const wordsAt = (key: LineKey) => {
    const words = fieldsAt(key).map((field) => record.get(key)?.[field] ?? '-');
    return words.slice(0, Math.max(1, words.findLastIndex((word) => word !== '-') + 1)).join(' ');
  };
  for (const key of [...record.keys()].sort()) {
    const [section, name = '', to] = key.split(' ');
    if (section === 'entries') appendTo(items, entriesKey, `${name} ${wordsAt(key)}`);
    else if (!items.has(name)) items.set(name, [wordsAt(`workloads ${name}`)]);
    if (to !== undefined) appendTo(items, name, `${to} ${wordsAt(key)}`);
  }
  return Object.fromEntries([...items.keys()].sort().map((name) => [name, items.get(name)?.join('; ') ?? '']));
}

/** Formats an origin without its place, which would change with each edit of the manifests. */
export function formatOrigin({ source, detail }: Origin): string {
  return `${source} (${detail.split(', ', 1)[0]})`;
}

/** Parses an origin that Troupe has written; undefined for words of the team. */
export function parseOrigin(text = ''): Origin | undefined {
  const source = factSources.find((one) => one !== 'team' && text.startsWith(`${one} (`) && text.endsWith(')'));
  return source && { source, detail: text.slice(source.length + 2, -1) };
}
