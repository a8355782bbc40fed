/** Records the run of a story in a trace, with everything needed to repeat it. */

import { join, relative } from 'node:path';
import { disk } from '../cluster/files/disk.ts';
import { type Files, filesInMemory } from '../cluster/files/files.ts';
import { readTextFile } from '../cluster/manifests/manifests.ts';
import { mainFileIn } from '../cluster/manifests/project.ts';
import type { Recorder } from '../engine/core/recorder.ts';
import type { Engine } from '../engine/engine.ts';
import type { RecordedStory } from '../trace/format/header.ts';
import { type RecordingOptions, RunRecorder } from '../trace/run-recorder.ts';
import type { RunObserver } from './play/run-observer.ts';
import type { PreparedStory } from './prepared-story.ts';
import { clusterSpecOf } from './story-cluster.ts';

/** Virtual time between two checkpoints in the trace, in ms. They show where a rerun diverges. */
const markEveryMs = 10_000;

/** Records one run of a story. */
export class StoryRecorder implements RunObserver {
  readonly #script: PreparedStory;
  readonly #recording: RecordingOptions;
  readonly #version: string;
  #record: RunRecorder | undefined;
  #markAtMs = 0;

  /** Writes nothing before `begin`. `version` is Troupe's. */
  constructor(story: PreparedStory, recording: RecordingOptions, version: string) {
    this.#script = story;
    this.#recording = recording;
    this.#version = version;
  }

  /** Creates the file before the run is set up. Returns the recorder for the run. @throws the system's error */
  begin(engine: Engine): Recorder {
    this.#record = new RunRecorder(this.#recording, headerOfStory(this.#script, engine, this.#version));
    this.#markAtMs = engine.epochMs + markEveryMs;
    return this.#record.recorder;
  }

  /** Writes a checkpoint when one is due. */
  afterEvent(engine: Engine): void {
    if (engine.now() < this.#markAtMs) return;
    this.#markAtMs = engine.now() + markEveryMs;
    this.#record?.recordCheckpoint(engine.checkpoint());
  }

  /** Writes everything so far to the file, so that it can be read while the run is stopped. */
  save(engine: Engine): void {
    this.#record?.recordCheckpoint(engine.checkpoint());
    this.#record?.flush();
  }

  /** Writes the last checkpoint, unless the run has failed within an event, and closes the file. */
  end(engine: Engine, hasFailed: boolean): void {
    if (!hasFailed) this.#record?.recordCheckpoint(engine.checkpoint());
    this.#record?.close();
  }

  /** The current size of the file in bytes. */
  get bytes(): number {
    return this.#record?.bytes ?? 0;
  }
}

/** The end of the name under which a trace has what Kustomize or Helm has made of a folder. */
const renderedEnding = ' (as rendered)';

function recordedStoryOf(story: PreparedStory): RecordedStory {
  const { file, text, folder, manifests, changes, set, rendered = new Map(), applicationFile = file } = story;
  const texts = new Map<string, string>();
  for (const [path, output] of rendered) {
    // Its main file tells what kind of folder it is.
    const main = join(path, mainFileIn(path, disk) ?? '');
    if (disk.kindOf(main) === 'file') texts.set(main, readTextFile(main));
    texts.set(`${path}${renderedEnding}`, output);
  }
  for (const { path, content } of changes.values())
    texts.set(path, content?.map((part) => new TextDecoder().decode(part)).join('') ?? readTextFile(path));
  const all = [manifests.first, ...manifests.applied.values()].flat();
  // Of a rendered folder the output is enough.
  const isInRendered = (path: string) => [...rendered.keys()].some((one) => !relative(one, path).startsWith('..'));
  const others = [...(story.readPaths ?? [])].filter((path) => !isInRendered(path));
  const paths = [...all.map(({ position }) => position.file), ...others];
  // Objects that are written inline are part of the story's text already, and Troupe has those of CoreDNS.
  for (const path of [...paths, applicationFile])
    if (path !== file && !texts.has(path) && disk.kindOf(path) === 'file') texts.set(path, readTextFile(path));
  return { file, text, folder, set, files: new Map([...texts].sort(([a], [b]) => (a < b ? -1 : 1))) };
}

/** Returns whether a file of a recorded story is the output of Kustomize or Helm. */
export function isRendered(path: string): boolean {
  return path.endsWith(renderedEnding);
}

/** Returns the files of a recorded story. Its folders need neither Kustomize nor Helm any more. */
export function filesOfRecorded({ files }: RecordedStory): Files {
  const outputs = [...files].filter(([path]) => isRendered(path));
  return {
    ...filesInMemory(Object.fromEntries([...files].filter(([path]) => !isRendered(path)))),
    rendered: new Map(outputs.map(([path, output]) => [path.slice(0, -renderedEnding.length), output])),
  };
}

/** Returns what the header of a trace says about the run of a story. */
export function headerOfStory(script: PreparedStory, { seed, epochMs }: Engine, version: string) {
  const cluster = clusterSpecOf(script.story);
  const story = recordedStoryOf(script);
  return { version, seed, epochMs, cluster, boots: 0, isSupervised: false, disks: new Map(), story };
}
