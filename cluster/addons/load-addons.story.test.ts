/** What a user is told about an add-on that is wrong: when it is loaded, and when its actor runs. */

import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { setup } from 'xstate';
import { Engine } from '../../engine/engine.ts';
import { componentsOf } from '../components.ts';
import { actions, defineActor, testActor } from './actors-api.ts';
import { addonsOfModule, readAddonModule } from './load-addons.ts';

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'troupe-addons-')));
afterAll(() => rmSync(folder, { recursive: true }));

let count = 0;
function write(text: string, name = `addon-${++count}.ts`): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

/** The code of the action stands in line 8, and what comes before the actor in line 3. */
function source({ action = '', top = '', addon = '', state = '{ seen: [] }', after = 1000 } = {}): string {
  return `import { setup } from 'xstate';
import { actions, defineActor, defineAddon } from 'troupe/actors';
${top}
const machine = setup({ actions: actions('act') }).createMachine({
  initial: 'on', states: { on: { on: { poke: { actions: 'act' } }, after: { ${after}: { target: 'on', reenter: true } } } } });
const actor = defineActor({ kind: 'mine', machine, initialState: () => (${state}), implementations: { actions: {
  act(self: any, event: any) {
    ${action}
  } } } });
export default defineAddon({ name: 'mine', actor, ${addon} });
`;
}

function messageOf(run: () => unknown): string {
  try {
    run();
    return '';
  } catch (error) {
    return (error as Error).message.replaceAll(`${folder}/`, '').replace(/addon-\d+/g, 'addon');
  }
}

const loadError = (text: string) => messageOf(() => componentsOf([readAddonModule(write(text))]));

/** Starts the actor of a module, and sends it one message. */
function poke(text: string, body: unknown = {}) {
  const engine = new Engine({ seed: 1, definitions: componentsOf([readAddonModule(write(text))]).definitions });
  const received: unknown[] = [];
  const error = messageOf(() => {
    engine.spawn('c.master.mine.0', 'mine', {}, { machine: 'm' });
    const client = engine.addExternalActor('c.client.test', (message) => received.push(message.body));
    client.send('c.master.mine.0', 'poke', body);
    engine.runFor(2000);
  });
  return { engine, received, error };
}

