/** The kubelet on a full disk: which images it deletes, and which pods it evicts. */

import * as fc from 'fast-check';
import { type PodUsage, rankForDisk } from '../../../actors/node/kubelet/eviction/pod-ranking.ts';
import { bytesToFree, chooseImages } from '../../../actors/node/kubelet/image-collection/choose-images.ts';
import type { Pod } from '../../../protocol/objects.ts';
import { decision } from '../decision.ts';

/** Images with different ages and last uses, the oldest first. */
const images = fc
  .array(fc.record({ size: fc.integer({ min: 1, max: 12 }), lastUse: fc.nat(3), isUsed: fc.boolean() }), {
    maxLength: 8,
  })
  .map((all) =>
    all.map(({ size, lastUse, isUsed }, index) => ({
      id: `i${index}`,
      size,
      ageSeconds: (all.length - index) * 60 - 30,
      lastUse: lastUse === 0 ? 0 : lastUse * 10 + ((index * 7) % 10),
      isUsed,
    })),
  );

const size = fc.constantFrom(0, 100, 400, 2000);
const pods = fc
  .array(
    fc.record({
      priority: fc.constantFrom(0, 0, 5, -1),
      request: fc.constantFrom(undefined, '300Mi', '1Gi'),
      sizes: fc.tuple(size, size, size),
    }),
    { maxLength: 6 },
  )
  .map((all) => ({
    pods: all.map(({ priority, request }, index): Pod => {
      const resources = request === undefined ? {} : { requests: { 'ephemeral-storage': request } };
      const spec = { priority, containers: [{ name: 'main', resources }], volumes: [{ name: 'cache', emptyDir: {} }] };
      return { apiVersion: 'v1', kind: 'Pod', metadata: { name: `p${index}` }, spec };
    }),
    // Different sizes, since Go's order of equals is not stable.
    used: Object.fromEntries(
      all.flatMap(({ sizes }, index) =>
        index === 5 ? [] : [[`p${index}`, sizes.map((mebibytes) => mebibytes * 2 ** 20 + index * 4096)]],
      ),
    ),
  }));

export const decisions = [
  decision({
    name: 'kubelet: the order of evictions from a full disk',
    upstream: 'eviction.rankDiskPressureFunc',
    input: pods,
    decide: (input) => {
      const fileSystems = ['nodefs', 'imagefs'] as const;
      const usages = input.pods.map((pod): PodUsage => {
        const places = ['layer', 'log', 'volume/cache'];
        const files = input.used[pod.metadata.name]?.map((bytes, index) => ({
          place: places[index] ?? '',
          bytes,
          fileSystems,
        }));
        return { pod, containers: files === undefined ? [] : [{ name: 'main', files } as never] };
      });
      return rankForDisk('nodefs')(usages).map(({ pod }) => pod.metadata.name);
    },
  }),
  decision({
    name: 'kubelet: which images are deleted',
    upstream: 'images.realImageGCManager.GarbageCollect',
    input: fc.record({
      capacity: fc.constantFrom(100, 97),
      available: fc.nat(40),
      high: fc.constantFrom(85, 90, 80),
      low: fc.constantFrom(80, 70),
      minAgeSeconds: fc.constant(120),
      images,
    }),
    decide: (input) => {
      const policy = { highPercent: input.high, lowPercent: input.low, minAgeMs: input.minAgeSeconds * 1000 };
      const bytes = bytesToFree(policy, input);
      if (bytes === undefined) return [];
      const records = input.images.map(({ id, size, ageSeconds, lastUse, isUsed }) => ({
        id,
        sizeBytes: size,
        isUsed,
        firstSeenMs: -ageSeconds * 1000,
        lastUsedMs: lastUse === 0 ? Number.NEGATIVE_INFINITY : lastUse,
      }));
      return chooseImages(records, bytes, 0, policy)
        .map(({ id }) => id)
        .sort();
    },
  }),
];
