/** Writes a chart, or a table of stages, as a state diagram of Mermaid. */

import type { ActorDefinition, StageOutline } from '../../../protocol/actor.ts';
import { outlineOf, pathOf } from '../chart-outline.ts';
import { compileChart } from '../compile.ts';
import { isDescendant, type StateNode } from '../compiled-table.ts';

/** Returns the diagram of a chart. Transitions with the same ends are one arrow. */
export function stateDiagramOf(definition: ActorDefinition): string {
  const { transitions } = outlineOf(definition);
  const { root, nodes } = compileChart(definition);
  const byPath = new Map(nodes.map((node) => [pathOf(node), node]));
  const idOf = makeIds();
  /** The labels by the ends of their arrow, for each state whose children they connect; undefined has all others. */
  const arrows = new Map<StateNode | undefined, Map<string, Set<string>>>();
  /** The states that have transitions to their own descendants. Mermaid cannot draw those from the border. */
  const withAnyState = new Set<StateNode>();
  for (const { from, to, event, guard } of transitions) {
    const source = byPath.get(from) ?? root;
    for (const target of to.map((path) => byPath.get(path) ?? root)) {
      const isInward = source === root || isDescendant(target, source);
      if (isInward) withAnyState.add(source);
      const ends = `${isInward ? idOf(source, 'any') : idOf(source)} --> ${idOf(target)}`;
      const parent = isInward ? source : source.parent;
      const owner = parent === target.parent && parent?.type === 'compound' ? parent : undefined;
      const labels = arrows.getOrInsertComputed(owner, () => new Map<string, Set<string>>());
      labels.getOrInsertComputed(ends, () => new Set()).add(guard === undefined ? event : `${event} [${guard}]`);
    }
  }

  const arrowsOf = (owner: StateNode | undefined) =>
    [...(arrows.get(owner) ?? [])].map(([ends, labels]) => `${ends}: ${[...labels].map(escapeText).join('<br>')}`);
  // Mermaid 11 fails to lay out deep charts unless the innermost states, and their arrows, come first.
  const bodyOf = (node: StateNode): string[] => {
    const children = node.children.toSorted((a, b) => heightOf(b) - heightOf(a)).map(declare);
    const anyState = withAnyState.has(node) ? [`state "(any state)" as ${idOf(node, 'any')}`] : [];
    if (node.type === 'parallel')
      return [...anyState, ...children.flatMap((lines, i) => (i === 0 ? lines : ['--', ...lines]))];
    return [
      ...children.flat(),
      ...anyState,
      ...(node.initial === undefined ? [] : [`[*] --> ${idOf(node.initial)}`]),
      ...node.children.filter(({ type }) => type === 'final').map((child) => `${idOf(child)} --> [*]`),
      ...arrowsOf(node),
    ];
  };
  const declare = (node: StateNode): string[] => {
    const head = `state "${escapeText(node.key)}" as ${idOf(node)}`;
    return node.children.length === 0 ? [head] : [`${head} {`, ...bodyOf(node).map(indent), '}'];
  };
  // Regions need a state around them, and an arrow to the root needs an end.
  const isRootDrawn = root.type !== 'compound' || transitions.some(({ to }) => to.includes(''));
  return diagramOf(
    `The statechart of ${escapeText(definition.kind)}, without actions and transitions that have no target.`,
    [...(isRootDrawn ? declare(root) : bodyOf(root)), ...arrowsOf(undefined)],
  );
}

/** Returns the diagram of a table of stages. A stage ends when its replies are there, so the arrows have no labels. */
export function stageDiagramOf(name: string, stages: StageOutline): string {
  const idOf = (stage: string) => `stage${Object.keys(stages).indexOf(stage)}`;
  return diagramOf(`The stages of ${escapeText(name)}.`, [
    ...Object.keys(stages).map((stage) => `state "${escapeText(stage)}" as ${idOf(stage)}`),
    ...Object.entries(stages).flatMap(([from, { next = [] }]) => next.map((to) => `${idOf(from)} --> ${idOf(to)}`)),
  ]);
}

function heightOf({ children }: StateNode): number {
  return 1 + Math.max(0, ...children.map(heightOf));
}

function diagramOf(comment: string, lines: readonly string[]): string {
  return `stateDiagram-v2\n${[`%% ${comment}`, ...lines].map(indent).join('\n')}\n`;
}

const indent = (line: string) => `  ${line}`;

/** The ids that Mermaid takes for a keyword, or for its own start and end of a state. */
const reserved =
  /^(state|statediagram|note|class|classdef|style|click|href|default|scale|as|end|root|acctitle|accdescr)$|(direction|_start|_end)$/i;

/** Returns a function that gives each state a unique id: its name where that is possible. */
function makeIds(): (node: StateNode, part?: string) => string {
  const ids = new Map<string, string>();
  const used = new Set<string>();
  return (node, part = '') =>
    ids.getOrInsertComputed(`${node.index} ${part}`, () => {
      const name = (part || node.key).replace(/\W/g, '_');
      let id = reserved.test(name) || !/^[A-Za-z]/.test(name) ? `s_${name}_` : name;
      while (used.has(id)) id += `_${node.index}`;
      used.add(id);
      return id;
    });
}

/** Writes the characters that mean something to Mermaid, Markdown or HTML as entities. */
function escapeText(text: string): string {
  return text.replace(/[^\p{L}\p{N} .,()[\]/-]|\[(?=\[)|(?<=direction) /giu, (char) => `#${char.codePointAt(0)};`);
}