describe('before any code runs', () => {
  test.each([
    ['crypto.randomUUID()', 'crypto.randomUUID gives other values'],
    ['performance.now()', 'performance reads the real clock'],
    ['Temporal.Now.instant()', 'Temporal.Now reads the real clock'],
    ['Temporal[event.type]', 'Temporal is not known'],
    ['global.performance.now()', 'global is shared by all actors'],
    ['navigator.hardwareConcurrency', 'navigator.hardwareConcurrency is not known to give the same result'],
    ['eval("1")', 'eval is not known'],
    ['WeakRef', 'WeakRef depends on the garbage collector'],
    ['process.hrtime()', 'process.hrtime reads the real clock'],
    ['setTimeout(() => {}, 1)', 'setTimeout waits in real time'],
    ['fetch("/")', 'fetch reaches outside the simulation'],
  ])('%s is refused with its line', (action, message) => {
    expect(loadError(source({ action }))).toContain(`addon.ts:8:5: ${message}`);
  });

  test.each([
    ['const drawn = Math.random();', 'addon.ts:3:15: Math.random gives other values in each run'],
    ['const began = Date.now();', 'addon.ts:3:15: Date.now reads the real clock'],
    [
      'const draw = () => Math.random(); draw();',
      'addon.ts:3: Math.random gives other values in each run, while the module loads',
    ],
    ['const { now } = Date; const began = now();', 'addon.ts:3: Date.now reads the real clock'],
    ['const Clock = Date; const began = new Clock();', 'addon.ts:3: new Date() reads the real clock'],
    ['const day = new Intl.DateTimeFormat().format();', 'addon.ts:3: format() of Intl.DateTimeFormat without a date'],
    [
      "import { getHeapStatistics } from 'node:v8'; getHeapStatistics();",
      'getHeapStatistics of node:v8 reaches outside',
    ],
    ['const today = () => new Date(); today();', 'addon.ts:3: Date reads the real clock'],
  ])('so is %s, since no actor runs yet', (top, message) => {
    expect(loadError(source({ top }))).toContain(message);
  });

  test('so is the clock in an imported file, and an import that does I/O', () => {
    write('\nexport const stamp = () => performance.now();', 'stamp.ts');
    expect(loadError(source({ top: "import { stamp } from './stamp.ts';", action: 'stamp()' }))).toContain(
      'stamp.ts:2:28: performance reads the real clock',
    );
    expect(loadError(source({ top: "import { randomInt } from 'node:crypto';", action: 'randomInt(2)' }))).toContain(
      'addon.ts:3:10: randomInt',
    );
    expect(loadError(source({ top: "import fs from 'node:fs';", action: 'fs.statSync' }))).toContain(
      'node:fs reaches outside',
    );
  });

  test('a clock that the module has kept is that of the actor, and Temporal computes', () => {
    const top = 'const { now } = Date; const Clock = Date;';
    const year = "Temporal.Instant.fromEpochMilliseconds(now()).toZonedDateTimeISO('UTC').year";
    const action = `self.reply(event, 'a', [${year}, +new Clock() === Math.floor(self.now())]);`;
    expect(poke(source({ top, action }))).toMatchObject({ error: '', received: [[2026, true]] });
  });

  test('names of its own, types, dates of virtual times and hashes are fine', () => {
    const top =
      "import { createHash } from 'node:crypto'; type Later = Promise<Date>; const process = (n: number) => n;";
    const action = `self.reply(event, 'a', [new Date(process(self.now())).getUTCFullYear(), createHash('md5').digest('hex').length]);`;
    expect(poke(source({ top, action }))).toMatchObject({ error: '', received: [[2026, 32]] });
  });

  test.each([
    ['const a = ;', 'addon.ts:1:10: Unexpected token'],
    ["import { a } from './none.ts'; a();", "Cannot find module './none.ts'\n    fix: check the path"],
    ["\nthrow new Error('not today');", 'addon.ts:2: not today'],
    ['export const a = 1;', 'addon.ts: exports no add-on\n    fix: write export default defineAddon('],
    [source().replace(/export default.*/, 'export default actor;'), 'exports an actor, not an add-on'],
    [source({ addon: 'replica: 2' }), 'addon.ts: replica: is not a field of an add-on\n    fix: write replicas'],
    [source({ addon: 'replicas: 0' }), 'replicas: cannot be 0'],
    [source({ addon: "on: 'node'" }), 'on: cannot be "node"\n    fix: write one of control-plane, nodes, outside'],
    [source({ addon: "replaces: 'etcd'" }), 'replaces: cannot be "etcd"'],
    [source({ addon: 'flags: { period: 5 }' }), 'flags: "period" is not a flag'],
    [source({ addon: "name: 'My.Addon'" }), 'name: "My.Addon" is not a valid name'],
    [source({ addon: "name: 'kube-scheduler'" }), "fix: choose another name, and add replaces: 'kube-scheduler'"],
    [source().replace("kind: 'mine'", "kind: 'informer'"), 'Troupe already has an actor of the kind "informer"'],
    [source().replace('act(self', 'async act(self'), 'actions.act is async'],
  ])('a wrong module is refused: %#', (text, message) => {
    expect(loadError(text)).toContain(message);
  });

  test('two modules cannot replace the same component', () => {
    const modules = ['a', 'b'].map((name) =>
      readAddonModule(write(source({ addon: "replaces: 'dns'" }).replaceAll("'mine'", `'${name}'`), `${name}.ts`)),
    );
    expect(messageOf(() => componentsOf(modules))).toContain('b.ts: replaces: a.ts already replaces dns');
  });
});

