/** The image registry's actor definition: it replies to requests after its latency and the time of a download. */

import { defineActor, type Self } from '../../../protocol/actor.ts';
import type { ContainerProgram, RegistryImage } from '../../../protocol/container-program.ts';
import type { FlagValues } from '../../../protocol/flags.ts';
import { canonicalReference, digestOf, parseReference } from '../../../protocol/image-reference.ts';
import type {
  ImageFetch,
  ImageFetched,
  ImageUnavailable,
  LayersFetch,
  LayersFetched,
  RegistryFail,
} from '../../../protocol/messages/registry.ts';
import {
  type DeadlineHeap,
  earliestDeadline,
  makeDeadlineHeap,
  popExpired,
  removeDeadline,
  setDeadline,
} from '../../client-go/deadline-heap.ts';
import { findCredentials, findImage, layersOf } from './catalogue.ts';
import {
  beginDownload,
  completeDownloads,
  type DownloadRates,
  type Downloads,
  endDownload,
  makeDownloads,
  nextCompletion,
} from './downloads.ts';
import type { flags } from './flags.ts';
import { machine } from './machine.ts';

/** The input with which a registry is spawned. */
export interface RegistryInput {
  images: readonly RegistryImage[];
  config: FlagValues<typeof flags>;
}

/** The state of a registry. */
export interface RegistryState {
  input: RegistryInput;
  /** The image of each reference that was looked up. The catalogue never changes. */
  found: Map<string, RegistryImage>;
  /**
   * Requests that wait for their reply, by sender and number. Each has a time: when its first byte leaves, and for a
   * download then when the client is told how far it is.
   */
  transfers: Map<string, ImageFetch | LayersFetch>;
  due: DeadlineHeap;
  downloads: Downloads;
  /** When each address pulled images of Docker Hub in the last hour. */
  pulls: Map<string, number[]>;
}

type RegistrySelf = Self<RegistryState>;

/** A client connects with TLS, gets a token, and asks for the digest of the tag before it gets the manifest. */
const requestsForManifest = 4;

/** The longest time that a client waits for a sign of a download, so that it notices one that stands still. */
const reportMs = 30_000;

/** The registry from which all nodes pull images. */
export const registry = defineActor({
  kind: 'registry',
  machine,
  initialState: (input: RegistryInput): RegistryState => ({
    input,
    found: new Map(),
    transfers: new Map(),
    due: makeDeadlineHeap(),
    downloads: makeDownloads(),
    pulls: new Map(),
  }),
  implementations: {
    actions: {
      addTransfer,
      handleDue,
      breakTransfers: ({ state }: RegistrySelf) => {
        state.transfers.clear();
        state.due = makeDeadlineHeap();
        state.downloads = makeDownloads();
      },
      refuse: (self: RegistrySelf, event: ImageFetch | LayersFetch) => replyUnavailable(self, event, 'unavailable'),
    },
    guards: {
      isToBeSilent: (_self, event: RegistryFail) => event.body.how === 'silent',
      isNothingDue: ({ state }) => state.transfers.size === 0,
    },
    delays: { untilNextDue },
  },
});

function untilNextDue(self: RegistrySelf): number {
  const { due, downloads } = self.state;
  const at = Math.min(
    earliestDeadline(due) ?? Number.POSITIVE_INFINITY,
    nextCompletion(downloads) ?? Number.POSITIVE_INFINITY,
  );
  return Math.max(0, at - self.monotonic());
}

function imageOf({ state }: RegistrySelf, image: string): RegistryImage {
  return state.found.getOrInsertComputed(image, () => findImage(state.input.images, image));
}

function ratesOf({ state }: RegistrySelf): DownloadRates {
  const { config } = state.input;
  return { perNode: config['bandwidth-bytes-per-second'], total: config['total-bandwidth-bytes-per-second'] };
}

/** Accepts a request. A copy of one in progress changes nothing. */
function addTransfer(self: RegistrySelf, request: ImageFetch | LayersFetch): void {
  const { state } = self;
  const key = `${request.from} ${request.request}`;
  if (state.transfers.has(key)) return;
  state.transfers.set(key, request);
  const isContinued = request.type === 'layers.fetch' && request.body.isContinued === true;
  const waits = isContinued ? 0 : request.type === 'layers.fetch' ? 1 : requestsForManifest;
  setDeadline(state.due, key, self.monotonic() + waits * state.input.config.latency);
  self.raise({ type: 'transfer.added' });
}

