/** Checks that no two pods share an address. Otherwise each would receive requests for the other. */

import type { PauseInput } from '../../../protocol/messages/container.ts';
import type { Invariant } from './invariant.ts';
import { podTitle, podUidOf } from './pod-process.ts';

export const uniquePodAddress: Invariant = {
  name: 'two pods never share an address',
  checks: 'the addresses of all running pause containers',
  watch: ({ objects, keep }, { checked, violated }) => {
    /** The running pause container with each address. Pods in the host network are left out. */
    const owners = keep(new Map<string, string>());
    const addresses = keep(new Map<string, string>());
    return {
      spawned: ({ kind, address, input }) => {
        if (kind !== 'pause') return;
        const { ip, hostNetwork } = input as PauseInput;
        if (hostNetwork) return;
        checked();
        const owner = owners.get(ip);
        if (owner !== undefined) {
          const [one, other] = [owner, address].map((pod) => podTitle(podUidOf(pod), objects));
          violated(`${other} was given ${ip}, which ${one} already has`);
        }
        owners.set(ip, address);
        addresses.set(address, ip);
      },
      ended: ({ kind, address }) => {
        if (kind !== 'pause') return;
        const ip = addresses.get(address) ?? '';
        if (owners.get(ip) === address) owners.delete(ip);
        addresses.delete(address);
      },
    };
  },
};
