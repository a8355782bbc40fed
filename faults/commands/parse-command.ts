/** Parses fault commands from outside: checks every field, and names the first that is wrong. */

import { findByAnyName } from '../../protocol/kubernetes/resources.ts';
import { type AimForm, type FaultDefinition, parameterFormats, registryFailures } from '../fault-definition.ts';
import { FaultError } from '../fault-error.ts';
import { checkFields, type FieldFormat, fieldFormats, makeRequired } from '../field-formats.ts';
import { type FaultKind, faultCatalog, faultKinds, formOf } from '../kinds/fault-catalog.ts';
import { parsePods } from '../parse-target.ts';
import type { FaultCommand, FaultSpec } from './fault-command.ts';
import { suggestFault } from './suggest-fault.ts';

type Fields = Readonly<Record<string, FieldFormat>>;

/** The plural of a custom kind with its group, which always has a dot. */
const customResource = /^[a-z0-9-]+\.[a-z0-9-]+\.[a-z0-9.-]+$/;

const resource: FieldFormat = {
  isValid: (value) => typeof value === 'string' && (findByAnyName(value) !== undefined || customResource.test(value)),
  description: 'a resource such as pods or widgets.example.com',
};

const targetFields: Readonly<Record<AimForm, Fields>> = {
  links: {
    a: makeRequired(fieldFormats.places),
    b: makeRequired(fieldFormats.places),
    oneWay: fieldFormats.flag,
    pods: fieldFormats.foundPods,
  },
  messages: {
    from: fieldFormats.text,
    to: fieldFormats.text,
    message: fieldFormats.text,
    resource,
    between: fieldFormats.pair,
    oneWay: fieldFormats.flag,
    pods: fieldFormats.foundPods,
    share: fieldFormats.share,
    skip: fieldFormats.count,
    count: fieldFormats.count,
  },
  target: { whom: makeRequired(fieldFormats.text), container: fieldFormats.text },
  cloud: { zone: fieldFormats.text, group: fieldFormats.text },
  zone: { zone: makeRequired(fieldFormats.text) },
  registry: {
    is: makeRequired({
      isValid: (value) => registryFailures.some((one) => one === value),
      description: `one of ${registryFailures.join(', ')}`,
    }),
  },
  client: { client: makeRequired(fieldFormats.text) },
};
/** The fields of a client in a pod. */
const podClientFields: Fields = { ...targetFields.target, pods: fieldFormats.foundPods };

const kindFormat: FieldFormat = { isValid: () => true, description: 'a kind of fault', isNeeded: true };
/** Characters that are valid in a subject's token, since IDs also appear in traces and on command lines. */
const idFormat: FieldFormat = {
  isValid: (value) => typeof value === 'string' && /^[\w-]{1,64}$/.test(value),
  description: 'up to 64 letters, digits, "-" and "_"',
};

function fieldsOf(kind: FaultKind, fault: object): Fields {
  const target = formOf(kind) === 'client' && 'whom' in fault ? podClientFields : targetFields[formOf(kind)];
  return { kind: kindFormat, ...target, ...parameterFields(faultCatalog[kind]) };
}

function parameterFields({ parameters }: FaultDefinition): Fields {
  const fields = Object.entries(parameters).map(([name, { format, isNeeded }]): [string, FieldFormat] => {
    return [name, isNeeded ? makeRequired(parameterFormats[format]) : parameterFormats[format]];
  });
  return Object.fromEntries(fields);
}

/** Parses the kind of a fault. @throws FaultError */
export function parseFaultKind(kind: unknown): FaultKind {
  if (typeof kind === 'string' && Object.hasOwn(faultCatalog, kind)) return kind as FaultKind;
  const close = typeof kind === 'string' ? suggestFault(kind, faultKinds) : undefined;
  const what = kind === undefined ? 'is missing' : `there is no kind ${JSON.stringify(kind)}`;
  throw new FaultError('fault.kind', what, close ?? `the kinds are ${faultKinds.join(', ')}`);
}