/** Continues with the requests whose first byte leaves now, and with the downloads that are complete. */
function handleDue(self: RegistrySelf): void {
  const { due, downloads, transfers } = self.state;
  const now = self.monotonic();
  for (const key of completeDownloads(downloads, now)) finishDownload(self, key);
  for (let key = popExpired(due, now); key !== undefined; key = popExpired(due, now)) {
    const request = transfers.get(key);
    if (request?.type === 'image.fetch') {
      transfers.delete(key);
      replyManifest(self, request);
    } else if (request !== undefined) {
      if (downloads.byNode.get(request.from)?.has(key)) finishDownload(self, key);
      else startDownload(self, key, request);
    }
  }
}

function startDownload(self: RegistrySelf, key: string, request: LayersFetch): void {
  const { state } = self;
  const { image, isContinued = false } = request.body;
  const now = self.monotonic();
  const { failure } = imageOf(self, image);
  const refusal = failure ?? (isContinued || countPull(self, request) ? undefined : 'rate-limited');
  if (refusal !== undefined) {
    state.transfers.delete(key);
    replyUnavailable(self, request, refusal);
    return;
  }
  const bytes = request.body.bytes ?? sizeOf(self, image);
  beginDownload(state.downloads, ratesOf(self), now, { node: request.from, key, bytes });
  setDeadline(state.due, key, now + reportMs);
}

/** Tells the client that its download is complete, or how much of it is left. */
function finishDownload(self: RegistrySelf, key: string): void {
  const { state } = self;
  const request = state.transfers.get(key) as LayersFetch;
  state.transfers.delete(key);
  removeDeadline(state.due, key);
  const place = { node: request.from, key };
  const leftBytes = Math.ceil(endDownload(state.downloads, ratesOf(self), self.monotonic(), place));
  self.reply<LayersFetched>(request, 'layers.fetched', { image: request.body.image, leftBytes });
}

const hourMs = 3_600_000;

/**
 * Counts a pull for the limit of Docker Hub. Returns false if its address has pulled too many images in the last hour. To
 * ask for a manifest is free, so a node that has the image pays nothing.
 */
function countPull(self: RegistrySelf, { from, body }: LayersFetch): boolean {
  const { pulls, input } = self.state;
  const limit = input.config['docker-hub-pulls-per-hour'];
  if (limit === 0 || parseReference(body.image).domain !== 'docker.io') return true;
  const address = input.config['shared-address'] ? '' : from;
  const now = self.monotonic();
  const recent = (pulls.get(address) ?? []).filter((at) => at > now - hourMs);
  pulls.set(address, recent);
  if (recent.length >= limit) return false;
  recent.push(now);
  return true;
}

function replyManifest(self: RegistrySelf, request: ImageFetch): void {
  const { image } = request.body;
  const { failure, workload } = imageOf(self, image);
  const credentials = findCredentials(self.state.input.images, image);
  if (failure !== undefined || (credentials && !request.body.credentials?.includes(credentials))) {
    replyUnavailable(self, request, failure ?? 'unauthorized');
    return;
  }
  const sizeBytes = sizeOf(self, image);
  const { perNode } = ratesOf(self);
  self.reply<ImageFetched>(request, 'image.fetched', {
    image,
    digest: digestOf(canonicalReference(image)),
    sizeBytes,
    layers: layersOf(
      image,
      (one) => imageOf(self, one).base,
      (one) => sizeOf(self, one),
    ),
    transferMs: perNode > 0 ? (sizeBytes / perNode) * 1000 : 0,
    workload: describeProgram(workload),
    ...(credentials && { credentials }),
  });
}

function sizeOf(self: RegistrySelf, image: string): number {
  return imageOf(self, image).sizeBytes ?? self.state.input.config['default-image-bytes'];
}

function replyUnavailable(
  self: RegistrySelf,
  request: ImageFetch | LayersFetch,
  code: ImageUnavailable['body']['code'],
): void {
  self.reply<ImageUnavailable>(request, 'image.unavailable', { image: request.body.image, code });
}

/**
 * Returns the program of an image. If its entry says nothing, a default value is spelled out, because an empty program
 * is one of which nothing is known: in a Job it ends by itself.
 */
export function describeProgram(workload: ContainerProgram | undefined): ContainerProgram {
  return workload !== undefined && Object.keys(workload).length === 0 ? { startupMs: 500 } : (workload ?? {});
}
