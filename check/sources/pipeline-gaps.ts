/** What a team's files leave to its pipeline, and what else a reader of them has to tell: the record of one reading. */

import { type FilePosition, formatPosition } from '../../cluster/manifests/problem.ts';
import type { Gaps, UnreadPart } from '../../cluster/manifests/render/render-options.ts';
import { readYaml } from '../../cluster/manifests/yaml-text.ts';
import { FileError } from '../../protocol/text/file-error.ts';
import type { ManifestName } from '../../story/application/application.ts';
import { withBranchesOf } from './template-branches.ts';

/** A value that only the pipeline knows, and that can change a result. */
export interface OpenValue {
  /** The workload that it is about; undefined if that may be any. */
  readonly workload: Pick<ManifestName, 'name'> | undefined;
  readonly field: string;
  readonly placeholder: string;
  /** What was played instead; undefined if the field was left out. */
  readonly played: number | undefined;
}

/** The placeholders that no program in a container would take for its own. */
export const plainPlaceholder = /\$?\{\{.{1,200}?\}\}|\$\{[^{}\n]{1,200}\}|<%=.{1,200}?%>|#\{[\w.]{1,99}\}#?/g;
/** All of them: also `$TAG`, `$(TAG)`, `<TAG>`, `__TAG__`, `%TAG%` and `@TAG@`. */
export const anyPlaceholder = new RegExp(
  `${plainPlaceholder.source}|\\$\\([\\w.]{1,99}\\)|\\$[A-Za-z_]\\w{1,99}|<[\\w -]{1,99}>|__[A-Z][A-Z_]{0,99}__|([%@])[A-Z][A-Z_]{1,99}\\1`,
  'g',
);

/** How to check what Troupe cannot render. */
export const renderItYourself = 'render it as your pipeline does, and pass the result: … | troupe check -';

/** The files that may be manifests or their templates. */
export const manifestFileName = /\.(ya?ml|json|tpl|tmpl|template|erb|j2|jinja2?|gotmpl|envsubst|ya?ml\.(in|dist))$/;

export class PipelineGaps implements Gaps {
  /** What an API server would refuse or ignore, in whole sentences. */
  readonly warnings: string[] = [];
  /** What was skipped or replaced, and is unlikely to change a result. */
  readonly details: string[] = [];
  readonly unread: UnreadPart[] = [];
  readonly tolerated = new Map<string, string>();
  readonly openValues: OpenValue[] = [];
  /** The files that are no YAML as they are written, or whose text Flux changes. */
  readonly templates = new Set<string>();
  /** The placeholders, by the words that stand in for them. */
  readonly placeholders = new Map<string, string>();
  /** Returns where a field is written, given its position in what Helm or Kustomize has printed. */
  readonly sourceOf: (position: FilePosition, field: string) => FilePosition;

  constructor(sourceOf: PipelineGaps['sourceOf'] = (position) => position) {
    this.sourceOf = sourceOf;
  }

  warn(position: FilePosition, field: string, sentence: string): void {
    const { file, line } = this.sourceOf(position, field);
    this.warnings.push(`${formatPosition({ file, ...(line && { line }) })}: ${sentence}`);
  }

  standIn(placeholder: string): string {
    const name = /[A-Za-z][\w.-]*/.exec(placeholder.replace(/\.Values\.|\b(env|vars|secrets)\./, ''))?.[0] ?? '';
    const words = name.toLowerCase().match(/[a-z0-9]+/g) ?? ['value'];
    const word = `some-${words.slice(-3).join('-').slice(0, 24).replace(/-$/, '')}`;
    if (!this.placeholders.has(word)) this.placeholders.set(word, placeholder);
    return word;
  }

  /** Returns the stand-ins that a text has, the longest first. */
  standInsIn(text: string): string[] {
    const words = text.includes('some-') ? [...this.placeholders.keys()] : [];
    return words.filter((one) => text.includes(one)).sort((a, b) => b.length - a.length);
  }

  placeholderIn(text: string): string | undefined {
    return this.placeholders.get(this.standInsIn(text)[0] ?? '');
  }

  /** Returns a text with its placeholders instead of their stand-ins. */
  restore(text: string): string {
    const words = this.standInsIn(text);
    const written = (word: string) => this.placeholders.get(word)?.replace(/^\.Values\..*/, '{{ $& }}') ?? word;
    return words.length === 0 ? text : text.replace(new RegExp(words.join('|'), 'g'), written);
  }

  /** @throws FileError for a template that cannot be filled in */
  fill(text: string, file: string): string {
    if (!/\{\{|<%|\{%|\$\{/.test(text) || isPlainYaml(text)) return text;
    const lines = withBranchesOf(file, text, file, renderItYourself).split('\n');
    const filled = lines
      .map((line, i) =>
        insertsSettings(lines, i) ? '' : line.replace(plainPlaceholder, (found) => this.standIn(found)),
      )
      .join('\n');
    const [problem] = readYaml(filled, { file }).problems;
    if (problem !== undefined && /\{\{|<%|\{%/.test(text))
      throw new FileError(file, 'is a template that makes more than single values', renderItYourself, problem.line);
    this.templates.add(file);
    return filled;
  }

  onUnread(part: UnreadPart): void {
    if (!this.unread.some(({ what, position }) => what === part.what && position?.file === part.position?.file))
      this.unread.push(part);
  }
}

/** Returns whether a line only inserts more variables, annotations or data. No fault costs more or less for those. */
function insertsSettings(lines: readonly string[], index: number): boolean {
  const line = lines[index] ?? '';
  if (line.trim() === '' || line.replace(plainPlaceholder, '').trim() !== '') return false;
  const depth = Number(/\| ?n?indent ?\(?(\d+)/.exec(line)?.[1] ?? line.search(/\S/));
  const isOuter = (one: string) => /^ *[\w"]/.test(one) && one.search(/\S/) < depth;
  const outer = lines.slice(Math.max(0, index - 500), index).findLast(isOuter) ?? '';
  return /^ *(env|envFrom|data|stringData|annotations|metadata|resources|imagePullSecrets):/.test(outer);
}

function isPlainYaml(text: string): boolean {
  const { values, problems } = readYaml(text, { file: '' });
  return problems.length === 0 && values.every(({ value }) => typeof value !== 'string');
}
