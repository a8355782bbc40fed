/**
 * The cluster of a browser tab, bundled for browsers: no module needs Node, and its runs are those of Node. It plays here
 * with what a browser's worker has, and nothing of Node.
 */

import { isBuiltin } from 'node:module';
import { join, relative } from 'node:path';
import { createContext, runInContext } from 'node:vm';
import { type Plugin, rolldown } from 'rolldown';
import { beforeAll, expect, test } from 'vitest';
import type { FromTabWorker } from '../page/tab/tab-messages.ts';
import { parseStory } from '../story/parse-story.ts';
import { playStory } from '../story/play/play-story.ts';

const root = join(import.meta.dirname, '..');

/** Bundles a module for browsers. Returns its code, and the way to each module of Node that it imports. */
async function bundle(input: string): Promise<{ code: string; wanted: string[] }> {
  const importers = new Map<string, string>();
  const wanted: string[] = [];
  const wayTo = (module: string | undefined): string[] =>
    module === undefined ? [] : [...wayTo(importers.get(module)), relative(root, module)];
  const noteImports: Plugin = {
    name: 'note-imports',
    async resolveId(id, importer) {
      const found = await this.resolve(id, importer, { skipSelf: true });
      if (importer === undefined) return found;
      if (isBuiltin(found?.id ?? id)) wanted.push([...wayTo(importer), id].join(' > '));
      else if (found !== null && !importers.has(found.id)) importers.set(found.id, importer);
      return found;
    },
  };
  const build = await rolldown({ cwd: root, input, platform: 'browser', plugins: [noteImports], logLevel: 'silent' });
  const { output } = await build.generate({ format: 'iife', codeSplitting: false });
  return { code: output[0].code, wanted };
}

let worker: Awaited<ReturnType<typeof bundle>>;
beforeAll(async () => {
  worker = await bundle('./page/tab/worker.ts');
});

test('no module of the worker needs Node', () => {
  expect(worker.wanted).toEqual([]);
});

/** It has what works differently there: time zones, patterns of custom resources, and the sizes of messages. */
const text = `
name: shop
cluster: { nodes: 2 }
date: 2026-03-29T00:59:10Z
manifests:
  - apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: { name: shops.example.com }
    spec:
      group: example.com
      scope: Namespaced
      names: { kind: Shop, plural: shops }
      versions:
        - name: v1
          served: true
          storage: true
          schema:
            openAPIV3Schema:
              type: object
              properties: { town: { type: string, pattern: "^(?i)[a-z]+$" } }
              x-kubernetes-validations: [{ rule: "self.town.matches('^B.*n$')" }]
  - { apiVersion: example.com/v1, kind: Shop, metadata: { name: one }, town: Berlin }
  - apiVersion: batch/v1
    kind: CronJob
    metadata: { name: hourly }
    spec:
      schedule: "0 3 * * *"
      timeZone: Europe/Berlin
      jobTemplate:
        spec: { template: { spec: { restartPolicy: Never, containers: [{ name: a, image: busybox, command: [date] }] } } }
story:
  - at: 20s
    corrupt: { node: node-1 }
    for: 2s
  - at: 25s
    throttle: { node: node-1, rate: 20Ki/s }
    for: 10s
  - at: 30s
    crash: { node: node-2 }
    for: 10s
end: 65s
expect: [{ event: { reason: SuccessfulCreate } }]
`;

/** Plays a story in a context of its own, to its end. */
async function playInBrowser(story: string): Promise<FromTabWorker> {
  const ports: InstanceType<typeof MessageChannel>['port1'][] = [];
  class OpenChannel extends MessageChannel {
    constructor() {
      super();
      ports.push(this.port1);
    }
  }
  const { performance, setTimeout, clearTimeout, TextEncoder, TextDecoder, URL, URLSearchParams } = globalThis;
  const { crypto, structuredClone, queueMicrotask, AbortController, Event, EventTarget } = globalThis;
  const last = await new Promise<FromTabWorker>((resolve) => {
    const scope = createContext({
      atob,
      btoa,
      performance,
      setTimeout,
      clearTimeout,
      TextEncoder,
      TextDecoder,
      URL,
      URLSearchParams,
      crypto,
      structuredClone,
      queueMicrotask,
      AbortController,
      Event,
      EventTarget,
      MessageChannel: OpenChannel,
      postMessage(message: FromTabWorker) {
        if (['outcome', 'crashed', 'refused'].includes(message.is)) resolve(message);
      },
    });
    runInContext(worker.code, scope);
    scope.onmessage({ data: { do: 'play', story: { name: 'shop.yaml', text: story, files: {} }, speed: 'max' } });
  });
  // The cluster would live on. Without its turns it stands still.
  for (const port of ports) port.close();
  return last;
}

test('a run has the same fingerprint as in Node', async () => {
  const reporter = { begin() {}, line() {}, table() {}, end() {} };
  const { fingerprint, passed } = playStory(parseStory(text, { file: 'shop.yaml', folder: '' }), reporter);
  expect(passed).toBe(true);
  expect(await playInBrowser(text)).toMatchObject({ is: 'outcome', outcome: { fingerprint, passed } });
});

test('a story with an add-on is refused with the reason', async () => {
  const mistakes = [{ file: 'mine.ts', what: 'an add-on cannot run in a browser' }];
  expect(await playInBrowser('name: a\ncluster: { addons: [mine.ts] }')).toMatchObject({ is: 'refused', mistakes });
});

test('a story with an application file is refused with the reason', async () => {
  const mistakes = [{ field: 'application', what: 'cannot be used in a browser' }];
  expect(await playInBrowser('name: a\napplication: troupe-app.yaml')).toMatchObject({ is: 'refused', mistakes });
});
