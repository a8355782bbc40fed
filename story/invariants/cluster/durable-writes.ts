/** Checks that committed writes survive in every member and after every crash, and that revisions only grow. */

import type { KeyValue } from '../../../protocol/messages/etcd.ts';
import type { Invariant } from './invariant.ts';

export const durableWrites: Invariant = {
  name: 'what was written stays written',
  checks: 'the logs of all etcd members, including after a restart',
  watch: ({ log, keep }, { checked, violated }) => {
    const state = keep({ seen: 0 });
    return {
      passed: () => {
        if (log.revision > state.seen) checked();
        state.seen = log.revision;
        log.compare((member, was, is) => {
          violated(`revision ${was.modRevision} was ${wordsOf(was)}, and is ${wordsOf(is)} in ${member}`);
        });
      },
    };
  },
};

function wordsOf(change: KeyValue | undefined): string {
  if (change === undefined) return 'absent';
  const { key, version, modRevision } = change;
  return version === 0 ? `the deletion of ${key}` : `version ${version} of ${key} (revision ${modRevision})`;
}
