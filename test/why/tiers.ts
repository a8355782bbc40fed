/** A story with two tiers, web and api, which are either described or unchanged Node.js programs. */

import { join } from 'node:path';
import { images, type WorkloadOptions, workload } from '../../story/testing/small-stories.ts';

const program = { node: join(import.meta.dirname, 'programs/tier.js') };

export const tierImages = {
  'described workloads': images({ web: { dependencies: [{ target: 'api:80', timeoutMs: 500 }] }, api: {} }),
  programs: images({ web: program, api: program }),
};

export interface TierOptions {
  readonly kind?: keyof typeof tierImages;
  /** The flaw of `programs/tier.js`. */
  readonly scene?: string;
  readonly web?: WorkloadOptions & { readonly env?: readonly object[] };
  readonly api?: WorkloadOptions;
}

export function tiers({ kind = 'programs', scene = '', web = {}, api = {} }: TierOptions) {
  const sceneVariable = { name: 'SCENE', value: scene };
  const env = [sceneVariable, { name: 'UPSTREAM', value: 'http://api/' }, ...(web.env ?? [])];
  const on = (node: string) => ({ nodeSelector: { 'kubernetes.io/hostname': node } });
  return {
    name: 'two tiers',
    cluster: { nodes: 2, images: tierImages[kind] },
    manifests: [
      ...workload('web', { container: { env, ...web.container }, pod: { ...on('node-1'), ...web.pod } }),
      ...workload('api', {
        container: { env: [sceneVariable], ...api.container },
        pod: { ...on('node-2'), ...api.pod },
      }),
    ],
    traffic: [{ name: 'users', to: 'http://web/', rate: '2/s' }],
    end: '26s',
    expect: [{ traffic: { failed: 0 } }],
  };
}
