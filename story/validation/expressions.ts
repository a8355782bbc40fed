/** Checks the expressions of a story, once everything that they can name is known. */

import type { Mistake } from '../../protocol/text/input-error.ts';
import { problemOfFunction, sourcesOf } from '../code/modules.ts';
import { isReference, splitReference } from '../code/reference.ts';
import type { CelEnvironment } from '../invariants/custom/environment.ts';
import { compile } from '../invariants/custom/expression.ts';
import type { YamlSource } from '../yaml-source.ts';
import type { StoryExpression } from './story-validator.ts';

interface ExpressionSetting {
  readonly folder: string;
  readonly vocabulary: CelEnvironment;
  readonly mayLoad?: ((file: string) => boolean) | undefined;
}

/**
 * Compiles expressions and finds functions, whose files are relative to `folder`. Adds mistakes to `mistakes`. Returns
 * the source files of the functions.
 */
export function checkExpressions(
  source: YamlSource,
  expressions: readonly StoryExpression[],
  { folder, vocabulary, mayLoad }: ExpressionSetting,
  mistakes: Mistake[],
): string[] {
  const files = new Set<string>();
  for (const { path, text, type } of expressions) {
    if (isReference(text)) {
      const isAllowed = mayLoad?.(splitReference(text, folder).file) ?? true;
      const problem: Omit<Mistake, 'file'> | undefined = isAllowed
        ? problemOfFunction(text, folder)
        : { what: `${text} is not loaded` };
      if (problem !== undefined) mistakes.push(source.mistake(path, problem.what, problem.fix));
      for (const file of sourcesOf(splitReference(text, folder).file)) files.add(file);
      continue;
    }
    const found = compile(text, vocabulary, type);
    if ('what' in found) mistakes.push(source.mistakeWithin(path, found.at, found.what, found.fix));
  }
  return [...files];
}
