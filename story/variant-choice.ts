/** Which variant of a story is played: among the changes of a run, `variant=fixed` chooses it. */

/** The name of the story as it is written, beside its variants. */
export const originalVariant = 'original';

/** The variant of an outage with its fix. */
export const fixedVariant = 'fixed';

/** The change that `--strict` makes. */
export const strictChange = 'strict=true';

const variantField = /^variant=/;

/** Returns whether a change from the command line chooses a variant. */
export function isVariantChoice(assignment: string): boolean {
  return variantField.test(assignment);
}

/** Returns the name of the variant that changes of the command line choose; undefined for the story as it is written. */
export function variantIn(set: readonly string[]): string | undefined {
  const name = set.findLast((one) => variantField.test(one))?.replace(variantField, '');
  return name === originalVariant ? undefined : name;
}

/** Returns the change that chooses a variant. */
export function choiceOf(variant: string): string {
  return `variant=${variant}`;
}

/** Returns a change as an option of the command line: `--set cluster.nodes=20`, or `--variant fixed`. */
export function optionOf(assignment: string, quote: (text: string) => string = (text) => text): string {
  if (assignment === strictChange) return '--strict';
  const isVariant = variantField.test(assignment);
  return isVariant ? `--variant ${quote(assignment.replace(variantField, ''))}` : `--set ${quote(assignment)}`;
}
