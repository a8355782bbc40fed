/** Records a story on three hosts in virtual time, as `troupe run --record` does on real ones. */

import { lossReasons } from '../../../trace/hosts/loss-reasons.ts';
import { MergedTrace } from '../../../trace/hosts/merged-trace.ts';
import type { RunOutcome } from '../../outcome.ts';
import type { PreparedStory } from '../../prepared-story.ts';
import { type BegunStory, recordingNameOf } from '../story-protocol.ts';
import type { VirtualSite } from './virtual-site.ts';

/** Plays a story, and writes its trace to `path`. */
export function recordOnSite(site: VirtualSite, story: PreparedStory, path: string): RunOutcome {
  let trace: MergedTrace | undefined;
  const outcome = site.play(
    story,
    { isWatched: false, keepsObjects: true, level: 'messages' },
    {
      begin(begun) {
        trace = openTrace(path, begun);
      },
      block: (block) => trace?.add(block, 0),
      loseHost: (host) => trace?.handleLostHost(host, lossReasons.gone),
    },
  );
  trace?.close();
  return outcome;
}

function openTrace(path: string, { spec, hosts, startMs }: BegunStory): MergedTrace {
  const run = { epochMs: startMs, seed: 1, cluster: spec, boots: 0, isSupervised: true, disks: new Map() };
  const trace = new MergedTrace(path, { level: 'messages', version: '', code: '', source: 'hosts', ...run }, () => {});
  const position = { blocks: 0, records: 0, lostRecords: 0, atMs: startMs };
  for (const host of hosts) trace.expect(host, { recording: recordingNameOf(host), ...position });
  return trace;
}
