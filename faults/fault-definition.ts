/**
 * What the definition of a fault consists of. The compiler asks for every part.
 *
 * The format of stories and its schema, the verbs of `troupe fault` with their options and help, the checks of both, and
 * what the live page offers follow from the definitions.
 */

import { certificates } from '../cluster/certificates/certificates.ts';
import type { CloudPart, ZonePart } from '../protocol/messages/cloud.ts';
import { apiErrors } from './api-errors.ts';
import { clientWriteFormat } from './client-write.ts';
import type { ActiveFault, FaultContext, FaultTiming } from './fault-context.ts';
import type { FaultLink, FaultTarget, PodClients } from './fault-target.ts';
import { type Assignments, type FieldFormat, fieldFormats } from './field-formats.ts';
import type { ImpactCounter, ImpactUnit } from './impact-counter.ts';

/** The definition of a fault. `Target` and `Values` are what its functions get. */
export interface FaultDefinition<
  Aim extends FaultAim = FaultAim,
  Parameters extends FaultParameters = FaultParameters,
  Target = never,
  Values = never,
> {
  /** What it does, in a sentence. */
  readonly says: string;
  readonly aim: Aim;
  readonly parameters: Parameters;
  /** Without any of its parameters it does nothing. */
  readonly needsParameters?: true;
  /** Two parameters that exclude each other, and why. */
  readonly exclusive?: readonly [one: keyof Values & string, other: keyof Values & string, why: string];
  /** Applies it. @throws FaultError; then nothing was done */
  apply(context: FaultContext, target: Target, parameters: Values, timing: FaultTiming): ActiveFault;
  /** Describes it in a few words, with those for its target: `slow messages from node.n7.> by 200ms`. */
  describe(parameters: Values, target: string): string;
  /** Describes it for names that follow; by default as above without the target. */
  heading?(parameters: Values): string;
  /**
   * What ends it: `heal`, `restart`, or a `registry` that is available again. `nothing` has to if it is over as soon as it
   * is applied. Except in a story, what watches over a process restarts it at once.
   */
  readonly endedBy: 'heal' | 'restart' | 'registry' | 'nothing';
  /** A step of a story applies it once to each pod, and not to each of its containers. */
  readonly isOfWholePod?: true;
  /** It breaks nothing: it ends what broke before. */
  readonly isRepair?: true;
  /** Only an action of the user ends what it does, so exploring leaves it out. */
  readonly needsRepair?: true;
  /** What its impact is counted in. */
  readonly impact: ImpactUnit;
  /** Counts the impact, where that is more than the messages, processes and machines that it affects. */
  measure?(context: FaultContext, target: Target, parameters: Values): ImpactCounter;
  /** Why a story stops where the target has nothing to affect. Without it, the story goes on. */
  readonly missing?: string;
  /** The button of the live page that injects it. The page offers no fault without one. */
  readonly button?: FaultButton<keyof Values & string>;
  /** Command lines for the help, after `troupe fault`. */
  readonly examples: readonly [string, ...string[]];
  /** Options that users look for here, and what to use instead. */
  readonly otherOptions?: Readonly<Record<string, OtherOption>>;
}

/** Defines a fault. */
export function defineFault<const Aim extends FaultAim, const Parameters extends FaultParameters>(
  definition: FaultDefinition<Aim, Parameters, AimedAt[FormOf<Aim>], ParameterValues<Parameters>>,
): typeof definition {
  return definition;
}

/** What a fault can aim at, with the form in which it is written. */
export const faultAims = {
  links: { form: 'links' },
  messages: { form: 'messages', noun: 'messages' },
  /** Requests to API servers. */
  requests: { form: 'messages', noun: 'requests' },
  'machines and processes': { form: 'target' },
  machines: { form: 'target' },
  /** The disks of machines, and the volumes of pods. */
  disks: { form: 'target' },
  /** Machines, and the containers of pods. */
  clocks: { form: 'target' },
  GPUs: { form: 'target', missing: 'no GPU driver is running' },
  'processes with files': { form: 'target', missing: 'no process has written anything' },
  'API servers': { form: 'target', missing: 'there is no API server' },
  programs: { form: 'target', missing: 'no program is running' },
  'unchanged programs': { form: 'target', missing: 'no program is running' },
  'add-ons': { form: 'target', missing: 'no add-on with this fault is running' },
  'the image registry': { form: 'registry' },
  'the cloud': { form: 'cloud' },
  zones: { form: 'zone' },
  /** Programs in pods that call the API, and in a live cluster the clients from outside. */
  clients: { form: 'client', missing: 'no program is running' },
} as const satisfies Record<string, { form: keyof AimedAt; noun?: string; missing?: string }>;
export type FaultAim = keyof typeof faultAims;
/** The form in which the target of a fault is written. */
export type AimForm = keyof AimedAt;
export type FormOf<Aim extends FaultAim> = (typeof faultAims)[Aim]['form'];
/** The aims whose target is written in a form. */
export type AimIn<Form extends AimForm> = {
  [Aim in FaultAim]: FormOf<Aim> extends Form ? Aim : never;
}[FaultAim];

