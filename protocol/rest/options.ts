/** The options of a request, read from its query as Kubernetes converts them. */

import { forbidden, invalid, notSupported, tooLong } from '../kubernetes/field-errors.ts';
import { failure } from '../kubernetes/status.ts';
import type { DeleteOptions, ObjectList, WriteOptions } from '../messages/api.ts';
import { isTrue } from './request-attributes.ts';
import { StatusError } from './status-error.ts';

/** Reads an integer. @throws StatusError for anything else */
export function integerOption(query: URLSearchParams, name: string): number | undefined {
  const text = query.get(name);
  if (text === null || text === '') return undefined;
  if (/^[+-]?\d+$/.test(text) && Math.abs(Number(text)) <= Number.MAX_SAFE_INTEGER) return Number(text);
  const problem = /^[+-]?\d+$/.test(text) ? 'value out of range' : 'invalid syntax';
  throw new StatusError(failure.badRequest(`strconv.ParseInt: parsing ${JSON.stringify(text)}: ${problem}`));
}

/** The options of a list or watch in a message. Only those that the client sent are present. */
export type ListOptions = Pick<
  ObjectList['body'],
  'labelSelector' | 'fieldSelector' | 'limit' | 'continue' | 'resourceVersion' | 'resourceVersionMatch'
>;

const matches: readonly string[] = ['Exact', 'NotOlderThan'];

/** Reads the options of a list. @throws StatusError */
export function listOptions(query: URLSearchParams): ListOptions {
  if (query.has('sendInitialEvents')) refuseListOption('sendInitialEvents', 'sendInitialEvents is forbidden for list');
  return selectionOptions(query);
}

/** Refuses a list or watch. @throws StatusError */
function refuseListOption(field: string, detail: string): never {
  throw new StatusError(failure.invalid('ListOptions.meta.k8s.io', '', [forbidden(field, detail)]));
}

/** Reads the options that lists and watches share. @throws StatusError */
function selectionOptions(query: URLSearchParams): ListOptions {
  const options: ListOptions = {};
  for (const name of ['labelSelector', 'fieldSelector', 'continue', 'resourceVersion'] as const) {
    const value = query.get(name);
    if (value) options[name] = value;
  }
  const limit = integerOption(query, 'limit');
  if (limit !== undefined && limit > 0) options.limit = limit;
  const match = query.get('resourceVersionMatch');
  if (match) {
    if (!matches.includes(match)) invalidOption('ListOptions', 'resourceVersionMatch', match, [...matches, '']);
    options.resourceVersionMatch = match as 'Exact';
  }
  return options;
}

/** Reads the options of a watch. @throws StatusError */
export function watchOptions(query: URLSearchParams) {
  const timeoutSeconds = integerOption(query, 'timeoutSeconds');
  const sendInitialEvents = query.get('sendInitialEvents');
  const options = selectionOptions(query);
  const { resourceVersionMatch } = options;
  if (sendInitialEvents !== null && resourceVersionMatch !== 'NotOlderThan') {
    const detail = 'sendInitialEvents requires setting resourceVersionMatch to NotOlderThan';
    refuseListOption('resourceVersionMatch', detail);
  }
  if (sendInitialEvents === null && resourceVersionMatch !== undefined) {
    const detail = 'resourceVersionMatch is forbidden for watch unless sendInitialEvents is provided';
    refuseListOption('resourceVersionMatch', detail);
  }
  return {
    ...options,
    ...(isTrue(query.get('allowWatchBookmarks')) && { allowWatchBookmarks: true }),
    ...(sendInitialEvents !== null && { sendInitialEvents: isTrue(sendInitialEvents) }),
    ...(timeoutSeconds !== undefined && timeoutSeconds > 0 && { timeoutSeconds }),
  };
}

const validations = ['Ignore', 'Strict', 'Warn'];
/** Maximum length of a field manager (`ValidateFieldManager`). */
const maxManagerLength = 128;

/** Reads the options of a write. The default field manager is the client's program. @throws StatusError */
export function writeOptions(query: URLSearchParams, userAgent: string | undefined, kind: string): WriteOptions {
  const validation = query.get('fieldValidation') || 'Warn';
  if (!validations.includes(validation)) invalidOption(kind, 'fieldValidation', validation, ['', ...validations]);
  return {
    fieldManager: fieldManager(query, userAgent, kind),
    fieldValidation: validation as 'Strict',
    ...(isDryRun(query.getAll('dryRun'), kind) && { dryRun: true }),
  };
}

