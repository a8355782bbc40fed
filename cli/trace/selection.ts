/** The options that select records of a trace, for `troupe trace cat`, `troupe trace grep` and `troupe trace export`. */

import { findByAnyName, resourceKinds } from '../../protocol/kubernetes/resources.ts';
import { closestWord } from '../../protocol/spelling.ts';
import { escapeToken } from '../../protocol/subjects.ts';
import { type ActorNames, UnknownNameError } from '../../replay/actor-names.ts';
import type { CauseId } from '../../trace/causality.ts';
import type { TraceHeader } from '../../trace/format/header.ts';
import { kindNamed, type ObjectQuery } from '../../trace/object-mentions.ts';
import type { RecordQuery } from '../../trace/record-filter.ts';
import { badValue, UsageError } from '../shared/arguments.ts';
import { option, under } from '../shared/cli-command.ts';
import { repeatedValues } from '../shared/repeated-options.ts';
import { subjectPatterns } from '../shared/subject-patterns.ts';
import { parseDurationOption } from './units.ts';

/** The options. */
export const selectionArgs = under('filter', {
  subject: option('PATTERN', 'Only records of pod/web, service/web, node/n1 or these addresses; may be repeated'),
  type: option('TYPE', "Only messages of this type, such as 'pod.*'; may be repeated"),
  object: option('KIND/NAME', 'Only messages about an API object: pod/web, pods/default/web, deploy/x, node'),
  namespace: option('NAME', 'The namespace of --object (default: any)', { alias: 'n' }),
  start: option('TIME', 'Only from this time on: 90s into the trace, or 2026-01-01T00:01:30Z'),
  until: option('TIME', 'Only up to this time'),
  cause: option('ID', 'Only the effects of this message or timer'),
  why: option('ID', 'Only this message and its causes'),
});

/** The values of these options. */
export type SelectionArgs = { readonly [Name in keyof typeof selectionArgs]?: string | undefined };

/** What relative times, short addresses and the names of pods refer to. */
export interface TraceBase {
  /** The time at which the trace begins, in ms since the Unix epoch. */
  readonly beginMs: number;
  readonly header: TraceHeader | undefined;
  readonly names: ActorNames;
}

/** Returns the query for records; `rawArgs` has the repeated options. @throws UsageError */
export function parseRecordQuery(args: SelectionArgs, rawArgs: readonly string[], base: TraceBase): RecordQuery {
  const { beginMs } = base;
  if (args.namespace !== undefined && args.object === undefined) {
    throw new UsageError('--namespace needs --object', 'add --object KIND/NAME');
  }
  return {
    ...(args.start !== undefined && { fromMs: parseMoment('start', args.start, beginMs) }),
    ...(args.until !== undefined && { toMs: parseMoment('until', args.until, beginMs) }),
    subjects: repeatedValues(rawArgs, 'subject').flatMap((subject) => parseSubject(subject, base)),
    types: repeatedValues(rawArgs, 'type'),
    ...(args.object !== undefined && { object: parseObjectQuery(args.object, args.namespace) }),
  };
}

/** Returns the patterns for a subject, or for the name of a pod, Service or node. @throws UsageError */
export function parseSubject(text: string, { header, names }: Omit<TraceBase, 'beginMs'>): string[] {
  try {
    return names.subjectsOf(text).flatMap((subject) => subjectPatterns(header?.cluster?.name, subject));
  } catch (error) {
    throw error instanceof UnknownNameError ? new UsageError(error.message, error.fix) : error;
  }
}

/** Parses a time after the beginning, or a date with a time. @throws UsageError */
export function parseMoment(option: string, text: string, beginMs: number): number {
  if (!/^\d{4}-/.test(text)) return beginMs + parseDurationOption(option, text);
  const ms = Date.parse(text);
  if (!Number.isNaN(ms)) return ms;
  throw badValue(option, 'a duration or a time', text, 'write, for example, 90s or 2026-01-01T00:01:30Z');
}

/** Parses the object in `pod/web`, `pods/default/web`, `deploy/x` or `nodes`. @throws UsageError */
function parseObjectQuery(text: string, namespaceOption?: string): ObjectQuery {
  const [kindName = '', ...path] = text.split('/');
  if (path.length > 2 || path.includes('')) {
    throw badValue('object', 'KIND/NAME', text, 'write, for example, pod/web or pod/default/web');
  }
  const [namespace, name] = path.length === 2 ? path : [namespaceOption, path[0]];
  if (path.length === 2 && namespaceOption !== undefined && namespaceOption !== namespace) {
    throw new UsageError(`--object ${text} is not in namespace ${namespaceOption}`, 'omit --namespace');
  }
  const kind = parseKind(kindName);
  const isPlaced = namespace !== undefined && findByAnyName(kindName)?.namespaced !== false;
  return { kind, ...(isPlaced && { namespace }), ...(name !== undefined && { name }) };
}

/** Finds a kind by its name. @throws UsageError */
function parseKind(name: string): ObjectQuery['kind'] {
  const kind = kindNamed(name);
  if (kind !== undefined) return kind;
  const close = closestWord(
    name,
    resourceKinds.flatMap(({ resource, singular, shortNames }) => [singular, resource, ...shortNames]),
  );
  const custom = 'write a custom resource as --object widgets.example.com/NAME';
  throw new UsageError(
    `there is no kind "${name}"`,
    close === undefined ? custom : `did you mean "${close}"? Otherwise ${custom}`,
  );
}

/** Parses a message id as printed in a listing. The name of the cluster can be left out. @throws UsageError */
export function parseCauseId(option: string, text: string, { header, names }: TraceBase): CauseId {
  const [, from, seq] = /^(.+)#(\d+)$/.exec(names.withUids(text)) ?? [];
  if (from === undefined) {
    throw badValue(option, 'a message id', text, 'copy one from the listing, such as c.master.apiserver.0#12');
  }
  const cluster = header?.cluster === undefined ? undefined : `${escapeToken(header.cluster.name)}.`;
  const isShort = cluster !== undefined && /^(master|node|client|host)\./.test(from) && !from.startsWith(cluster);
  return { from: isShort ? cluster + from : from, seq: Number(seq) };
}
