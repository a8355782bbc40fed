/** The page of a trace. Where it can, it plays the run again: then everything is there, whatever was recorded. */

import { existsSync, readFileSync } from 'node:fs';
import { disk } from '../../cluster/files/disk.ts';
import { combineRecorders } from '../../engine/core/recorder.ts';
import { ReplayDivergedError } from '../../engine/input-replay.ts';
import { runOnce } from '../../lab/runs/trial/run-once.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import { explainRerunError, isOwnTrace, playsSameRun } from '../../replay/rerun/other-troupe.ts';
import { readRecordedRun } from '../../replay/rerun/recorded-run.ts';
import { Rerun } from '../../replay/rerun/rerun.ts';
import { isOwnFile } from '../../runtimes/modules/recorded-modules.ts';
import { parseStory } from '../../story/parse-story.ts';
import { silentReporter } from '../../story/play/run-reporter.ts';
import type { PreparedStory } from '../../story/prepared-story.ts';
import { filesOfRecorded, isRendered } from '../../story/record.ts';
import type { TraceHeader } from '../../trace/format/header.ts';
import { outlineOf } from '../../trace/outline/trace-outline.ts';
import type { TraceReader } from '../../trace/trace-reader.ts';
import type { ActorReport } from '../snapshot/page-messages.ts';
import { selectedAddress } from '../snapshot/selected-address.ts';
import { PageThread } from '../thread/page-thread.ts';
import type { PageListener } from '../thread/thread-messages.ts';
import { watchOptionsOfTrace } from '../watch/node-patience.ts';
import { RunSentences } from '../watch/run-sentences.ts';
import { RunWatcher } from '../watch/run-watcher.ts';
import { ActorArchive } from './actor-archive.ts';
import { RecordedActors } from './recorded-actor.ts';
import { TraceFeed } from './watch-trace.ts';

/**
 * Returns the story of a trace as it was played, or undefined: where there is none, where it has code that has changed
 * or is not the reader's own, or where the run was changed by `troupe trace whatif`.
 */
export function storyOfTrace({ story, seed, changes = [], cluster }: TraceHeader): PreparedStory | undefined {
  if (story === undefined || changes.length > 0) return undefined;
  const { file, text, folder, files, set } = story;
  const options = { seed, set, isStored: true, addons: cluster?.addons ?? [], mayLoad: isOwnFile };
  const recorded = filesOfRecorded(story);
  try {
    // Modules are loaded from the disk, so a story with code needs its files there, unchanged.
    const isOnDisk = [...files].every(
      ([path, content]) => isRendered(path) || (existsSync(path) && readFileSync(path, 'utf8') === content),
    );
    if (!isOnDisk && [...files.keys()].some((path) => /\.[cm]?[jt]s$/.test(path))) return undefined;
    const source = isOnDisk ? { ...disk, rendered: recorded.rendered ?? new Map() } : recorded;
    return parseStory(text, { file, folder, files: source }, options);
  } catch {
    return undefined;
  }
}

/** Returns the story of a trace if this version plays it as it was recorded. The sentences of another run would not fit. */
export function repeatableStoryOf({ path, header }: TraceReader): PreparedStory | undefined {
  const story = header && storyOfTrace(header);
  if (header === undefined || story === undefined || isOwnTrace(header)) return story;
  const last = header.source === 'hosts' ? undefined : readRecordedRun(path).entries.at(-1);
  if (last === undefined || !('fingerprint' in last)) return undefined;
  const { fingerprint } = runOnce(story, silentReporter, { isWatched: false, hasAssumptions: false });
  return fingerprint === last.fingerprint ? story : undefined;
}

/** The file that the user named, and what keeps its page from showing the recorded run whole. */
export interface TraceOrigin {
  readonly path: string;
  /** A few words that follow the name of the run, and the explanation. */
  readonly caveat?: string;
  readonly notes?: string;
}

/** Returns the name of a run with the caveat of its trace. */
export function nameWith(name: string, { caveat }: TraceOrigin): string {
  return caveat === undefined ? name : `${name} (${caveat})`;
}

/** Returns the sentences on what the page of a trace lacks. */
export function notesOf({ notes }: TraceOrigin, header: TraceHeader | undefined): string[] {
  const lacksObjects = header?.part !== undefined && !header.part.masters.etcd?.length;
  const why =
    'This host has no member of etcd, so its trace has no nodes or pods. troupe trace record records all hosts.';
  return [notes ?? [], lacksObjects ? why : []].flat();
}

