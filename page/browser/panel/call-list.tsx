/** The calls to and from a selected Service, each with what it carries. */

import { visitors } from '../../snapshot/service-calls.ts';
import { countsOn, linksOf, nameOfNode } from '../graph/call-traffic.ts';
import { seenCalls } from '../graph/graph-offer.ts';
import { describeTraffic, sumRecent } from '../headline/failing-requests.ts';
import { playhead, select, shownMs, snapshotVersion } from '../viewer.ts';
import { byName } from '../words.ts';

/** Lists who calls a Service, or what its pods call. A name selects the other end. */
export function CallList({ service, end }: { service: string; end: 'from' | 'to' }) {
  snapshotVersion.value;
  const links = linksOf(seenCalls.value).filter((link) => link[end === 'from' ? 'to' : 'from'] === service);
  if (links.length === 0) return null;
  return (
    <table class="calls">
      <caption>{end === 'from' ? 'Called by' : 'Calls'}</caption>
      <tbody>
        {links
          .sort((a, b) => byName(a[end], b[end]))
          .map((link) => {
            const key = link[end];
            const counts = countsOn(link, playhead.snapshot.requests);
            return (
              <tr key={key}>
                <td>
                  {key === visitors ? (
                    nameOfNode(key)
                  ) : (
                    <button type="button" class="link" onClick={() => select({ is: 'service', key })}>
                      {nameOfNode(key)}
                    </button>
                  )}
                </td>
                <td class={sumRecent(counts, shownMs.value).failed > 0 ? 'wrong' : ''}>
                  {describeTraffic(counts, shownMs.value)}
                </td>
              </tr>
            );
          })}
      </tbody>
    </table>
  );
}
