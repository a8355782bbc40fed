/** Parses the Go templates of `-o go-template`. */

/** An operand or a call. */
export type TemplateTerm =
  | { readonly kind: 'value'; readonly value: string | number | boolean | null }
  /** `.` or `$name`, and the fields after it. */
  | { readonly kind: 'path'; readonly variable?: string; readonly fields: readonly string[] }
  | { readonly kind: 'function'; readonly name: string }
  | { readonly kind: 'pipeline'; readonly pipeline: TemplatePipeline; readonly fields: readonly string[] };

/** Commands joined by `|`, whose result may go into variables. */
export interface TemplatePipeline {
  readonly variables: readonly string[];
  readonly commands: readonly (readonly TemplateTerm[])[];
}

/** A piece of a template. */
export type TemplateNode =
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'print'; readonly pipeline: TemplatePipeline }
  | {
      readonly kind: 'if' | 'range' | 'with';
      readonly pipeline: TemplatePipeline;
      readonly body: readonly TemplateNode[];
      readonly otherwise: readonly TemplateNode[];
    };

const token = /\s*("(?:[^"\\]|\\.)*"|`[^`]*`|-?\d[\d.]*|:=|[|(),=]|\$\w*(?:\.\w+)*|\.\w+(?:\.\w+)*|\.|\w+)/y;

/** Parses a template. @throws Error with what is wrong */
export function parseGoTemplate(text: string): TemplateNode[] {
  const parts = splitActions(text);
  const { nodes, end } = parseNodes(parts);
  if (end !== undefined) throw new Error(`unexpected {{${end}}}`);
  return nodes;
}

type Part = { readonly text: string; readonly isAction: boolean };

/** Splits at `{{` and `}}`. A minus removes the blanks beside it. */
function splitActions(text: string): Part[] {
  const parts: Part[] = [];
  let at = 0;
  let trims = false;
  while (at < text.length) {
    const open = text.indexOf('{{', at);
    const end = open < 0 ? text.length : open;
    const isTrimmed = /^\{\{-\s/.test(text.slice(end, end + 4));
    const plain = text.slice(at, end);
    const left = trims ? plain.trimStart() : plain;
    parts.push({ text: isTrimmed ? left.trimEnd() : left, isAction: false });
    if (open < 0) break;
    const close = text.indexOf('}}', open);
    if (close < 0) throw new Error('unclosed action');
    const action = text.slice(open + (isTrimmed ? 3 : 2), close);
    trims = /\s-$/.test(action);
    parts.push({ text: (trims ? action.slice(0, -1) : action).trim(), isAction: true });
    at = close + 2;
  }
  return parts;
}

/** Parses up to `end` or `else`, which it returns. */
function parseNodes(parts: Part[]): { nodes: TemplateNode[]; end: string | undefined } {
  const nodes: TemplateNode[] = [];
  for (let part = parts.shift(); part !== undefined; part = parts.shift()) {
    const { text, isAction } = part;
    if (!isAction) nodes.push({ kind: 'text', text });
    else if (/^(?:end|else)\b/.test(text)) return { nodes, end: text };
    else if (!text.startsWith('/*')) nodes.push(parseAction(text, parts));
  }
  return { nodes, end: undefined };
}

function parseAction(text: string, parts: Part[]): TemplateNode {
  const [, kind, rest = ''] = /^(if|range|with)\s([\s\S]*)$/.exec(text) ?? [];
  if (kind === undefined) return { kind: 'print', pipeline: parsePipeline(text) };
  const pipeline = parsePipeline(rest);
  const { nodes, end } = parseNodes(parts);
  if (end === undefined) throw new Error('unexpected EOF');
  let otherwise: TemplateNode[] = [];
  if (/^else\s+\S/.test(end)) otherwise = [parseAction(end.replace(/^else\s+/, ''), parts)];
  else if (end === 'else') otherwise = parseNodes(parts).nodes;
  return { kind: kind as 'if', pipeline, body: nodes, otherwise };
}

function parsePipeline(text: string): TemplatePipeline {
  const tokens: string[] = [];
  token.lastIndex = 0;
  while (token.lastIndex < text.trimEnd().length) {
    const { lastIndex } = token;
    const found = token.exec(text)?.[1];
    if (found === undefined) throw new Error(`unexpected ${JSON.stringify(text.slice(lastIndex).trim())} in command`);
    tokens.push(found);
  }
  const pipeline = readPipeline(tokens);
  if (tokens.length > 0) throw new Error(`unexpected ${tokens[0]} in command`);
  return pipeline;
}

function readPipeline(tokens: string[]): TemplatePipeline {
  const assigned = tokens.findIndex((one) => one === ':=' || one === '=');
  const variables = assigned < 0 ? [] : tokens.splice(0, assigned + 1).filter((one) => one.startsWith('$'));
  const commands: TemplateTerm[][] = [[]];
  while (tokens.length > 0 && tokens[0] !== ')') {
    const next = tokens.shift()!;
    if (next === '|') commands.push([]);
    else commands.at(-1)!.push(next === '(' ? readParentheses(tokens) : termOf(next));
  }
  if (commands.some((command) => command.length === 0)) throw new Error('missing value for command');
  return { variables, commands };
}

function readParentheses(tokens: string[]): TemplateTerm {
  const pipeline = readPipeline(tokens);
  if (tokens.shift() !== ')') throw new Error('unclosed left paren');
  const fields = /^\.\w/.test(tokens[0] ?? '') ? tokens.shift()!.slice(1).split('.') : [];
  return { kind: 'pipeline', pipeline, fields };
}

function termOf(text: string): TemplateTerm {
  if (text.startsWith('"')) return { kind: 'value', value: JSON.parse(text) as string };
  if (text.startsWith('`')) return { kind: 'value', value: text.slice(1, -1) };
  if (/^-?\d/.test(text)) return { kind: 'value', value: Number(text) };
  if (text === 'true' || text === 'false') return { kind: 'value', value: text === 'true' };
  if (text === 'nil') return { kind: 'value', value: null };
  const [start = '', ...fields] = text.split('.').filter((part, i) => i === 0 || part !== '');
  if (start.startsWith('$')) return { kind: 'path', variable: start, fields };
  return text.startsWith('.') ? { kind: 'path', fields } : { kind: 'function', name: text };
}