/** Says why a trace whose story cannot be played has no verdict; undefined if it has no story. */
export function whyNoVerdict(header: TraceHeader | undefined): string | undefined {
  if (header?.story === undefined || (header.changes ?? []).length > 0) return undefined;
  const why = `A verdict comes from playing ${header.story.file} again, so this run may have failed.`;
  return `${why} Open the trace in its project, with the code and the version of Troupe that recorded it.`;
}

/** Serves the page of one trace. */
export class TracePage {
  readonly #reader: TraceReader;
  readonly #header: TraceHeader;
  readonly #actors: RecordedActors;
  #thread!: PageThread;
  #watcher!: RunWatcher;
  #sentences!: RunSentences;
  /** Undefined where the run could not be played again. */
  #archive: ActorArchive | undefined;

  private constructor(reader: TraceReader, header: TraceHeader) {
    this.#reader = reader;
    this.#header = header;
    this.#actors = new RecordedActors(reader, header.epochMs);
  }

  /** Serves the page, which is empty until `read`. The reader stays open until `close`. @throws Error where the port is taken */
  static async start(
    reader: TraceReader,
    header: TraceHeader,
    listener: PageListener,
    origin: TraceOrigin = reader,
  ): Promise<{ page: TracePage; url: string }> {
    const { epochMs, seed, version, story } = header;
    const page = new TracePage(reader, header);
    const { path } = origin;
    const notes = notesOf(origin, header).join(' ');
    const command = `troupe trace view ${shellQuote(path)}`;
    const name = nameWith(story?.file ?? path, origin);
    const lacking = { ...(notes && { lacks: notes }), noVerdict: whyNoVerdict(header) };
    const run = { name, seed, version, epochMs, source: 'trace', command, ...lacking } as const;
    const describe = (selected: string, atMs = 0) => page.#describe(selected, atMs);
    const { thread, url } = await PageThread.start({ run, ...listener }, { describe }, header.cluster);
    page.#thread = thread;
    return { page, url };
  }

  /** Reads the trace, while open pages follow. @throws TraceError where another version has recorded only inputs */
  read(): void {
    if (!this.#playAgain()) this.#readRecords();
    this.#thread.complete();
  }

  async close(): Promise<void> {
    await this.#thread.close();
    this.#archive?.remove();
    this.#reader.close();
  }

  #beginWatching(): void {
    const { epochMs } = this.#header;
    const options = watchOptionsOfTrace(this.#header);
    this.#watcher = new RunWatcher({ epochMs, ...options, onSecret: this.#thread.addSecret }, this.#thread.add);
    this.#sentences = new RunSentences(epochMs, (line) => this.#watcher.addLine(line));
    this.#watcher.onWrite = this.#sentences.handleWrite;
  }

  /** Plays the run again. Returns false where only its records can be read. */
  #playAgain(): boolean {
    const { source, cluster, version } = this.#header;
    if (source === 'hosts' || cluster === undefined) return false;
    const run = readRecordedRun(this.#reader.path);
    if (this.#header.level !== 'inputs' && !playsSameRun(run)) return false;
    this.#beginWatching();
    const archive = new ActorArchive(this.#header, cluster, version);
    this.#archive = archive;
    const recorder = combineRecorders([this.#watcher, this.#sentences, archive.recorder]) ?? this.#watcher;
    let rerun: Rerun | undefined;
    try {
      rerun = new Rerun(run, { recorder });
      this.#watcher.readFrom(rerun.engine, cluster.name);
      archive.keepLogs(rerun.engine);
      rerun.play();
      this.#sentences.flush();
      this.#watcher.flush(rerun.engine.now());
    } catch (error) {
      archive.remove();
      this.#archive = undefined;
      const hasMessages = this.#reader.index.kinds.has('message.delivered');
      const isOther = error instanceof ReplayDivergedError || !isOwnTrace(this.#header);
      if (!isOther || !hasMessages) throw explainRerunError(error, { path: this.#reader.path, header: this.#header });
      this.#thread.reset();
      return false;
    } finally {
      rerun?.engine.release();
    }
    archive.complete();
    return true;
  }

  #readRecords(): void {
    this.#beginWatching();
    const feed = new TraceFeed(outlineOf(this.#reader), this.#header.epochMs, this.#watcher, this.#sentences);
    for (const record of this.#reader.records()) feed.handle(record);
    this.#sentences.flush();
    this.#watcher.flush(this.#reader.span?.toMs ?? this.#header.epochMs);
  }

  #describe(selected: string, atMs: number): ActorReport | undefined {
    const { cluster } = this.#header;
    const address = selectedAddress(selected, cluster?.name ?? 'c', this.#watcher);
    return this.#archive?.describe(address, atMs) ?? this.#actors.report(address, atMs);
  }
}
