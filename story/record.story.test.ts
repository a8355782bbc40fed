/** The recording of a story. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { TraceReader } from '../trace/trace-reader.ts';
import { parseStory } from './parse-story.ts';
import { playStory } from './play/play-story.ts';
import { filesOfRecorded, StoryRecorder } from './record.ts';

const silentReporter = { begin: () => {}, line: () => {}, table: () => {}, end: () => {} };

test('a story with DNS in pods is recorded, although their manifests are in no file', () => {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-record-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const story = parseStory('{ name: a, cluster: { nodes: 1, dns: pods }, end: 10s }', { file: 'a.yaml', folder: '' });
  const recorder = new StoryRecorder(story, { path: join(folder, 'run.troupe'), level: 'inputs' }, 'test');
  expect(playStory(story, silentReporter, recorder).passed).toBe(true);
  expect(recorder.bytes).toBeGreaterThan(0);
});

test('a run and its trace have the same count of messages, whether it is recorded or not', () => {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-record-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const text = '{ name: a, cluster: { nodes: 1 }, story: [{ at: 5s, crash: node-1 }], end: 20s }';
  const story = parseStory(text, { file: 'a.yaml', folder: '' });
  const path = join(folder, 'run.troupe');
  const { messages } = playStory(story, silentReporter, new StoryRecorder(story, { path, level: 'messages' }, 'test'));
  const reader = new TraceReader(path);
  onTestFinished(() => reader.close());
  expect(reader.index.kinds.get('message.sent')).toBe(messages);
  expect(playStory(story, silentReporter).messages).toBe(messages);
});

test('a trace has the files of static pods and of images, so that its story can be read without them', () => {
  const own = mkdtempSync(join(tmpdir(), 'troupe-record-files-'));
  const spec = { containers: [{ name: 'a', image: 'example.com/a' }] };
  writeFileSync(
    join(own, 'pod.yaml'),
    JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'a' }, spec }),
  );
  writeFileSync(join(own, 'images.yaml'), '- { image: example.com/a, workload: { startupMs: 1 } }');
  const place = { node: 'node-1', file: 'a.yaml', manifest: 'pod.yaml' };
  const text = JSON.stringify({ name: 'a', cluster: { nodes: 1, images: ['images.yaml'] }, story: [{ place }] });
  const path = join(own, 'run.troupe');
  const where = { file: 'a.yaml', folder: own };
  const script = parseStory(text, where);
  playStory(script, silentReporter, new StoryRecorder(script, { path, level: 'inputs' }, 'test'));
  const reader = new TraceReader(path);
  reader.close();
  const recorded = reader.header?.story ?? expect.unreachable();
  rmSync(own, { recursive: true });
  expect(parseStory(text, { ...where, files: filesOfRecorded(recorded) }).story).toEqual(script.story);
});
