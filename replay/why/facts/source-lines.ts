/** Finds the line on which a field is written, in the files that a trace has of its story. */

import { isMap, isNode, isScalar, isSeq, LineCounter, parseAllDocuments, visit, type YAMLMap } from 'yaml';
import { deepEqual } from '../../../protocol/deep-equal.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import type { RecordedStory } from '../../../trace/format/header.ts';

interface WrittenObject {
  readonly file: string;
  readonly lines: LineCounter;
  readonly map: YAMLMap;
}

/** Reads the files when it is first asked. */
export class SourceLines {
  readonly #story: RecordedStory | undefined;
  #objects: Map<string, WrittenObject[]> | undefined;

  constructor(story: RecordedStory | undefined) {
    this.#story = story;
  }

  /** Returns `web.yaml:6` if just one manifest has this value at a path. Items of lists are chosen by name or index. */
  find({ kind, metadata }: KubernetesObject, path: readonly (string | number)[], value: unknown): string | undefined {
    this.#objects ??= this.#read();
    const places = (this.#objects.get(`${kind}/${metadata.name}`) ?? []).flatMap(({ file, lines, map }) => {
      const node = path.reduce(childOf, map);
      const isOwn = (map.getIn(['metadata', 'namespace']) ?? metadata.namespace) === metadata.namespace;
      if (!isOwn || !isNode(node)) return [];
      if (isScalar(node) ? String(node.value) !== String(value) : !deepEqual(node.toJSON(), value)) return [];
      return `${file.split('/').at(-1)}:${lines.linePos(node.range?.[0] ?? 0).line}`;
    });
    return places.length === 1 ? places[0] : undefined;
  }

  #read(): Map<string, WrittenObject[]> {
    const found = new Map<string, WrittenObject[]>();
    const story = this.#story;
    for (const [file, text] of story ? [[story.file, story.text] as const, ...story.files] : []) {
      if (!/\.(ya?ml|json)$/.test(file)) continue;
      const lines = new LineCounter();
      const add = (_: unknown, map: YAMLMap) => {
        if (!map.has('apiVersion')) return undefined;
        const key = `${map.get('kind')}/${map.getIn(['metadata', 'name'])}`;
        found.getOrInsert(key, []).push({ file, lines, map });
        return map.has('items') ? undefined : visit.SKIP;
      };
      for (const document of parseAllDocuments(text, { lineCounter: lines })) visit(document, { Map: add });
    }
    return found;
  }
}

function childOf(node: unknown, key: string | number): unknown {
  if (isSeq(node))
    return node.items.find((item, i) => String(i) === String(key) || (isMap(item) && item.get('name') === key));
  return isMap(node) ? node.get(key, true) : undefined;
}