/** Parses a fault, and returns it in the form that every host understands. @throws FaultError */
export function parseFault(value: unknown): FaultSpec {
  const kind = parseFaultKind(Object(value).kind);
  const { client, ...others } = value as Record<string, unknown>;
  const isOfPods = formOf(kind) === 'client' && typeof client === 'string' && parsePods(client) !== undefined;
  if (client !== undefined && !isOfPods && 'container' in others)
    throw new FaultError(
      'fault.container',
      `${client} is outside the cluster, and has no container`,
      'name a pod: pod/NAME',
    );
  const fault = isOfPods ? { ...others, whom: client } : withLinkFields(formOf(kind), value as typeof others);
  checkFields('fault', fault, fieldsOf(kind, fault));
  checkCombination(fault as FaultSpec);
  return fault as FaultSpec;
}

/** Rewrites a link that is written as in a story: `a` and `b` for a fault of links, `between` for one of messages. */
function withLinkFields(form: AimForm, fault: Readonly<Record<string, unknown>>): object {
  if (
    (form !== 'links' && form !== 'messages') ||
    (form === 'links' ? 'a' in fault && 'b' in fault : 'between' in fault)
  )
    return fault;
  const { whom, a, b, between, from, to, ...rest } = fault;
  const link = (ends: readonly unknown[], unused: readonly unknown[], more = {}) => {
    // What remains is refused by its name.
    if (unused.some((field) => field !== undefined) || ends.length !== 2) return fault;
    const [one = '*', other = '*'] = ends;
    return { ...rest, ...(form === 'links' ? { a: one, b: other } : { between: [one, other] }), ...more };
  };
  if (whom !== undefined) return link([whom, from], [a, b, between, to, fault.kind === 'cut' ? undefined : from]);
  if (a !== undefined) return link([a, b], [between, from, to]);
  if (Array.isArray(between)) return link(between, [b, from, to]);
  return form === 'links' && (from ?? to) !== undefined ? link([from, to], [b, between], { oneWay: true }) : fault;
}

/** Parses a command. A command without an ID gets one from `makeId`. @throws FaultError */
export function parseFaultCommand(value: unknown, makeId: (fault: FaultSpec) => string): FaultCommand {
  const command = Object(value) as { readonly fault?: unknown };
  const fault = parseFault(command.fault);
  const { fault: _, ...rest } = command;
  checkFields('command', rest, {
    id: idFormat,
    by: fieldFormats.text,
    at: fieldFormats.ms,
    forMs: fieldFormats.lastingMs,
    isForever: fieldFormats.flag,
    isLeased: fieldFormats.flag,
    counter: fieldFormats.text,
  });
  const { id, by = 'somebody', at = Date.now(), forMs, isForever, isLeased, counter } = rest as Partial<FaultCommand>;
  if (forMs !== undefined && isForever === true) {
    throw new FaultError('command.isForever', 'cannot be combined with forMs', 'give one of them');
  }
  return {
    id: id ?? makeId(fault),
    fault,
    by,
    at,
    ...(forMs !== undefined && { forMs }),
    ...(isForever === true && { isForever }),
    ...(isLeased === true && forMs !== undefined && { isLeased }),
    ...(counter !== undefined && { counter }),
  };
}

/** Checks the rules that concern several fields. @throws FaultError */
function checkCombination(fault: FaultSpec): void {
  checkParameters(fault.kind, fault);
  if ('oneWay' in fault && !('a' in fault) && !('between' in fault)) {
    throw new FaultError('fault.oneWay', 'only applies to a link', 'give its two ends as between');
  }
}

/** Checks the parameters of a fault, each and together. Other fields are ignored. @throws FaultError */
export function checkParameters(kind: FaultKind, fault: object): void {
  const definition = faultCatalog[kind];
  const { parameters, needsParameters, exclusive } = definition;
  const given = Object.fromEntries(Object.entries(fault).filter(([name]) => Object.hasOwn(parameters, name)));
  if (needsParameters && Object.keys(given).length === 0) {
    const fix = `add ${listNames(Object.keys(parameters))}`;
    throw new FaultError('fault', `a ${kind} does nothing without parameters`, fix);
  }
  checkFields('fault', given, parameterFields(definition));
  if (exclusive === undefined) return;
  const [one, other, why] = exclusive;
  if (one in given && other in given) throw new FaultError(`fault.${other}`, why, 'remove one of them');
}

/** Lists alternatives: `a, b or c`. */
function listNames(names: readonly string[]): string {
  return `${names.slice(0, -1).join(', ')} or ${names.at(-1)}`;
}
