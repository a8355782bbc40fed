/** Finds the decisions: each file in `decisions/` exports some. */

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Decision } from './decision.ts';

/** Imports `decisions/NAME.ts`. The caller does it, since each way to run TypeScript resolves imports of its own files. */
export type ImportDecisions = (name: string) => Promise<{ decisions: readonly Decision[] }>;

/** Returns the decisions by the name of their file. */
export async function allDecisions(importFile: ImportDecisions): Promise<Map<string, readonly Decision[]>> {
  const files = readdirSync(join(import.meta.dirname, 'decisions'));
  const names = files.filter((file) => file.endsWith('.ts')).map((file) => file.slice(0, -'.ts'.length));
  const all = new Map<string, readonly Decision[]>();
  for (const name of names) all.set(name, (await importFile(name)).decisions);
  return all;
}
