/** Tests of which server stops for a cut link, over all states of three machines and their links. */

import { expect, test } from 'vitest';
import type { MemberServer } from './admissions.ts';
import { findCutLink } from './link-watch.ts';

const hosts = ['a', 'b', 'c'];
const servers = hosts.map((host) => ({ host }) as MemberServer);

/** Returns the hosts that stop their server while these machines (`a`) and links (`ab`) are down. */
async function stopping(down: readonly string[], { isBusy = false, known = '' } = {}): Promise<string[]> {
  const works = (x: string, y: string) => ![x, y, x + y, y + x].some((one) => down.includes(one));
  const found = hosts.map((own) =>
    findCutLink(servers, own, known, {
      answers: async ({ host }) => !isBusy && (known !== '' || works(own, host)),
      reaches: async ({ host }) => works(own, host),
      isReachedBy: async (witness, { host }) => works(own, witness.host) && works(witness.host, host),
    }),
  );
  return (await Promise.all(found)).flatMap((other, i) => (other === undefined ? [] : `${hosts[i]} for ${other}`));
}

test('the later end of a cut link stops, and only if nothing else is down', async () => {
  const parts = ['a', 'b', 'c', 'ab', 'ac', 'bc'];
  const expected: Record<string, string[]> = { ab: ['b for a'], ac: ['c for a'], bc: ['c for b'] };
  for (let bits = 0; bits < 2 ** parts.length; bits++) {
    const down = parts.filter((_, i) => bits & (1 << i));
    expect(await stopping(down), down.join()).toEqual(expected[down.join()] ?? []);
  }
});

test('a busy host is no cut', async () => {
  expect(await stopping([], { isBusy: true })).toEqual([]);
});

test('a stopped server stays so while answers come by a detour, and starts when it is needed', async () => {
  expect(await stopping(['ab'], { known: 'a' })).toEqual(['b for a']);
  expect(await stopping(['ab', 'c'], { known: 'a' })).toEqual([]);
});
