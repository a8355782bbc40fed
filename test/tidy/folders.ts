/** Finds folders of a layer that import each other in a circle. */

import { isTest, layerOf, type Source, targetOf } from './sources.ts';

/** How deep a folder is looked at: `engine/bus` and all below it are one. */
const depth = 2;

/** Returns the import that closes each circle of folders, as `a/x.ts imports b/y.ts`. */
export function folderCircles(sources: readonly Source[]): string[] {
  const imports = new Map<string, Map<string, string>>();
  for (const source of sources) {
    if (source.isTest) continue;
    const from = folderOf(source.path);
    for (const one of source.imports) {
      const target = targetOf(source, one.from);
      const to = folderOf(target);
      if (!one.from.startsWith('.') || isTest(target) || to === from) continue;
      const targets = imports.get(from) ?? new Map<string, string>();
      imports.set(from, targets.set(to, `${source.path} imports ${target}`));
    }
  }
  const found: string[] = [];
  for (const [from, targets] of imports) {
    for (const [to, example] of targets) if (reaches(imports, to, from)) found.push(example);
  }
  return found;
}

function folderOf(path: string): string {
  // A condition or an action has its schema, its check and its behaviour in one file, so these folders use each other.
  if (layerOf(path) === 'story') return 'story';
  return path.split('/').slice(0, -1).slice(0, depth).join('/');
}

/** Returns whether imports lead from one folder to another. */
function reaches(imports: ReadonlyMap<string, ReadonlyMap<string, string>>, from: string, to: string): boolean {
  const seen = new Set([from]);
  for (const folder of seen) {
    if (folder === to) return true;
    for (const next of imports.get(folder)?.keys() ?? []) seen.add(next);
  }
  return false;
}