/** Returns the fields of a fault that is written as its target alone: `crash: node-1`, `stockout: zone/a`. */
export function fieldsOfText(form: AimForm, text: string): Readonly<Record<string, string>> {
  if (form === 'registry') return { is: text };
  if (form === 'client') return { client: text };
  if (form === 'cloud' && text === 'everywhere') return {};
  return form === 'cloud' || form === 'zone' ? { zone: text.replace(/^zone\//, '') } : { whom: text };
}

/** How the image registry can fail. */
export const registryFailures = ['unavailable', 'silent'] as const;

/** How a file of a volume can be damaged. */
export const fileDamages = ['flip', 'truncate'] as const;

/** What a fault aims at, for each form. */
export interface AimedAt {
  readonly links: FaultLink;
  readonly messages: MessageChoice;
  readonly target: FaultTarget;
  readonly registry: (typeof registryFailures)[number];
  /** A part of the cloud. */
  readonly cloud: CloudPart;
  readonly zone: ZonePart;
  /** Pods, or an outside client's user or the program in its user agent, where `*` stands for any text. */
  readonly client: string | PodClients;
}

/** Some messages: those of a link, from an address, to one, of a type and so on. A field that is not set selects all. */
export interface MessageChoice {
  /** Address or pattern of the sender, with or without the cluster's token in front; or any other target. */
  readonly from?: string;
  /** Address or pattern of the receiver, or of the group that the message was sent to. */
  readonly to?: string;
  /** Type of the messages; `*` stands for any text. */
  readonly message?: string;
  /** Selects requests to an API server about this resource, by any of its names. */
  readonly resource?: string;
  /** The part of the messages that is chosen at random: `5%`. */
  readonly share?: string;
  /** Lets this many messages pass first. With several hosts, the command needs a `counter`. */
  readonly skip?: number;
  /** The same for all links of one step of a story, whose delays do not add up. */
  readonly group?: number;
  /** Affects no more than this many messages in the whole cluster. */
  readonly count?: number;
  readonly link?: FaultLink | undefined;
}

/** The fields that choose some messages of a link. */
export const messageFields = [
  'message',
  'resource',
  'share',
  'skip',
  'count',
] as const satisfies readonly (keyof MessageChoice)[];

/** The format of a parameter's value, with the placeholder that a command's help shows for it. */
interface ParameterFormat extends FieldFormat {
  readonly hint: string;
}

/** The formats of parameters. */
export const parameterFormats = {
  span: { ...fieldFormats.span, hint: 'TIME' },
  byteRate: { ...fieldFormats.byteRate, hint: 'BYTES/s' },
  drift: { ...fieldFormats.drift, hint: 'PPM' },
  share: { ...fieldFormats.share, hint: 'PERCENT' },
  text: { ...fieldFormats.text, hint: 'TEXT' },
  assignments: { ...fieldFormats.assignments, hint: 'NAME=VALUE,...' },
  yes: { isValid: (value) => value === true, description: 'true, or omit it', hint: '' },
  error: {
    isValid: (value) => apiErrors.some((error) => error === value),
    description: `one of ${apiErrors.join(', ')}`,
    hint: 'CODE',
  },
  certificate: {
    isValid: (value) => typeof value === 'string' && Object.hasOwn(certificates, value),
    description: `one of ${Object.keys(certificates).join(', ')}`,
    hint: 'NAME',
  },
  count: {
    isValid: (value) => fieldFormats.count.isValid(value) && value !== 0,
    description: 'a whole number, 1 or more',
    hint: 'N',
  },
  damage: {
    isValid: (value) => fileDamages.some((damage) => damage === value),
    description: fileDamages.join(' or '),
    hint: 'KIND',
  },
  clientWrite: { ...clientWriteFormat, hint: 'WRITE' },
} as const satisfies Record<string, ParameterFormat>;

/** A parameter of a fault. It is written the same way everywhere; on a command line its name has hyphens. */
export interface FaultParameter {
  readonly format: keyof typeof parameterFormats;
  readonly says: string;
  readonly isNeeded?: true;
  readonly example?: string;
  /** For a parameter of processes: why a machine does not have it. */
  readonly notForMachines?: string;
  /** Whether it needs a pod as its target, or cannot have one. */
  readonly forPods?: 'only' | 'never';
}

type FaultParameters = Readonly<Record<string, FaultParameter>>;

/** The formats whose values are not just any text. */
interface FormatValues {
  readonly yes: true;
  readonly error: (typeof apiErrors)[number];
  readonly assignments: Assignments;
  readonly count: number;
  readonly damage: (typeof fileDamages)[number];
}

type ParameterValue<Parameter extends FaultParameter> = Parameter['format'] extends keyof FormatValues
  ? FormatValues[Parameter['format']]
  : string;
type NeededNames<Parameters> = {
  [Name in keyof Parameters]: Parameters[Name] extends { isNeeded: true } ? Name : never;
}[keyof Parameters];

/** The values of parameters. */
export type ParameterValues<Parameters extends FaultParameters> = {
  [Name in NeededNames<Parameters>]: ParameterValue<Parameters[Name]>;
} & {
  [Name in Exclude<keyof Parameters, NeededNames<Parameters>>]?: ParameterValue<Parameters[Name]>;
};

/** Returns why a parameter does not fit a target that is, or is not, the containers of a pod. */
export function misfitOf({ forPods }: FaultParameter, isOfPod: boolean): string | undefined {
  if (forPods === (isOfPod ? 'never' : 'only')) return isOfPod ? 'does not apply to a pod' : 'only applies to a pod';
  return undefined;
}

/** Returns the name of a fault or a parameter on a command line: `tearsWrites` becomes `tears-writes`. */
export function optionName(name: string): string {
  return name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}

/** What can be selected in the live page and have a fault. */
export type BreakablePart = 'node' | 'pod' | 'replica' | 'API server';

/** A button of the live page. */
interface FaultButton<Parameter extends string> {
  readonly name: string;
  readonly for: readonly BreakablePart[];
  readonly parameters: Readonly<Partial<Record<Parameter, string>>>;
}

/** An option that a fault does not have. */
interface OtherOption {
  readonly says: string;
  readonly hint: string;
  readonly what: string;
  readonly fix: (value: string) => string;
}
