/** The flags of `kubectl get`, and what they mean for its tables. */

import { booleanFlag, listFlag, textFlag } from '../../../protocol/kubernetes/kubectl/flags.ts';
import { outputFlags, tableFormats } from '../../../protocol/kubernetes/kubectl/printing/object-printer.ts';
import { TablePrinter } from '../../../protocol/kubernetes/kubectl/printing/table-printer.ts';
import type { Invocation } from '../invocation.ts';
import { selectionFlags } from '../resources/resource-flags.ts';
import type { SelectedObject } from '../resources/select-objects.ts';

export const getFlags = {
  ...selectionFlags,
  ...outputFlags,
  output: textFlag('o', '', { choices: tableFormats }),
  'field-selector': textFlag(),
  'ignore-not-found': booleanFlag(),
  'label-columns': listFlag('L'),
  'no-headers': booleanFlag(),
  'output-watch-events': booleanFlag(),
  raw: textFlag(),
  'server-print': booleanFlag(undefined, true),
  'show-kind': booleanFlag(),
  'show-labels': booleanFlag(),
  'sort-by': textFlag(),
  subresource: textFlag(),
  watch: booleanFlag('w'),
  'watch-only': booleanFlag(),
};

/** A call of `get`. */
export type GetCall = Invocation<typeof getFlags>;

/** Makes the printer for the tables of one kind. */
export function tablePrinter(
  { flags }: GetCall,
  { mapping }: Pick<SelectedObject, 'mapping'>,
  hasSeveralKinds: boolean,
): TablePrinter {
  return new TablePrinter({
    hidesHeaders: flags['no-headers'],
    isWide: flags.output === 'wide',
    showsLabels: flags['show-labels'],
    labelColumns: flags['label-columns'],
    showsNamespace: flags['all-namespaces'] && mapping.namespaced,
    ...((hasSeveralKinds || flags['show-kind']) && { kind: mapping }),
  });
}
