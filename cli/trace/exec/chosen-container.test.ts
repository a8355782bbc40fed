/** `troupe trace exec` chooses a container as `kubectl exec` does, and never guesses between pods. */

import { expect, test } from 'vitest';
import type { RecordedMoment } from '../../../replay/exec/recorded-moment.ts';
import type { LogNames } from '../logs/log-names.ts';
import { chooseContainer } from './chosen-container.ts';

/** Each address is `pod/container`. The pods declare `main` first, and `db-0` prefers `side`. */
function choose(addresses: readonly string[], name: string, container?: string): string {
  const podNameOf = (address: string) => address.split('/')[0];
  const running = addresses.map((address) => {
    const [pod, own] = address.split('/');
    return [address, { address, input: { pod, pause: pod, config: { name: own } } }] as const;
  });
  const podOf = (address: string) => ({
    metadata: { annotations: address.startsWith('db-0') ? { 'kubectl.kubernetes.io/default-container': 'side' } : {} },
    spec: { containers: [{ name: 'main' }] },
  });
  const names = { podNameOf, podOf, find: (sought: string) => addresses.filter((one) => one.startsWith(sought)) };
  const moment = { containers: new Map(running) } as unknown as RecordedMoment;
  return chooseContainer(moment, names as unknown as LogNames, { path: 'a.troupe', at: '5s', name, container }).address;
}

const all = ['web-0/side', 'web-0/main', 'web-1/main', 'db-0/main', 'db-0/side'];
const pods = (length: number) => Array.from({ length }, (_, i) => `p${i}/main`);

test.each([
  ['web-0', undefined, 'web-0/main'],
  ['web-0', 'side', 'web-0/side'],
  ['web-0/side', undefined, 'web-0/side'],
  ['db', undefined, 'db-0/side'],
])('%s with -c %s is %s', (name, container, address) => {
  expect(choose(all, name, container)).toBe(address);
});

test.each<[Parameters<typeof choose>, RegExp]>([
  [[all, 'web'], /"web" has several pods at 5s/],
  [[all, 'web-0', 'gone'], /no container "gone" runs in web-0 at 5s.*-c: side, main/s],
  [[all, 'cache'], /no container of "cache" runs at 5s.*these run then: web-0, web-1, db-0\./s],
  [[[], 'cache'], /none runs then/],
  [[pods(8), 'cache'], /p6, p7\. /],
  [[pods(9), 'cache'], /p6, p7 and 1 more\. /],
])('choice %# is refused', (choice, message) => {
  expect(() => choose(...choice)).toThrow(message);
});
