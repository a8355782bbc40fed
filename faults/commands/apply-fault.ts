/** Applies faults to the actors of one engine: in live clusters, in stories, and in reruns with a change. */

import { ownField } from '../../protocol/copy-object.ts';
import { type ClusterInventory, completePattern, parseFaultTarget, readCloudPart } from '../cluster-inventory.ts';
import type { ActiveFault, FaultContext, FaultTiming } from '../fault-context.ts';
import { type AimedAt, type AimForm, messageFields, misfitOf, optionName } from '../fault-definition.ts';
import { FaultError } from '../fault-error.ts';
import {
  type FaultLink,
  type FaultTarget,
  isAppContainers,
  isPlace,
  isPod,
  type NamedTarget,
} from '../fault-target.ts';
import { type FaultKind, faultCatalog, formOf } from '../kinds/fault-catalog.ts';
import { isAddressPattern } from '../parse-target.ts';
import { checkPodClients } from '../pod-client-faults.ts';
import type { FaultSpec, FaultSpecOf, LinkSpec, TargetFields } from './fault-command.ts';
import { checkHollowTargets } from './hollow-targets.ts';

/** A fault with its target as data. */
export interface AimedFault {
  readonly kind: FaultKind;
  readonly aimedAt: AimedAt[AimForm];
  readonly parameters: object;
}

/** Applies a fault. @throws FaultError; then nothing was done */
export function applyFault(
  context: FaultContext,
  { kind, aimedAt, parameters }: AimedFault,
  timing: FaultTiming,
): ActiveFault {
  checkHollowTargets(context, kind, aimedAt, parameters);
  return faultCatalog[kind].apply(context, aimedAt as never, parameters as never, timing);
}

type TargetReaders = {
  readonly [Form in AimForm]: (inventory: ClusterInventory, fields: TargetFields[Form]) => AimedAt[Form];
};

/** Reads what a command aims at, for each form. */
const readers: TargetReaders = {
  links: (inventory, link) => readLink(inventory, link, ['fault.a', 'fault.b']),
  messages(inventory, { from, to, between, oneWay = false, pods = {}, ...choice }) {
    // An address selects senders or receivers directly. Any other target is one end of a one-way link.
    const [sender, receiver] = [from, to].map((end) =>
      between !== undefined || end === undefined || isAddressPattern(inventory.cluster, end) ? undefined : end,
    );
    const link =
      between !== undefined
        ? readLink(inventory, { a: between[0], b: between[1], oneWay, pods }, ['fault.between[0]', 'fault.between[1]'])
        : (sender ?? receiver) &&
          readLink(inventory, { a: sender ?? '*', b: receiver ?? '*', oneWay: true, pods }, ['fault.from', 'fault.to']);
    return {
      ...selectFields(choice, messageFields),
      ...(from !== undefined && sender === undefined && { from: completePattern(inventory, from, 'fault.from') }),
      ...(to !== undefined && receiver === undefined && { to: completePattern(inventory, to, 'fault.to') }),
      ...(link && { link }),
    };
  },
  target(inventory, { whom, container }) {
    const target = parseFaultTarget(inventory, whom, 'fault.whom');
    return isPod(target) ? { ...target, container } : target;
  },
  registry: (_, { is }) => is,
  cloud: readCloudPart,
  zone: (inventory, { zone }) => ({ zone, ...readCloudPart(inventory, { zone }) }),
  client(inventory, fields) {
    if ('client' in fields) return fields.client;
    const { whom, container, pods } = fields;
    const target = checkPodClients(parseFaultTarget(inventory, whom, 'fault.whom'), whom);
    const addresses = ownField(pods, whom);
    return isPod(target) ? { ...target, container, ...(addresses && { addresses }) } : target;
  },
};

function readLink(
  inventory: ClusterInventory,
  { a, b, oneWay = false, pods = {} }: LinkSpec,
  [fieldA, fieldB]: readonly [string, string],
): FaultLink {
  const readEnd = (places: LinkSpec['a'], field: string) =>
    [places].flat().map((title): NamedTarget => {
      const target = parseFaultTarget(inventory, title, field);
      const addresses = ownField(pods, title);
      return { title, target: addresses !== undefined && isPod(target) ? { ...target, addresses } : target };
    });
  const from = readEnd(a, fieldA);
  const to = readEnd(b, fieldB);
  return oneWay ? { from, to } : { between: [from, to] };
}

/** Reads the target of a fault in a command. @throws FaultError for an unknown name */
export function readFault(inventory: ClusterInventory, fault: FaultSpec): AimedFault {
  const { kind } = fault;
  const { parameters } = faultCatalog[kind];
  const read = readers[formOf(kind)] as TargetReaders['target'];
  const aimedAt = read(inventory, fault as FaultSpecOf<'crash'>);
  for (const [name, parameter] of Object.entries(parameters)) {
    const { notForMachines, forPods } = parameter;
    if (!(name in fault)) continue;
    const misfit = forPods && misfitOf(parameter, isAppContainers(aimedAt as FaultTarget));
    if (misfit !== undefined)
      throw new FaultError(`fault.${name}`, `--${optionName(name)} ${misfit}`, 'remove it, or choose another target');
    if (notForMachines === undefined || !isPlace(aimedAt as FaultTarget)) continue;
    throw new FaultError(`fault.${name}`, `only applies to a process; ${notForMachines}`, 'remove it');
  }
  return { kind, aimedAt, parameters: selectFields(fault, Object.keys(parameters)) };
}

/** Returns the fields with these names. */
export function selectFields(fields: object, names: readonly string[]): object {
  return Object.fromEntries(Object.entries(fields).filter(([name]) => names.includes(name)));
}

/**
 * Returns whether a fault is over as soon as it is applied, in a cluster that starts crashed processes again. The result
 * is the same on every host.
 */
export function isInstant({ kind, aimedAt }: AimedFault): boolean {
  const { endedBy } = faultCatalog[kind];
  // A machine without power stays off.
  return endedBy === 'nothing' || (endedBy === 'restart' && !isPlace(aimedAt as FaultTarget));
}
