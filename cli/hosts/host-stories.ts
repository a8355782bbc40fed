/** Lets stories play on a host of several. */

import type { LiveHost } from '../../deploy/hosts/live-host.ts';
import { serveJson } from '../../deploy/nats/json-service.ts';
import type { NatsClient } from '../../engine/nats/nats-client.ts';
import { hostAddress } from '../../protocol/subjects.ts';
import { StoryService, storiesSubject } from '../../story/live/story-service.ts';

/** Answers the runners of stories. Returns a function that ends it. */
export function serveStories(
  { nats }: NatsClient,
  host: LiveHost,
  print: (line: string) => void,
  hasFixedNodes: boolean,
): () => void {
  const { liveCluster, faults, counters, transport, pacer, watchNotes } = host;
  const { cluster } = liveCluster;
  const stories = new StoryService({ cluster, faults, counters, hasFixedNodes, print, pacer, watchNotes });
  const subscription = serveJson(nats, storiesSubject(cluster.spec.name, faults.host), (text) => {
    // The users and the traffic of a story have these addresses.
    transport.addLocalPattern(`${hostAddress(cluster.spec.name, faults.host, 'actor')}.*`);
    return stories.answer(JSON.parse(text));
  });
  return () => {
    subscription.unsubscribe();
    stories.stop();
  };
}
