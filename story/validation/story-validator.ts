/** The context that all checks of a story share: the story, the names in it, and the mistakes. */

import { parseTarget } from '../../actors/outside/traffic/target.ts';
import { type Components, componentsOf } from '../../cluster/components.ts';
import { type ComponentTable, componentTableOf } from '../../faults/component-table.ts';
import { parseSelector, SelectorError } from '../../protocol/kubernetes/selectors/label-selectors.ts';
import type { NodeConfig } from '../../protocol/node-config.ts';
import { closestWord } from '../../protocol/spelling.ts';
import type { Mistake } from '../../protocol/text/input-error.ts';
import type { YamlPath } from '../field-path.ts';
import type { Story } from '../format/story.ts';
import type { ExpressionType } from '../invariants/custom/expression.ts';
import { kindWordOf } from '../value-formats.ts';
import type { YamlSource } from '../yaml-source.ts';

/** An expression or a reference to a function. It is compiled when all objects that it can name are known. */
export interface StoryExpression {
  readonly path: YamlPath;
  readonly text: string;
  readonly type: ExpressionType;
}

/** The name of a kind in a story. It is checked when all CustomResourceDefinitions of the story are known. */
export interface KindUse {
  readonly path: YamlPath;
  readonly word: string;
  readonly at: 'value' | 'key';
  /** The subresource that the step writes. */
  subresource?: string | undefined;
}

/** Collects the mistakes of a story that matches its schema. */
export class StoryValidator {
  readonly source: YamlSource;
  readonly story: Story;
  /** The components of the story's cluster, with those of its add-ons. */
  readonly components: Components;
  /** The components that steps can name. */
  readonly componentTable: ComponentTable;
  readonly mistakes: Mistake[] = [];
  readonly expressions: StoryExpression[] = [];
  readonly kindUses: KindUse[] = [];
  /** Names of nodes, from the start or joined later. */
  readonly nodes = new Set<string>();
  /** The `names` of all groups of nodes. */
  readonly ownNames = new Set<string>();
  /** Whether an earlier step replaces machines. The numbers of the new ones are known only in the run. */
  hasReplacedNodes = false;
  /** Zones of machines, from the start or joined later. */
  readonly zones = new Set<string>();
  /** Names that steps have given with `as` so far. */
  readonly givenNames = new Set<string>();

  constructor(source: YamlSource, story: Story) {
    this.source = source;
    this.story = story;
    this.components = componentsOf(story.cluster?.addons);
    this.componentTable = componentTableOf(story.cluster?.addons);
  }

  /** Records the names and zones of nodes. */
  addNodes(nodes: readonly NodeConfig[]): void {
    for (const { name, zone } of nodes) {
      this.nodes.add(name);
      if (zone !== undefined) this.zones.add(zone);
    }
  }

  refuse(path: YamlPath, what: string, fix?: string, at: 'value' | 'key' = 'value'): void {
    this.mistakes.push(this.source.mistake(path, what, fix, at));
  }

  /** Checks that a word is a known one, and suggests the closest. */
  expectKnown(
    path: YamlPath,
    word: string,
    kind: string,
    known: Iterable<string>,
    at: 'value' | 'key' = 'value',
  ): void {
    const names = [...known];
    if (names.includes(word)) return;
    this.refuse(path, `there is no ${kind} "${word}"`, suggestWord(word, kind, names), at);
  }

  /** Checks that a name belongs to a node, or was given by an earlier step. */
  expectNode(path: YamlPath, name: string): void {
    const { nodes } = this.story.cluster ?? {};
    const prefixes = typeof nodes === 'object' ? nodes.map(({ prefix = 'node-' }) => prefix) : ['node-'];
    if (this.hasReplacedNodes && prefixes.some((one) => name.startsWith(one) && /^\d+$/.test(name.slice(one.length))))
      return;
    // The machines of a node group come while the story runs.
    const groups = (this.story.cluster?.nodeGroups ?? []).map((group) => group.name);
    if (groups.includes(/^(.*)-\d+$/s.exec(name)?.[1] ?? '')) return;
    const replica = /^master-(\d+)$/.exec(name)?.[1];
    if (replica !== undefined && !this.nodes.has(name)) {
      const fix = `name what runs there: {component: kube-apiserver, replica: ${replica}}`;
      this.refuse(path, `${name} is a control plane machine, not a node`, fix);
    } else
      this.expectKnown(path, name, 'node', [...this.nodes, ...groups.map((group) => `${group}-1`), ...this.givenNames]);
  }

  /** Notes an expression, which is checked later. */
  expectExpression(path: YamlPath, text: string, type: ExpressionType): void {
    this.expressions.push({ path, text, type });
  }

  /** Checks that requests can be sent to a target. */
  expectRequestTarget(path: YamlPath, target: string): void {
    if (parseTarget(target) !== undefined) return;
    const fix = 'write a target such as http://frontend/path, http://node-1:30080 or tcp://cache:6379';
    this.refuse(path, `"${target}" is not a valid request target`, fix);
  }

  expectSelector(path: YamlPath, selector: string | undefined): void {
    if (selector === undefined) return;
    try {
      parseSelector(selector);
    } catch (error) {
      if (!(error instanceof SelectorError)) throw error;
      this.refuse(path, error.message, 'write a selector as for kubectl -l, such as tier=frontend,env!=test');
    }
  }

  /** Checks that a text is `kind/name`. Its kind is checked later, and has to have `subresource` if that is given. */
  expectReference(path: YamlPath, text: string, at: 'value' | 'key' = 'value', subresource?: string): void {
    if (/^[^/]+(\/[^/]+){1,2}$/.test(text)) this.kindUses.push({ path, word: kindWordOf(text), at, subresource });
    else this.refuse(path, `"${text}" is not kind/name, such as rc/frontend`, undefined, at);
  }

  /** Notes the name of a kind, which is checked later. */
  expectKind(path: YamlPath, word: string): void {
    this.kindUses.push({ path, word, at: 'value' });
  }
}

/** Returns the most likely word, or a list of the known ones. */
export function suggestWord(word: string, kind: string, known: readonly string[]): string {
  const suggestion = closestWord(word, known);
  if (suggestion !== undefined) return `did you mean "${suggestion}"?`;
  if (known.length === 0) return `the story has no ${kind}`;
  const some = known.slice(0, 12).join(', ');
  return known.length > 12 ? `some known names: ${some}` : `use one of ${some}`;
}
