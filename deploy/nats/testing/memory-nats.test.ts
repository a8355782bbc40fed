/** Runs the conformance suite of buckets on those in memory. */

import { sleep } from '../../../engine/event-loop/clock.ts';
import { testBucketStore } from './conformance.ts';
import { MemoryNats } from './memory-nats.ts';

testBucketStore(() => {
  const nats = new MemoryNats();
  const stores = [nats.connect(), nats.connect(), nats.connect()] as const;
  return {
    stores,
    run: (test) => nats.time.run(test),
    async restart(data) {
      if (data === 'lost') nats.streams = new Map();
      await sleep(nats.time, 100);
    },
    setPaused(isPaused) {
      for (const store of stores) store.fate = () => (isPaused ? { requestDelayMs: 100 } : undefined);
    },
  };
});