function fieldManager(query: URLSearchParams, userAgent: string | undefined, kind: string): string {
  const named = query.get('fieldManager');
  if (named) {
    if (named.length > maxManagerLength) {
      const problem = tooLong('fieldManager', maxManagerLength);
      throw new StatusError(failure.invalid(`${kind}.meta.k8s.io`, '', [problem]));
    }
    return named;
  }
  // As `prefixFromUserAgent`: up to the first slash, without unprintable characters.
  const [program = ''] = (userAgent ?? '').split('/');
  return program.replaceAll(/\p{C}/gu, '').slice(0, maxManagerLength) || 'unknown';
}

/** Reads `dryRun`. @throws StatusError for any value except `All` */
function isDryRun(values: readonly unknown[], kind: string): boolean {
  if (values.some((value) => value !== 'All')) invalidOption(kind, 'dryRun', values, ['All']);
  return values.length > 0;
}

function invalidOption(kind: string, field: string, value: unknown, allowed: readonly string[]): never {
  throw new StatusError(failure.invalid(`${kind}.meta.k8s.io`, '', [notSupported(field, value, allowed)]));
}

const policies = ['Foreground', 'Background', 'Orphan'];

/** Reads the options of a deletion from the body, or from the query if there is no body. @throws StatusError */
export function deleteOptions(
  body: Readonly<Record<string, unknown>> | undefined,
  query: URLSearchParams,
): DeleteOptions {
  const rawOptions = body ?? fromQuery(query);
  const { gracePeriodSeconds, propagationPolicy, orphanDependents, preconditions, dryRun } = rawOptions;
  const options: DeleteOptions = {};
  if (typeof gracePeriodSeconds === 'number') options.gracePeriodSeconds = gracePeriodSeconds;
  if (propagationPolicy !== undefined && orphanDependents !== undefined) refuseBoth(propagationPolicy);
  if (orphanDependents === true) options.propagationPolicy = 'Orphan';
  if (orphanDependents === false) options.propagationPolicy = 'Background';
  if (typeof propagationPolicy === 'string') {
    if (!policies.includes(propagationPolicy)) {
      invalidOption('DeleteOptions', 'propagationPolicy', propagationPolicy, [...policies, 'nil']);
    }
    options.propagationPolicy = propagationPolicy as 'Orphan';
  }
  if (typeof preconditions === 'object' && preconditions !== null) options.preconditions = preconditions;
  if (isDryRun(Array.isArray(dryRun) ? dryRun : [], 'DeleteOptions')) options.dryRun = true;
  return options;
}

function refuseBoth(policy: unknown): never {
  const problem = 'orphanDependents and deletionPropagation cannot be both set';
  throw new StatusError(
    failure.invalid('DeleteOptions.meta.k8s.io', '', [invalid('propagationPolicy', policy, problem)]),
  );
}

function fromQuery(query: URLSearchParams): Readonly<Record<string, unknown>> {
  const grace = integerOption(query, 'gracePeriodSeconds');
  const policy = query.get('propagationPolicy');
  const orphan = query.get('orphanDependents');
  return {
    dryRun: query.getAll('dryRun'),
    ...(grace !== undefined && { gracePeriodSeconds: grace }),
    ...(policy && { propagationPolicy: policy }),
    ...(orphan !== null && { orphanDependents: isTrue(orphan) }),
  };
}

/** Reads `timeout`, a duration in Go's format, in ms; undefined if there is none. @throws StatusError */
export function timeoutOption(query: URLSearchParams): number | undefined {
  const text = query.get('timeout');
  if (!text) return undefined;
  const parts = [...text.matchAll(/(\d+(?:\.\d+)?)(ms|s|m|h)/gy)];
  if (parts.length === 0 || parts.map(([match]) => match).join('') !== text) {
    throw new StatusError(
      failure.badRequest(
        `invalid timeout specified in the request URL - time: invalid duration ${JSON.stringify(text)}`,
      ),
    );
  }
  const unitMs: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000 };
  return parts.reduce((sum, [, count, unit]) => sum + Number(count) * (unitMs[unit ?? ''] ?? 0), 0);
}
