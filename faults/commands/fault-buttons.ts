/** The faults that the live page offers, as data for the browser. */

import { type AimForm, type BreakablePart, optionName } from '../fault-definition.ts';
import { type FaultKind, faultCatalog, faultKinds, formOf } from '../kinds/fault-catalog.ts';

/** A button, and what the browser needs to write its fault in every form. */
export interface OfferedButton {
  readonly name: string;
  readonly for: readonly BreakablePart[];
  readonly kind: FaultKind;
  readonly form: AimForm;
  readonly parameters: Readonly<Partial<Record<string, string>>>;
  /** The words of the command around its target: `slow` and ` --by 500ms`. */
  readonly verb: string;
  readonly options: string;
  /** Whether what watches over a process ends the fault at once. */
  readonly isEndedByRestart: boolean;
}

/** All buttons, in the order of the faults. */
export const faultButtons: readonly OfferedButton[] = faultKinds.flatMap((kind) => {
  const { button, endedBy } = faultCatalog[kind];
  if (button === undefined) return [];
  const { parameters } = button;
  const options = Object.entries(parameters).map(([name, value]) => ` --${optionName(name)} ${value}`);
  return {
    name: button.name,
    for: button.for,
    kind,
    form: formOf(kind),
    parameters,
    verb: optionName(kind),
    options: options.join(''),
    isEndedByRestart: endedBy === 'restart',
  };
});
