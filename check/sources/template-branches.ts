/**
 * Takes the branches of one environment in a template of Go, ERB or Jinja. Nothing is evaluated: a condition is only
 * understood if all that it does is compare something with the names of environments.
 */

import { FileError } from '../../protocol/text/file-error.ts';
import { environmentOf } from './environments.ts';

/** `{{ … }}`, `<% … %>` and `{% … %}`, and the comments of these languages. */
const tag = /\{\{.{0,500}?\}\}|<%(?!=).{0,500}?%>|\{%.{0,500}?%\}|\{#.{0,500}?#\}/g;
const keyword = /^(if|unless|else if|elsif|elif|else|endif|end|range|with|for|define|block)\b(.*)/;

/** An `if` that has begun. */
interface Choice {
  isOpen: boolean;
  wasTaken: boolean;
}

/**
 * Returns a template without its conditions, and with empty lines for the other branches.
 *
 * @param name a name of the environment, such as the file's path. Without a known word in it, it is production.
 * @throws FileError for a loop, or a condition on anything else
 */
export function withBranchesOf(name: string, text: string, file: string, fix: string): string {
  const wanted = environmentOf(name) ?? 'production';
  const choices: Choice[] = [];
  const isKept = () => choices.every(({ isOpen }) => isOpen);
  const lines = text.split('\n').map((line, index) => {
    const refuse = (found: string) =>
      new FileError(file, `is a template whose result depends on ${found}`, fix, index + 1);
    let kept = '';
    let at = 0;
    for (const found of line.matchAll(tag)) {
      const [whole] = found;
      const inner = whole.slice(2, -2).replace(/^-|-$/g, '').trim();
      const isComment = whole.startsWith('{#') || /^(#|\/\*)/.test(inner);
      const [, word, condition = ''] = keyword.exec(inner) ?? [];
      if (word === undefined && !isComment && whole.startsWith('{{')) continue;
      if (isKept()) kept += line.slice(at, found.index);
      at = found.index + whole.length;
      if (isComment) continue;
      if (word === 'end' || word === 'endif') {
        choices.pop();
        continue;
      }
      // Whatever begins inside a branch that is not taken is skipped with it.
      if (!/^el/.test(word ?? '')) choices.push({ isOpen: false, wasTaken: !isKept() });
      const choice = choices.at(-1);
      if (choice === undefined || word === undefined) throw refuse(whole);
      const isTrue = choice.wasTaken ? false : word === 'else' || holds(word, condition, wanted);
      if (isTrue === undefined) throw refuse(whole);
      choice.isOpen = isTrue;
      choice.wasTaken ||= isTrue;
    }
    return isKept() ? kept + line.slice(at) : kept;
  });
  return lines.join('\n');
}

/** Returns whether a condition holds in an environment; undefined if it is about anything else. */
function holds(word: string, condition: string, wanted: string): boolean | undefined {
  if (!/if$|^unless$/.test(word)) return undefined;
  const [, negated] = /^\s*not \(([^()]*)\)\s*$/.exec(condition) ?? [];
  if (negated !== undefined) return holds(word === 'unless' ? 'if' : 'unless', negated, wanted);
  // `stage` is also a usual name of the variable.
  const named = (condition.replace(/(?<!["'\w])stage\b/gi, '').match(/[\w-]+/g) ?? []).flatMap(
    (one) => environmentOf(one) ?? [],
  );
  const comparisons = condition.match(/\b(eq|ne)\b|[=!]=/g) ?? [];
  const negations = comparisons.filter((one) => one === 'ne' || one === '!=').length;
  const isNegative = negations > 0;
  const hasOtherLogic = (isNegative ? /\b(or|not)\b|\|\||!(?!=)/ : /\b(and|not)\b|&&|!/).test(condition);
  const isUniform = comparisons.length > 0 && (!isNegative || negations === comparisons.length);
  if (!isUniform || hasOtherLogic || named.length < comparisons.length) return undefined;
  return (named.some((one) => one === wanted) !== isNegative) !== (word === 'unless');
}
