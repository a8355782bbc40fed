/** Stories of Services that call each other, for the tests and the picture of the graph. */

import { images, workload } from '../../story/testing/small-stories.ts';

/** What each Service calls. Visitors enter at the first. */
type Calls = Readonly<Record<string, readonly string[]>>;

export const shopCalls: Calls = {
  frontend: ['productcatalogservice', 'recommendations', 'checkout', 'cart'],
  recommendations: ['productcatalogservice'],
  checkout: ['payment', 'shipping', 'cart'],
  cart: ['redis'],
};

/** Returns a story with a flow of visitors for each call of the entry. One Service loses its pods at 20 s. */
export function callingStory(name: string, calls: Calls, lost: string): object {
  const [entry = ''] = Object.keys(calls);
  const names = [...new Set([entry, ...Object.values(calls).flat()])];
  const programOf = (caller: string) => ({
    dependencies: (calls[caller] ?? []).map((to) => ({
      target: `${to}:80`,
      ...(caller === entry && { onPath: `/${to}` }),
    })),
  });
  return {
    name,
    cluster: { nodes: 3, images: images(Object.fromEntries(names.map((one) => [one, programOf(one)]))) },
    manifests: names.flatMap((one) => workload(one, { replicas: one === entry ? 2 : 1 })),
    traffic: calls[entry]!.map((to) => ({ name: to, to: `http://${entry}/${to}`, rate: '3/s', from: '13s' })),
    story: [{ at: '20s', scale: { [`deployment/${lost}`]: 0 } }],
    end: '40s',
  };
}
