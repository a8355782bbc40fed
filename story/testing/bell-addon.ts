/** A small add-on for tests: an actor that rings after a time, which its flag sets. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';

/** Writes the module and the file that it imports. `fields` are more fields of the add-on. Returns the path. */
export function writeBellAddon(path: string, { name = 'bell', fields = '', state = 'ringing' } = {}): string {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(`${dirname(path)}/${name}-state.ts`, `export const state = '${state}';\n`);
  writeFileSync(
    path,
    `import { defineActor, defineAddon, delays, flag, setup } from 'troupe/actors';
import { state } from './${name}-state.ts';
const states = { ticking: { after: { alarm: state } }, [state]: {} };
const actor = defineActor({
  kind: '${name}-actor',
  machine: setup({ delays: delays('alarm') }).createMachine({ initial: 'ticking', states }),
  initialState: (input) => input,
  implementations: { delays: { alarm: (self) => self.state.config.alarm } },
});
export default defineAddon({ name: '${name}', actor, flags: { alarm: flag.duration('5s', 'When it rings.') }, ${fields} });
`,
  );
  return path;
}
