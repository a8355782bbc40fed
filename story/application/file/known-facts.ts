/** What `troupe-app.yaml` says, with the team's corrections told apart from what Troupe has written. */

import { parseDuration } from '../../../protocol/flags.ts';
import type { JsonObject } from '../../../protocol/json-object.ts';
import type { AppWorkload, Entry, Origin, ServiceCall } from '../application.ts';
import {
  applicationFileName,
  type FactLine,
  fieldsAt,
  type LineKey,
  linesOf,
  parseOrigin,
  readRecord,
  type WrittenValues,
} from './file-format.ts';

/** What the file says about an entry, a workload or a call. */
export interface KnownFact<Fact> {
  /** The fields that are as Troupe wrote them. */
  readonly stored: Partial<Fact>;
  /** The fields that the team has written. One that it has removed is undefined. */
  readonly corrected: Partial<Fact>;
  /** Where Troupe has it from. */
  readonly origin: Origin | undefined;
  /** Whether the team has added or changed the line. */
  readonly isTeams: boolean;
  readonly isDeleted: boolean;
}

/** All that the file says. */
export interface KnownFacts {
  /** Its name in messages. */
  readonly file: string;
  /** The name of the target that it is about. */
  readonly target?: string | undefined;
  /** By Service. */
  readonly entries: ReadonlyMap<string, KnownFact<Entry>>;
  readonly workloads: ReadonlyMap<string, KnownFact<AppWorkload>>;
  /** By `WORKLOAD SERVICE`. */
  readonly calls: ReadonlyMap<string, KnownFact<ServiceCall>>;
  /** The reasons of accepted findings, by `SCENARIO/WORKLOAD`. */
  readonly accepted: Readonly<Record<string, string>>;
}

/** The facts without a file. */
export const noFacts: KnownFacts = knownFactsOf({}, applicationFileName);

/** Returns the facts of a file that matches its schema. */
export function knownFactsOf(content: JsonObject, file: string): KnownFacts {
  const lines = linesOf(content);
  const record = readRecord(content);
  const keys = [...new Set([...lines.keys(), ...record.keys()])];
  const section = <Fact>(name: string) =>
    new Map(
      keys
        .filter((key) => key.startsWith(`${name} `))
        .map((key) => [key.slice(name.length + 1), factOf<Fact>(key, lines.get(key), record.get(key))]),
    );
  const accepted = (content.accept ?? {}) as KnownFacts['accepted'];
  const target = content.target as string | undefined;
  return {
    file,
    target,
    entries: section('entries'),
    workloads: section('workloads'),
    calls: section('calls'),
    accepted,
  };
}

/** Returns the fields of a line that the team has added, changed or removed. */
export function correctedFields(key: LineKey, line: FactLine, written: WrittenValues = {}): (keyof FactLine)[] {
  const fields = new Set([...(Object.keys(line) as (keyof FactLine)[]), ...fieldsAt(key)]);
  return [...fields].filter((field) =>
    field === 'origin' ? parseOrigin(line.origin) === undefined : String(line[field]) !== String(written[field]),
  );
}

function factOf<Fact>(key: LineKey, line: FactLine | undefined, written: WrittenValues | undefined): KnownFact<Fact> {
  const corrected = line === undefined ? [] : correctedFields(key, line, written);
  const fields = Object.entries(line ?? {});
  const removed = corrected.flatMap((field) => (line?.[field] === undefined ? (removable[field] ?? []) : []));
  const only = (isCorrected: boolean) =>
    valuesOf(
      Object.fromEntries(fields.filter(([field]) => corrected.includes(field as keyof FactLine) === isCorrected)),
    );
  return {
    stored: only(false) as Partial<Fact>,
    corrected: { ...Object.fromEntries(removed.map((field) => [field, undefined])), ...only(true) } as Partial<Fact>,
    origin: written && parseOrigin(line?.origin),
    isTeams: line !== undefined && (written === undefined || corrected.length > 0),
    isDeleted: line === undefined,
  };
}

/** The fields that a fact can do without, with their names in an `Application`. */
const removable: Partial<Record<keyof FactLine, string>> = {
  rate: 'rate',
  java: 'isJava',
  launch: 'launchMs',
  startup: 'startupMs',
  startupAtMost: 'startupMsMax',
};

/** Converts the fields of a line to those of an `Application`. */
function valuesOf(line: FactLine): object {
  const { need, port, protocol, role, container, rate, client, shutdown, keepsConnections } = line;
  const ms = (text: string | undefined) => (text === undefined ? undefined : parseDuration(text));
  const values = {
    need,
    port,
    protocol,
    role,
    container,
    rate: rate && Number.parseFloat(rate) / (rate.endsWith('h') ? 3600 : rate.endsWith('m') ? 60 : 1),
    client: typeof client === 'string' ? { like: client } : client,
    isJava: line.java,
    launchMs: ms(line.launch),
    onSigterm: line.onSigterm,
    startupMs: ms(line.startup),
    startupMsMax: ms(line.startupAtMost),
    shutdown:
      (shutdown ?? keepsConnections) === undefined
        ? undefined
        : { ms: ms(shutdown) ?? 0, keepsConnections: keepsConnections ?? false },
    cpuMsPerRequest: ms(line.cpuPerRequest),
    latencyMs: ms(line.latency),
  };
  return Object.fromEntries(Object.entries(values).filter(([, value]) => value !== undefined));
}
