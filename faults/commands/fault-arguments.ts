/** Reads a fault as it is written after `troupe fault`: from words, or from options that were parsed already. */

import { parseDuration } from '../../protocol/flags.ts';
import { closestWord } from '../../protocol/spelling.ts';
import { type AimForm, fieldsOfText, optionName, parameterFormats, registryFailures } from '../fault-definition.ts';
import { FaultError } from '../fault-error.ts';
import { type FieldFormat, fieldFormats } from '../field-formats.ts';
import { type FaultKind, faultCatalog, faultKinds, formOf } from '../kinds/fault-catalog.ts';
import type { FaultSpec } from './fault-command.ts';
import { parseFault } from './parse-command.ts';
import { suggestFault } from './suggest-fault.ts';

/** The options and arguments of a command line, by their names. */
export type ParsedOptions = Readonly<Record<string, string | boolean | undefined>>;

/** How long a fault lasts; without either field it lasts as long as the command runs. */
export interface FaultDuration {
  readonly forMs?: number;
  readonly isForever?: boolean;
}

/** What a target consists of: arguments in their order, options with a value, and an option without one. */
interface TargetArguments {
  readonly places: readonly [string, ...string[]];
  readonly options?: readonly string[];
  readonly flag?: string;
  /** What is needed, for the error message when the first argument is missing. */
  readonly hint: string;
}

const placeHint = 'a target: a machine, a zone, a host, a component, pod/NAME or an address';
const selectorTexts = ['from', 'to', 'message', 'resource'] as const;

const targetArguments: Readonly<Record<AimForm, TargetArguments>> = {
  links: { places: ['a', 'b'], flag: 'one-way', hint: placeHint },
  messages: {
    places: ['a', 'b'],
    flag: 'one-way',
    options: [...selectorTexts, 'share', 'skip', 'count'],
    hint: placeHint,
  },
  target: { places: ['whom'], options: ['container'], hint: placeHint },
  registry: { places: ['is'], hint: registryFailures.join(' or ') },
  cloud: { places: ['zone'], options: ['group'], hint: 'a zone' },
  zone: { places: ['zone'], hint: 'a zone' },
  client: { places: ['client'], options: ['container'], hint: 'a client: pod/NAME, its user, or its program' },
};

/** Reads the words of a line such as `crash node-2 --for 5m`. @throws FaultError */
export function readFaultWords([name = '', ...words]: readonly string[]): { fault: FaultSpec } & FaultDuration {
  const kind = faultKinds.find((one) => optionName(one) === name);
  if (kind === undefined) {
    const names = faultKinds.map(optionName);
    const fix = suggestFault(name, names) ?? `use one of ${names.join(', ')}`;
    throw new FaultError('kind', `there is no fault "${name}"`, fix);
  }
  const options = readOptions(kind, words);
  return { fault: readFaultArguments(kind, options), ...readFaultDuration(options) };
}

function readOptions(kind: FaultKind, words: readonly string[]): ParsedOptions {
  const { parameters, otherOptions = {}, endedBy } = faultCatalog[kind];
  const { places, options = [], flag } = targetArguments[formOf(kind)];
  const isLasting = endedBy !== 'nothing';
  const isYes = ([, { format }]: [string, { format: string }]) => format === 'yes';
  const own = Object.entries(parameters);
  const flags = [flag, isLasting && 'forever', ...own.filter(isYes).map(([name]) => optionName(name))];
  const valued = [...own.filter((one) => !isYes(one)).map(([name]) => optionName(name)), ...Object.keys(otherOptions)];
  if (isLasting) valued.push('for');
  valued.push(...options);
  const read: Record<string, string | true> = {};
  const command = `troupe fault ${optionName(kind)}`;
  let place = 0;
  for (let i = 0; i < words.length; i++) {
    const word = words[i]!;
    const [, option, given] = /^--?([^=]+)(?:=(.*))?$/s.exec(word) ?? [];
    if (option === undefined) {
      const name = places[place++];
      if (name === undefined)
        throw new FaultError('fault', `${command} takes no "${word}"`, `write ${faultCatalog[kind].examples[0]}`);
      read[name] = word;
    } else if (flags.includes(option)) read[option] = true;
    else if (valued.includes(option)) {
      const value = given ?? words[++i];
      if (value === undefined) throw new FaultError(option, `--${option} needs a value`, `write one after --${option}`);
      read[option] = value;
    } else {
      const names = [...valued, ...flags.filter((one) => typeof one === 'string')].map((one) => `--${one}`);
      const close = closestWord(`--${option}`, names);
      const fix = close === undefined ? `use one of ${names.join(', ')}` : `did you mean "${close}"?`;
      throw new FaultError('fault', `${command} has no option "${word}"`, fix);
    }
  }
  return read;
}

