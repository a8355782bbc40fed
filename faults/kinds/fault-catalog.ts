/** The list of all faults. Their definitions are in `kinds/`. */

import {
  type AimForm,
  type FaultDefinition,
  type FormOf,
  faultAims,
  type ParameterValues,
} from '../fault-definition.ts';
import { addonFaults } from './addons.ts';
import { certificateFaults } from './certificates.ts';
import { clientFaults } from './clients.ts';
import { cloudFaults } from './clouds.ts';
import { crashFaults } from './crashes.ts';
import { deviceFaults } from './devices.ts';
import { machineFaults } from './machines.ts';
import { messageFaults } from './messages.ts';
import { programFaults } from './programs.ts';
import { routeFaults } from './routes.ts';

const definitions = {
  ...crashFaults,
  ...messageFaults,
  ...routeFaults,
  ...machineFaults,
  ...deviceFaults,
  ...certificateFaults,
  ...programFaults,
  ...cloudFaults,
  ...clientFaults,
  ...addonFaults,
};

/** A kind of fault. */
export type FaultKind = keyof typeof definitions;

/** All faults by their kind. */
export const faultCatalog: Readonly<Record<FaultKind, FaultDefinition>> = definitions;

/** All kinds of faults. */
export const faultKinds = Object.keys(definitions) as readonly FaultKind[];

/** The form in which the target of a kind of fault is written. */
export type FormOfKind<Kind extends FaultKind> = FormOf<(typeof definitions)[Kind]['aim']>;

/** The kinds of faults whose targets are written in one of these forms. */
export type FaultKindOn<Form extends AimForm> = {
  [Kind in FaultKind]: FormOfKind<Kind> extends Form ? Kind : never;
}[FaultKind];

/** Returns the kinds of faults whose targets are written in one of these forms. */
export function faultKindsOn<Form extends AimForm>(...forms: Form[]): readonly FaultKindOn<Form>[] {
  const isOfForm = (kind: FaultKind) => forms.some((form) => form === formOf(kind));
  return faultKinds.filter(isOfForm) as FaultKindOn<Form>[];
}

/** Returns the form in which the target of a kind of fault is written. */
export function formOf<Kind extends FaultKind>(kind: Kind): FormOfKind<Kind> {
  return faultAims[faultCatalog[kind].aim].form as FormOfKind<Kind>;
}

/** The parameters of a kind of fault, with the types of their values. */
export type ParametersOf<Kind extends FaultKind> = ParameterValues<(typeof definitions)[Kind]['parameters']>;