describe('while its actor runs', () => {
  test.each([
    ['event.body.none.name', "addon.ts:8: TypeError: Cannot read properties of undefined (reading 'name')\n    fix: "],
    ['while (true) {}', 'addon.ts:8: this loop has not ended after 5,000,064 rounds\n    fix: give it an end'],
    ['outer: for (;;) for (const a of [1]) continue outer;', 'addon.ts:8: this loop has not ended'],
    ['const again = (): number => again() + 1; again();', 'fix: give the recursion an end'],
    [
      'self.state.seen.push({ at: new Date(0) })',
      'addon.ts: state.seen[0].at is an instance of Date, which is not plain',
    ],
    ["self.state.byName = new Map([['a/b', () => 1]])", 'state.byName["a/b"] is a function'],
    ['self.state.seen.push(self.state)', 'state.seen[0] is a circular reference'],
    ["self.reply(event, 'a', { error: new Error() })", 'addon.ts:8: body.error is an instance of Error'],
    ["event.body.name = 'b'", 'fix: what arrives in a message is shared with other actors'],
    ['(async () => {})();', 'addon.ts:8: a promise or an async function settles after the step has ended'],
    ['self.state = {}', 'self.state cannot be replaced'],
  ])('%s stops the run with the file and the fix', (action, message) => {
    const { error } = poke(source({ action }));
    expect(error).toContain('mine c.master.mine.0 failed: addon.ts');
    expect(error).toContain(message);
    expect(Math.random()).toBeLessThan(Date.now());
  });

  test.each([
    ['let total = 0;', 'total += 1'],
    ['const total = new Set<number>();', 'total.add(1)'],
    ['const total = new Map<number, number>();', 'total.getOrInsert(1, 1)'],
    ['const total = new Map<number, number>();', 'total.getOrInsertComputed(1, () => 1)'],
    ['const total = [1, 2];', 'total.copyWithin(0, 1)'],
    ['const total = { of: { pods: 0 } };', 'total.of.pods++'],
  ])('%s is no place for state', (top, action) => {
    expect(poke(source({ top, action })).error).toContain('addon.ts:8: changes "total", a variable of the module');
  });

  test('a module may fill its tables while it loads, and loops keep their meaning', () => {
    const top = 'const table = new Map(); [1, 2].forEach((n) => table.set(n, n));';
    const action = `const all = []; a: for (let i = 0; i < 3; i++) for (const n of table.keys()) { if (n === 2) continue a; all.push(() => i); } let j = 0; if (all) do j++; while (j < 2); else j = 9; self.reply(event, 'a', [...all.map((get) => get()), j]);`;
    expect(poke(source({ top, action }))).toMatchObject({ error: '', received: [[0, 1, 2, 2]] });
  });

  test('a cycle of transitions that takes no time is endless too', () => {
    expect(poke(source({ after: 0 })).error).toContain('addon.ts: the actor has taken 200,000 steps');
  });

  test('a state that cannot be made fails the actor, not its spawner', () => {
    expect(poke(source({ state: 'new (class Cache {})()' })).error).toContain(
      'mine c.master.mine.0 failed: addon.ts: state is an instance of Cache',
    );
  });

  test('what it has sent or written does not change with its state', () => {
    const action = `self.reply(event, 'a', self.state); self.disk.append('f', self.state); self.state.seen.push(1); self.disk.read('f')[0].seen.push(2); self.reply(event, 'a', self.disk.read('f')[0]);`;
    expect(poke(source({ action }))).toMatchObject({ error: '', received: [{ seen: [] }, { seen: [] }] });
  });

  test('a constant of the module as the first state is new after a crash', () => {
    const text = source({ top: 'const empty = { seen: [] };', state: 'empty', action: 'self.state.seen.push(1)' });
    const { engine } = poke(text);
    expect(engine.selfOf('c.master.mine.0').state).toEqual({ seen: [1] });
    engine.crash('c.master.mine.0');
    engine.restart('c.master.mine.0');
    expect(engine.selfOf('c.master.mine.0').state).toEqual({ seen: [] });
  });

  test('the test kit checks an actor that a test has imported', () => {
    const machine = setup({ actions: actions('act') }).createMachine({ entry: 'act' });
    const implementations = { actions: { act: () => void setTimeout(() => {}, 1) } };
    const actor = defineActor({ kind: 'mine', machine, initialState: () => ({}), implementations });
    expect(() => testActor(actor, { input: {} })).toThrow('waits in real time');
  });
});

describe('the hash of a module', () => {
  test('covers the files that it imports, also if another module has imported them before', () => {
    write('{ "limit": 1 }', 'limit.json');
    const text = source({ top: "import limits from './limit.json';", action: 'limits.limit' });
    readAddonModule(write(`${text}// another`));
    const first = readAddonModule(write(text, 'limited.ts'));
    expect(first.sources).toEqual(['limited.ts', 'limit.json']);
    write('{ "limit": 2 }', 'limit.json');
    expect(readAddonModule(first.file).hash).not.toBe(first.hash);
  });

  test('is checked before its code runs', () => {
    const file = write("throw new Error('it has run');");
    const module = { file, sources: [file], hash: '0123456789ab', names: [], components: [] };
    expect(() => addonsOfModule(module)).toThrow('with the hash 0123456789ab, but it has changed');
  });
});
