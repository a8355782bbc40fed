/** Prints the dump that the guide checks. */

import { nodeOf, objectOf, printedList, runningWorkload } from '../../../../check/dump/testing/made-up-cluster.ts';

const a = 'ip-10-0-1-9';
const b = 'ip-10-0-3-7';
const c = 'ip-10-0-5-2';

console.log(
  printedList([
    objectOf('v1', 'Namespace', { name: 'shop' }),
    ...[a, b, c].map((name) => nodeOf(name, { labels: { 'eks.amazonaws.com/nodegroup': 'general' } })),
    ...runningWorkload('ledger', [b, c], { namespace: 'billing', budget: { minAvailable: 2 } }),
    ...runningWorkload('cart', [a], { startSeconds: 40 }),
    ...runningWorkload('web', [a, b, c], { budget: { maxUnavailable: 1 } }),
  ]),
);
