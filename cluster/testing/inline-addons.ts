/** Add-ons that a test writes inline. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll } from 'vitest';

const header = `import { defineActor, flag } from 'troupe/actors';
import { setup } from 'xstate';
const actor = defineActor({ kind: 'idler', machine: setup({}).createMachine({}), initialState: () => ({}), implementations: {} });
`;

/** Returns a function that writes a module `mine.ts` and returns its path. It exports the given code, which is in line 4. */
export function addonWriter(): (addon: string) => string {
  const root = mkdtempSync(join(tmpdir(), 'troupe-addons-'));
  afterAll(() => rmSync(root, { recursive: true }));
  return (addon) => {
    const file = join(mkdtempSync(join(root, 'a')), 'mine.ts');
    writeFileSync(file, `${header}export default ${addon};\n`);
    return file;
  };
}
