/** The images of a node and their pulls. Requests for one image share a pull, which fetches only the layers that are missing. */

import { canonicalReference } from '../../../protocol/image-reference.ts';
import type { WithNote } from '../../../protocol/message.ts';
import type {
  CriRefused,
  ImageDescribe,
  ImageDescribed,
  ImagePull,
  ImagePulled,
} from '../../../protocol/messages/cri.ts';
import type {
  ImageFetch,
  ImageFetched,
  ImageLayer,
  LayersFetch,
  LayersFetched,
} from '../../../protocol/messages/registry.ts';
import { type PullFailure, pullMessage } from './error-messages.ts';
import { hasKnownDisk, layersOf, reckonImages, usageOf } from './file-systems/file-systems.ts';
import type { LocalImage, NoteWith, PendingPull, RuntimeSelf } from './state.ts';

/** The prefix of the images' files. */
export const imagePrefix = 'image/';

/** The result of a pull: the image, or an error message. */
export type PullResult = LocalImage | { message: string };

/** Reads the node's images from disk. */
export function readImages({ state, disk }: RuntimeSelf): void {
  for (const file of disk.files()) {
    if (file.startsWith(imagePrefix))
      state.images.set(file.slice(imagePrefix.length), disk.read(file)[0] as LocalImage);
  }
}

/** Returns an image, if it is on this node. */
export function imageOf({ state }: RuntimeSelf, image: string): LocalImage | undefined {
  // A canonical reference is its own canonical form, so the first lookup is often enough.
  return state.images.get(image) ?? state.images.get(canonicalReference(image));
}

/** Replies with an image's id and size. Both are empty if the image is not on this node. */
export function describeImage(self: RuntimeSelf, event: ImageDescribe): void {
  const { image } = event.body;
  const { imageId = '', sizeBytes = 0, credentials } = imageOf(self, image) ?? {};
  self.reply<ImageDescribed>(event, 'image.described', {
    image,
    imageId,
    sizeBytes,
    ...(credentials && { credentials }),
  });
}

/** Requests a pull. The requester, a message or the id of a sandbox, gets the result. */
export function requestPull(self: RuntimeSelf, image: string, requester: ImagePull | string): void {
  const { pulls } = self.state;
  const credentials = typeof requester === 'string' ? undefined : requester.body.credentials;
  // Only those with the same credentials share a pull.
  const key = canonicalReference(image) + (credentials ?? '');
  const pull = pulls.getOrInsertComputed(key, () => ({
    image,
    ...(credentials && { credentials }),
    phase: 'queued' as const,
    askers: [],
    sandboxes: [],
    found: undefined,
  }));
  if (typeof requester === 'string') pull.sandboxes.push(requester);
  else pull.askers.push(requester);
  startPulls(self);
}

/** Handles a kubelet's request for an image. */
export function pullImage(self: RuntimeSelf, event: ImagePull): void {
  requestPull(self, event.body.image, event);
}

function startPulls(self: RuntimeSelf): void {
  const { pulls, input } = self.state;
  const limit = input.config['max-concurrent-downloads'] || Number.POSITIVE_INFINITY;
  let running = 0;
  for (const { phase } of pulls.values()) if (phase !== 'queued') running++;
  for (const [key, pull] of pulls) {
    if (running >= limit) return;
    if (pull.phase !== 'queued') continue;
    running++;
    pull.phase = 'resolving';
    const dialMs = input.config['dial-timeout'];
    // TCP repeats what is lost, so the request is repeated too.
    const options = { deadlineMs: dialMs, retries: 3, retryMs: dialMs / 4, note: { pull: key } };
    const { image, credentials } = pull;
    self.request<ImageFetch>(input.registry, 'image.fetch', { image, ...(credentials && { credentials }) }, options);
  }
}

