/** The preload of every Node.js process and worker thread in a container. It also runs on Node.js 18. */

import { createHook } from 'node:async_hooks';
import { channel } from 'node:diagnostics_channel';
import { writeSync } from 'node:fs';
import Module from 'node:module';
import { setImmediate } from 'node:timers';
import { isMainThread } from 'node:worker_threads';
import { reportDescriptor } from '../../kernel/processes/program-watcher.ts';
import { serveAdapter } from './adapter/serve-adapter.ts';
import { type TlsHandle, watchCertificate } from './certificates.ts';
import { watchCrashes } from './crashes.ts';
import { describeUncaught } from './exceptions.ts';
import { adapterPreloadPath, type CallOf, type ProgramReports, timerReporter } from './reports.ts';
import { type ActorPrototype, ActorWatcher } from './statecharts/actor-watcher.ts';

/** A program may replace these. */
const { stringify } = JSON;
const write = writeSync;
const runLater = setImmediate;

function tell(...report: CallOf<ProgramReports>): void {
  write(reportDescriptor, stringify(report));
}

function watchResources(): void {
  const note = timerReporter((ms) => tell('timer', ms));
  const init = (_id: number, type: string, _cause: number, resource: object) => {
    if (type === 'Timeout') note(Reflect.get(resource, '_idleTimeout'));
    else if (type === 'TLSWRAP') watchCertificate(resource as TlsHandle, (what) => tell('omit', what));
  };
  createHook({ init, trackPromises: false }).enable();
}

/** Calls a function after the callbacks of each turn of the event loop, which it keeps from waiting until then. */
function beforeEachWait(handle: () => void): void {
  let isDue = false;
  /** The id of its last immediate, or 0 while that is made. */
  let ownId = -1;
  const run = () => {
    isDue = false;
    handle();
  };
  createHook({
    init(id) {
      if (ownId === 0) ownId = id;
    },
    before(id) {
      if (isDue || id === ownId) return;
      isDue = true;
      ownId = 0;
      runLater(run);
    },
    trackPromises: false,
  }).enable();
  // One more turn would bring this event again and again, so only the program may ask for one.
  process.prependListener('beforeExit', () => {
    isDue = true;
    runLater(run).unref();
  });
  runLater(handle);
}

let watcher: ActorWatcher | undefined;

function watchStatecharts(actors: ActorPrototype): void {
  if (watcher === undefined) beforeEachWait(() => watcher?.reportChanges());
  watcher ??= new ActorWatcher({
    contexts: (changes) => tell('contexts', changes),
    step: (step) => tell('statechart', step),
  });
  watcher.watch(actors);
}

/** A forked child may export the same names for its parent. */
let mayBeAdapter = isMainThread && process.send === undefined;

function serveMainScript(exported: unknown): void {
  if (mayBeAdapter) serveAdapter(exported, __filename === adapterPreloadPath, rejectAdapter);
  mayBeAdapter = false;
}

/** All builds of XState for Node, its ES module too, come down to CommonJS files. One of them exports `Actor`. */
function watchCommonJs(): void {
  const prototype = Module.prototype as Module & { load(file: string): void };
  const { load } = prototype;
  prototype.load = function (file) {
    load.call(this, file);
    if (this === process.mainModule) serveMainScript(this.exports);
    else if (file.includes('/xstate/dist/') && this.exports?.Actor) watchStatecharts(this.exports.Actor.prototype);
  };
}

/** The main script is the only module that is imported without a parent. */
function watchMainImport(): void {
  const imports = channel('tracing:module.import:start');
  const onImport = (message: unknown) => {
    const { parentURL, url } = message as { parentURL?: string; url: string };
    if (parentURL !== undefined) return;
    imports.unsubscribe(onImport);
    // By then Node.js has begun to run it. It also reports if that fails.
    runLater(() => import(url).then(serveMainScript, () => {}));
  };
  imports.subscribe(onImport);
}

/** A mistake in an adapter is no failure of its server. */
function rejectAdapter(text: string): never {
  write(2, `${text}\n`);
  tell('panic', { text, stack: [], words: '' });
  process.exit(1);
}

// Children get the preload from the kernel, and not from these arguments.
process.execArgv = process.execArgv.filter((argument) => !argument.endsWith(__filename));
// The exception of a worker is an event for its parent.
if (isMainThread) watchCrashes((error) => tell('panic', describeUncaught(error)));
watchResources();
watchCommonJs();
if (mayBeAdapter) watchMainImport();
