/** The script reports V8's counters of the user's files when its thread exits. It runs here in a pretended process. */

import { EventEmitter } from 'node:events';
import { readFileSync } from 'node:fs';
import * as url from 'node:url';
import { compileFunction } from 'node:vm';
import { expect, test } from 'vitest';
import { type CounterReport, counterPreloadPath } from './counters.ts';
import { scriptFile } from './scripts.ts';

const script = compileFunction(readFileSync(scriptFile('preload/counter-script'), 'utf8'), [
  'require',
  'process',
  '__filename',
]);

const counted = (path: string, endOffset: number) => ({
  scriptId: `id of ${path}`,
  url: path.startsWith('/') ? `file://${path}` : path,
  functions: [{ ranges: [{ startOffset: 0, endOffset, count: 1 }] }],
});

/** Starts a thread whose inspector gives these answers, one after the other. */
function startThread(...answers: object[][]) {
  const reports: CounterReport[] = [];
  class Session {
    connect() {}
    post(method: string, done: (error: null, answer: object) => void) {
      if (method === 'Profiler.takePreciseCoverage') done(null, { result: answers.shift() ?? [] });
    }
  }
  const modules: Record<string, object> = {
    fs: { writeSync: (_: number, text: string) => reports.push(JSON.parse(text)) },
    inspector: { Session },
    module: { createRequire: () => load },
    url,
  };
  const load = (name: string) => modules[name.replace('node:', '')];
  const execArgv = [`--require=${counterPreloadPath}`, '--no-warnings'];
  const thread = Object.assign(new EventEmitter(), { execArgv, features: { inspector: true }, reallyExit() {} });
  script(load, thread, counterPreloadPath);
  const told = () =>
    reports.map(([name, body]) =>
      body ? [body.isLast ? 'last' : 'so far', ...body.scripts.map((one) => `${one.path} ${one.length}`)] : name,
    );
  return { thread, told };
}

test("it hides its argument, and reports only the user's files, once", () => {
  const others = ['/app/node_modules/a/a.js', '/app/.packages/b/b.js', '/usr/lib/c.js', 'node:fs'];
  const { thread, told } = startThread(['/app/main.js', ...others].map((path) => counted(path, 90)));
  expect(thread.execArgv).toEqual(['--no-warnings']);
  thread.emit('beforeExit');
  expect(told()).toEqual(['counting']);
  thread.emit('exit');
  thread.reallyExit();
  expect(told()).toEqual(['counting', ['last', '/app/main.js 90']]);
});

test.each<[string, (thread: { reallyExit(): void }) => void]>([
  ['returns', () => {}],
  ['exits', (thread) => thread.reallyExit()],
])('it reports before and after a listener of exit that %s, each time with the length of the whole file', (_, end) => {
  const { thread, told } = startThread([counted('/app/a.js', 90)], [counted('/app/a.js', 20), counted('/app/b.js', 7)]);
  thread.on('exit', () => end(thread)).emit('exit');
  expect(told()).toEqual(['counting', ['so far', '/app/a.js 90'], ['last', '/app/a.js 90', '/app/b.js 7']]);
});
