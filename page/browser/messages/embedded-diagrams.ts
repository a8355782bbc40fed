/** The diagrams of an exported file, which has no server: they are made in the page, by the same code. */

import { inflateSync } from 'fflate';
import { countBefore } from '../../../protocol/binary-search.ts';
import { RecentMap } from '../../../replay/export/recent-map.ts';
import { ActorPlaces } from '../../diagram/actor-places.ts';
import { RunDiagrams } from '../../diagram/run-diagrams.ts';
import type { EmbeddedFailureMessages } from '../../exported/embedded-run.ts';
import type { DiagramAnswer, DiagramRequest } from '../../snapshot/diagram-requests.ts';
import { bytesIn, readEmbedded } from '../data-elements.ts';
import { EmbeddedRecords } from './embedded-records.ts';
import { loadEvents } from './event-loading.ts';

let opening: Promise<RunDiagrams> | undefined;

/** Answers as a server would. */
export async function answerFromFile(request: DiagramRequest): Promise<DiagramAnswer | { readonly error: string }> {
  opening ??= openDiagrams();
  try {
    return await (await opening).answerWithPauses(request);
  } catch (error) {
    return { error: (error as Error).message };
  }
}

async function openDiagrams(): Promise<RunDiagrams> {
  const events = await loadEvents();
  const failures = await readEmbedded<EmbeddedFailureMessages>('failure-messages');
  const records = new EmbeddedRecords(events, contentReader());
  const places = new ActorPlaces(events.index.places);
  const diagrams = new RunDiagrams({ records, beginMs: 0, failure: (kind, number) => failures[kind][number] }, places);
  diagrams.setFaults(events.index.faults);
  return diagrams;
}

/** Returns a function that reads the content of an event. It keeps the last few blocks of contents unpacked. */
function contentReader(): (event: number) => unknown {
  const elements = [...document.querySelectorAll('script[data-contents]')];
  const firsts = elements.map((element) => Number(element.getAttribute('data-contents')));
  const blocks = new RecentMap<number, readonly unknown[]>(6);
  return (event) => {
    const place = countBefore(firsts.length, (i) => firsts[i]! <= event) - 1;
    const block = blocks.get(place) ?? unpack(elements[place]!);
    blocks.set(place, block);
    return block[event - firsts[place]!];
  };
}

/** Many watchers get the same event, which is parsed once. */
function unpack(element: Element): unknown[] {
  const parsed = new Map<string, unknown>();
  const lines = new TextDecoder().decode(inflateSync(bytesIn(element))).split('\n');
  return lines.map((line) => (line === '' ? undefined : parsed.getOrInsertComputed(line, () => JSON.parse(line))));
}