/** Handles an image's manifest. Its layers are fetched unless they are already here. */
export function handleManifest(
  self: RuntimeSelf,
  event: WithNote<ImageFetched, NoteWith<'pull'>>,
): FinishedPull | undefined {
  const key = event.note.pull;
  const pull = self.state.pulls.get(key);
  if (pull === undefined) return undefined;
  const { digest, sizeBytes, workload, credentials, layers = [{ digest, sizeBytes }] } = event.body;
  pull.found = { image: pull.image, imageId: digest, sizeBytes, layers, workload, ...(credentials && { credentials }) };
  const held = imageOf(self, pull.image);
  if (held?.imageId === digest) return finishPull(self, key, pull, storeImage(self, pull.found));
  pull.phase = 'transferring';
  const bytes = missingBytes(self, layers);
  const share = sizeBytes > 0 ? bytes / sizeBytes : 0;
  fetchLayers(self, key, { image: pull.image, bytes }, event.body.transferMs * share);
  return undefined;
}

/** Returns the size of the layers that no image of this node has. */
function missingBytes({ state }: RuntimeSelf, layers: readonly ImageLayer[]): number {
  const held = new Set<string>();
  for (const image of state.images.values()) for (const { digest } of layersOf(image)) held.add(digest);
  return layers.reduce((sum, { digest, sizeBytes }) => sum + (held.has(digest) ? 0 : sizeBytes), 0);
}

/** The registry tells at least this often how far a download is. */
const reportMs = 30_000;
const graceMs = 5000;

function fetchLayers(self: RuntimeSelf, key: string, body: LayersFetch['body'], aloneMs: number): void {
  const { input } = self.state;
  const expectedMs = Math.min(aloneMs, reportMs);
  const stalledMs = expectedMs + input.config['image-pull-progress-timeout'];
  self.request<LayersFetch>(input.registry, 'layers.fetch', body, {
    deadlineMs: Math.max(stalledMs, reportMs + graceMs),
    retries: 10,
    retryMs: expectedMs + graceMs,
    note: { pull: key },
  });
}

/** Handles the end of a download, or the registry's report that it goes on. */
export function handleLayers(
  self: RuntimeSelf,
  event: WithNote<LayersFetched, NoteWith<'pull'>>,
): FinishedPull | undefined {
  const key = event.note.pull;
  const pull = self.state.pulls.get(key);
  if (pull?.found === undefined) return undefined;
  const { leftBytes = 0 } = event.body;
  if (leftBytes === 0) {
    const isTooLarge =
      hasKnownDisk(self) && missingBytes(self, layersOf(pull.found)) > usageOf(self, 'imagefs').available;
    if (isTooLarge) return finishPull(self, key, pull, { message: pullMessage(pull.image, 'full-disk') });
    return finishPull(self, key, pull, storeImage(self, pull.found));
  }
  fetchLayers(self, key, { image: pull.image, bytes: leftBytes, isContinued: true }, reportMs);
  return undefined;
}

function storeImage(self: RuntimeSelf, image: LocalImage): LocalImage {
  const key = canonicalReference(image.image);
  self.state.images.set(key, image);
  self.disk.replace(imagePrefix + key, [image]);
  self.disk.sync();
  const { imageTimes } = self.state.storage;
  if (!imageTimes.has(image.imageId)) imageTimes.set(image.imageId, { pulledMs: self.monotonic() });
  reckonImages(self);
  return image;
}

/** Handles a failed pull. */
export function handlePullFailure(self: RuntimeSelf, key: string, failure: PullFailure): FinishedPull | undefined {
  const pull = self.state.pulls.get(key);
  if (pull === undefined) return undefined;
  const reason = failure === 'timeout' && pull.phase === 'transferring' ? 'stalled' : failure;
  return finishPull(self, key, pull, { message: pullMessage(pull.image, reason) });
}

/** The result of a pull, and the sandboxes that waited for it. */
export interface FinishedPull {
  sandboxes: readonly string[];
  pulled: PullResult;
}

function finishPull(self: RuntimeSelf, key: string, pull: PendingPull, pulled: PullResult): FinishedPull {
  self.state.pulls.delete(key);
  for (const requester of pull.askers) {
    if ('message' in pulled) self.reply<CriRefused>(requester, 'cri.refused', { code: 'ErrImagePull', ...pulled });
    else {
      const { image } = (requester as ImagePull).body;
      const { imageId, sizeBytes } = pulled;
      self.reply<ImagePulled>(requester, 'image.pulled', { image, imageId, sizeBytes });
    }
  }
  startPulls(self);
  return { sandboxes: pull.sandboxes, pulled };
}
