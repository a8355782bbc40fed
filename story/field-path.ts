/** Paths of a story's fields, as users write them: `story[2].crash.node`. */

/** The path of a field: keys and indexes. */
export type YamlPath = readonly (string | number)[];

/** Parses `a.b[0].c` or `a.b.0.c`; a key with dots stands in brackets. Returns undefined for an invalid path. */
export function pathOf(text: string): YamlPath | undefined {
  const path: (string | number)[] = [];
  const pattern = /(?:^|\.)([^.[\]]+)|\[([^\]]+)\]/gy;
  while (pattern.lastIndex < text.length) {
    const part = pattern.exec(text);
    if (part === null) return undefined;
    const step = part[1] ?? String(part[2]);
    path.push(/^\d+$/.test(step) ? Number(step) : step);
  }
  return path.length === 0 ? undefined : path;
}

/** Formats the path of a field: `story[2].crash.node`. Keys with special characters stand in brackets. */
export function fieldOf(path: readonly (string | number)[]): string {
  return path.reduce<string>((field, step) => {
    if (typeof step === 'number') return `${field}[${step}]`;
    if (!/^[\w-]+$/.test(step)) return `${field}[${step}]`;
    return field === '' ? step : `${field}.${step}`;
  }, '');
}
