/** Invariants over the actors of users' statecharts are checked after each step. */

import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { parseStory } from '../story/parse-story.ts';
import { playStory } from '../story/play/play-story.ts';
import { silentReporter } from '../story/play/run-reporter.ts';
import { mainScript } from './node/pods.ts';

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'troupe-own-invariants-')));
afterAll(() => rmSync(folder, { recursive: true }));

function play(story: object) {
  const text = JSON.stringify({ name: 'turns', end: '10s', ...story });
  return playStory(parseStory(text, { file: 'story.yaml', folder }), silentReporter);
}

/** The first of two replicas is inside for 2 s, and the second enters after so many ms. */
function playTurns(secondMs: number, inside: string) {
  const file = `turns-${secondMs}-${inside.length}.ts`;
  writeFileSync(
    join(folder, file),
    `import { actions, defineActor, defineAddon, delays, setup } from 'troupe/actors';
    const machine = setup({ actions: actions('turn'), delays: delays('wait') }).createMachine({
      initial: 'waiting',
      states: { waiting: { after: { wait: 'inside' } }, inside: { entry: 'turn', exit: 'turn', after: { 2000: 'left' } }, left: {} },
    });
    const actor = defineActor({
      kind: 'turns',
      machine,
      initialState: () => ({ isInside: false }),
      implementations: {
        actions: { turn({ state }) { state.isInside = !state.isInside } },
        delays: { wait: (self) => 4500 + (self.address.endsWith('.0') ? 0 : ${secondMs}) - self.monotonic() },
      },
      readings: { isInside: ({ state }) => state.isInside },
    });
    export default defineAddon({ name: 'turns', actor, replicas: 2, invariants: { alone: ({ actors, read }) => ${inside}.length <= 1 } });`,
  );
  return play({ cluster: { nodes: 1, addons: [file] } }).verdicts;
}

test.each(["actors('turns').filter((one) => one.matches('inside'))", "read('isInside').filter(Boolean)"])(
  'an overlap of a millisecond fails, in %s',
  (inside) => {
    expect(playTurns(1999, inside)).toMatchObject([{ holds: false, atMs: expect.closeTo(6499, 0) }]);
    expect(playTurns(2001, inside)).toMatchObject([{ holds: true }]);
  },
);

test.each(["'insid'", "{ inside: 'deep' }"])('a claim about %s, which is no state of the machine, fails', (state) => {
  const verdicts = playTurns(2001, `actors('turns').filter((one) => one.matches(${state}))`);
  expect(verdicts).toMatchObject([{ holds: false }]);
  expect(JSON.stringify(verdicts)).toContain('its states are waiting, inside, left');
});

writeFileSync(
  join(folder, 'checks.ts'),
  `const holders = (actors, id) => actors(id).filter((one) => one.matches('holding')).map((one) => one.address);
  export const alone = ({ actors }) => holders(actors, 'holder').length <= 1 || holders(actors, 'holder').join(' and ');
  export const misspelt = ({ actors }) => holders(actors, 'holdr').length <= 1;
  export const noState = ({ actors }) => !actors('holder').some((one) => one.matches('holdin'));
  export const absent = ({ actors }) => actors('refund').length === 0;`,
);

function playLocks(check: string, args: string[], story: object[] = []) {
  const containers = [{ name: 'main', image: 'program', args: ['statecharts', 'locks', ...args] }];
  return play({
    cluster: { nodes: 1, images: [{ image: 'program', workload: { node: mainScript } }] },
    manifests: [{ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'locks' }, spec: { containers } }],
    story,
    end: '15s',
    always: [{ is: `checks.ts#${check}` }],
  });
}

test('inside a Node.js program, an overlap within one callback fails', () => {
  expect(playLocks('alone', ['careless']).verdicts).toMatchObject([
    { holds: false, seen: 'locks/holder and locks/holder#2' },
  ]);
});

test('a handover does not, and the actors of a killed process are gone', () => {
  const { verdicts, warnings = [] } = playLocks(
    'alone',
    [],
    [{ at: '9s', crash: { pod: 'locks', container: 'main' } }],
  );
  expect(verdicts).toMatchObject([{ holds: true }]);
  expect(warnings.filter(({ text }) => text.includes('checked nothing'))).toEqual([]);
});

test('a claim about a machine that was never seen has no subject', () => {
  expect(playLocks('absent', []).warnings).toContainEqual({
    name: 'no-subject',
    claim: expect.any(String),
    text: expect.stringContaining('no actor of "refund" was ever seen'),
  });
});

test.each([
  ['misspelt', 'no actor of "holdr" was ever seen: did you mean "holder"?'],
  ['noState', '"holder" has no state "holdin"; its states are'],
])('a claim with a misspelled name fails: %s', (check, text) => {
  const { passed, stop } = playLocks(check, []);
  expect(passed).toBe(false);
  expect(JSON.stringify(stop)).toContain(text.replaceAll('"', '\\"'));
});

test('a claim has no subject if the program shows no machine at all, as a bundle does', () => {
  writeFileSync(join(folder, 'bundle.js'), "require('node:http').createServer().listen(80);");
  const containers = [{ name: 'main', image: 'program' }];
  const { warnings } = play({
    cluster: { nodes: 1, images: [{ image: 'program', workload: { node: './bundle.js' } }] },
    manifests: [{ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'locks' }, spec: { containers } }],
    always: [{ is: 'checks.ts#alone' }],
  });
  expect(warnings).toMatchObject([{ name: 'no-subject', text: expect.stringContaining('no actor of "holder"') }]);
});