/** Reads a fault from its arguments and options. @throws FaultError */
export function readFaultArguments(kind: FaultKind, parsed: ParsedOptions): FaultSpec {
  for (const [name, { what, fix }] of Object.entries(faultCatalog[kind].otherOptions ?? {}))
    if (parsed[name] !== undefined) throw new FaultError(name, what, fix(String(parsed[name])));
  const fault = { kind, ...readTarget(kind, parsed), ...readParameters(kind, parsed) };
  try {
    return parseFault(fault);
  } catch (error) {
    if (!(error instanceof FaultError)) throw error;
    throw new FaultError(error.field, `troupe fault ${optionName(kind)}: ${error.what}`, error.fix);
  }
}

/** Reads how long a fault lasts. @throws FaultError */
export function readFaultDuration({ for: span, forever }: ParsedOptions): FaultDuration {
  const forMs = span === undefined ? undefined : parseDuration(String(checkOption('for', span, fieldFormats.span)));
  if (forMs === 0)
    throw new FaultError('for', '--for 0 is too short', 'write how long the fault lasts, such as --for 60s');
  if (forMs !== undefined && forever === true)
    throw new FaultError('for', '--for and --forever cannot be combined', 'remove one of them');
  return { ...(forMs !== undefined && { forMs }), ...(forever === true && { isForever: true }) };
}

/** Reads the parameters of a fault from its options. @throws FaultError */
function readParameters(kind: FaultKind, parsed: ParsedOptions): Record<string, unknown> {
  const { parameters, needsParameters } = faultCatalog[kind];
  const values: Record<string, unknown> = {};
  for (const [name, { format, isNeeded }] of Object.entries(parameters)) {
    const option = optionName(name);
    const value = parsed[option];
    const isNumber = format === 'error' || (format === 'count' && /^\d+$/.test(String(value)));
    if (value !== undefined && value !== false)
      values[name] = checkOption(option, isNumber ? Number(value) : value, parameterFormats[format]);
    else if (isNeeded) throw missingArgument(kind, `--${option}`);
  }
  if (needsParameters && Object.keys(values).length === 0) {
    const options = Object.keys(parameters).map((name) => `--${optionName(name)}`);
    const what = `troupe fault ${kind} does nothing without options`;
    throw new FaultError('fault', what, `add one of ${options.join(', ')}`);
  }
  return values;
}

/** Checks the value of an option against its format, and returns it. @throws FaultError */
function checkOption<Value>(option: string, value: Value, format: FieldFormat): Value {
  if (format.isValid(value)) return value;
  throw new FaultError(option, `--${option} ${value} is not valid`, `write ${format.description}`);
}

/** Reads the target of a fault. @throws FaultError */
function readTarget(kind: FaultKind, parsed: ParsedOptions): Record<string, unknown> {
  const form = formOf(kind);
  if (form === 'messages') return readMessageSelector(parsed);
  const { places, hint } = targetArguments[form];
  const { a, b = '*', whom, container, client, is, zone, group } = parsed;
  if (form === 'cloud')
    return { ...(zone !== undefined && fieldsOfText(form, String(zone))), ...(group !== undefined && { group }) };
  if (!parsed[places[0]]) throw missingArgument(kind, hint);
  if (form === 'zone') return fieldsOfText(form, String(zone));
  if (form === 'links') return { a, b, ...(parsed['one-way'] === true && { oneWay: true }) };
  if (form === 'registry') return { is: checkRegistryFailure(kind, String(is)) };
  return { ...(form === 'client' ? { client } : { whom }), ...(container !== undefined && { container }) };
}

function checkRegistryFailure(kind: FaultKind, failure: string): string {
  if (registryFailures.some((one) => one === failure)) return failure;
  throw new FaultError('is', `troupe fault ${kind} takes no "${failure}"`, `write ${registryFailures.join(' or ')}`);
}

function readMessageSelector(parsed: ParsedOptions): Record<string, unknown> {
  const selector: Record<string, unknown> = {};
  if (parsed.a !== undefined) selector.between = [parsed.a, parsed.b ?? '*'];
  if (parsed['one-way'] === true) selector.oneWay = true;
  for (const name of selectorTexts) if (parsed[name] !== undefined) selector[name] = parsed[name];
  if (parsed.share !== undefined) selector.share = checkOption('share', parsed.share, fieldFormats.share);
  for (const name of ['skip', 'count'] as const) {
    const value = parsed[name];
    if (typeof value !== 'string') continue;
    if (!/^\d+$/.test(value))
      throw new FaultError(name, `--${name} must be a whole number, not "${value}"`, `write --${name} 3`);
    selector[name] = Number(value);
  }
  return selector;
}

function missingArgument(kind: FaultKind, name: string): FaultError {
  const [example] = faultCatalog[kind].examples;
  return new FaultError('fault', `troupe fault ${optionName(kind)} needs ${name}`, `write troupe fault ${example}`);
}
