/** The worker's steps to get its container's image: check, pull, and back-off after a failure. */

import type { WithNote } from '../../../../protocol/message.ts';
import type { RequestRefused, RequestSucceeded } from '../../../../protocol/messages/api.ts';
import type { CriRefused, ImageDescribe, ImageDescribed } from '../../../../protocol/messages/cri.ts';
import type { EventOccurred, ImageObtain, ImageObtained } from '../../../../protocol/messages/pod-worker.ts';
import type { RequestExpired } from '../../../../protocol/messages/system.ts';
import type { Secret } from '../../../../protocol/objects.ts';
import { getObject, isNotFound } from '../../../client-go/api-calls.ts';
import { referenceTo } from '../../../client-go/event-recorder.ts';
import { backOffLeftMs, nextBackOff } from './backoff.ts';
import { imageActionOf, withDefaultTag } from './pull-policy.ts';
import { credentialsFor, pullSecretsOf } from './pull-secrets.ts';
import { findInvalidName, imageMessages, neverPulled } from './start-messages.ts';
import {
  type ContainerWorkerNote,
  type ContainerWorkerSelf,
  type ContainerWorkerState,
  recordContainerEvent,
  runtimeCall,
  specOf,
  type WantedImage,
} from './state.ts';

/** Lists the images that a container needs: its own, and those that it mounts as volumes. */
export function imagesOf(state: ContainerWorkerState): WantedImage[] {
  const { image = '', imagePullPolicy, volumeMounts = [] } = specOf(state);
  const wanted: WantedImage[] = [{ image, imagePullPolicy }];
  for (const volume of state.pod.spec.volumes ?? []) {
    if (volume.image === undefined || !volumeMounts.some(({ name }) => name === volume.name)) continue;
    wanted.push({ image: volume.image.reference ?? '', imagePullPolicy: volume.image.pullPolicy });
  }
  return wanted;
}

/** Returns the image whose turn it is. */
function currentImage({ images }: ContainerWorkerState): WantedImage {
  return images[0] ?? { image: '', imagePullPolicy: undefined };
}

/** Goes on to the next image. */
export function finishImage({ state }: ContainerWorkerSelf): void {
  state.images = state.images.slice(1);
}

/** Requests the image's status from the runtime, unless its name is wrong. */
export function requestImageStatus(self: ContainerWorkerSelf): void {
  const { state } = self;
  const { image } = currentImage(state);
  const invalid = findInvalidName(image);
  if (invalid === undefined) {
    const body = { image: withDefaultTag(image) };
    self.request<ImageDescribe>(state.input.place.runtime, 'image.describe', body, runtimeCall);
    return;
  }
  recordContainerEvent(self, 'Warning', 'InspectFailed', invalid.message);
  state.waiting = invalid;
  self.raise({ type: 'start.failed' });
}

/** Requests the pod's pull secrets. The kubelet waits a second for its cache of Secrets. */
export function readPullSecrets(self: ContainerWorkerSelf, { body }: ImageDescribed): void {
  const { state } = self;
  const namespace = state.pod.metadata.namespace ?? 'default';
  state.open = new Set(pullSecretsOf(state.pod));
  for (const name of state.open) {
    const options = { deadlineMs: 1000, note: { pullSecret: name, body } };
    getObject(self, state.input.place.apiserver, { namespace, resource: 'secrets', name }, options);
  }
}

/** Stores a pull secret, and goes on after the last one. One that cannot be read now stays as it was last seen. */
export function handlePullSecret(
  self: ContainerWorkerSelf,
  event: WithNote<RequestSucceeded | RequestRefused | RequestExpired, ContainerWorkerNote | undefined>,
): void {
  const { state } = self;
  const { note } = event;
  if (typeof note !== 'object' || !('pullSecret' in note) || !state.open.delete(note.pullSecret)) return;
  state.pullSecrets ??= new Map();
  if (event.type === 'request.succeeded') state.pullSecrets.set(note.pullSecret, event.body.object as Secret);
  else if (isNotFound(event)) state.pullSecrets.delete(note.pullSecret);
  if (state.open.size > 0) return;
  const missing = pullSecretsOf(state.pod).filter((name) => !state.pullSecrets?.has(name));
  if (missing.length > 0) {
    const message = `Unable to retrieve some image pull secrets (${missing.join(', ')}); attempting to pull the image may not succeed.`;
    const body = {
      regarding: referenceTo(state.pod),
      type: 'Warning',
      reason: 'FailedToRetrieveImagePullSecret',
      message,
    } as const;
    self.send<EventOccurred>(state.input.place.kubelet, 'event.occurred', body);
  }
  decideImageAction(self, note);
}

function credentialsOf(state: ContainerWorkerState): string[] | undefined {
  return state.pullSecrets && credentialsFor(currentImage(state).image, state.pullSecrets.values());
}

/** Decides whether to pull the image. A private one on the node serves only pods with the credentials that pulled it. */
export function decideImageAction(self: ContainerWorkerSelf, event: Pick<ImageDescribed, 'body'>): void {
  const { state } = self;
  const { image, imagePullPolicy } = currentImage(state);
  if (image === specOf(state).image) state.imageId = event.body.imageId;
  const { imageId, credentials } = event.body;
  const mayUse = credentials === undefined || credentialsOf(state)?.includes(credentials) === true;
  switch (imageActionOf(image, imagePullPolicy, imageId !== '' && mayUse)) {
    case 'present':
      recordContainerEvent(self, 'Normal', 'Pulled', imageMessages.present(image));
      self.raise({ type: 'image.ready' });
      return;
    case 'pull':
      self.raise({ type: 'image.missing' });
      return;
    case 'never': {
      const waiting = neverPulled(image);
      recordContainerEvent(self, 'Warning', waiting.reason, waiting.message);
      state.waiting = waiting;
      self.raise({ type: 'start.failed' });
    }
  }
}

/** Pulls the image. */
export function pullImage(self: ContainerWorkerSelf): void {
  const { state } = self;
  const { image } = currentImage(state);
  recordContainerEvent(self, 'Normal', 'Pulling', imageMessages.pulling(image));
  state.pullingSince = self.monotonic();
  // There is no real limit, since the kubelet is in the same process and always answers.
  const options = { deadlineMs: 86_400_000 };
  const credentials = credentialsOf(state);
  const body = { image: withDefaultTag(image), ...(credentials && { credentials }) };
  self.request<ImageObtain>(state.input.place.kubelet, 'image.obtain', body, options);
}

/** Records the image that was pulled. */
export function handleImagePulled(self: ContainerWorkerSelf, event: ImageObtained): void {
  const { imageId, sizeBytes, pullMs } = event.body;
  const waitedMs = self.monotonic() - self.state.pullingSince;
  const { image } = currentImage(self.state);
  if (image === specOf(self.state).image) self.state.imageId = imageId;
  recordContainerEvent(self, 'Normal', 'Pulled', imageMessages.pulled(image, pullMs, waitedMs, sizeBytes));
}

/** Handles a failed pull. */
export function handlePullFailure(self: ContainerWorkerSelf, event: CriRefused | RequestExpired): void {
  const { state } = self;
  const { image } = currentImage(state);
  const { code, message } =
    event.type === 'cri.refused' ? event.body : { code: 'ErrImagePull', message: 'context deadline exceeded' };
  recordContainerEvent(self, 'Warning', 'Failed', imageMessages.failed(image, message));
  recordContainerEvent(self, 'Warning', 'Failed', `Error: ${code}`);
  const previousEntry = state.pull?.image === image ? state.pull.entry : undefined;
  state.pull = {
    image,
    entry: nextBackOff(previousEntry, self.monotonic(), self.monotonic()),
    error: `${code}: ${message}`,
  };
  state.waiting = { reason: code, message };
}

/** Shows that the worker waits before the next pull. */
export function showPullBackOff(self: ContainerWorkerSelf): void {
  const message = imageMessages.backOff(currentImage(self.state).image);
  recordContainerEvent(self, 'Normal', 'BackOff', message);
  recordContainerEvent(self, 'Warning', 'Failed', 'Error: ImagePullBackOff');
  const error = self.state.pull?.error;
  const explained = error === undefined ? message : `${message}: ${error}`;
  self.state.waiting = { reason: 'ImagePullBackOff', message: explained };
}

/** Returns the ms until the image may be pulled again. */
export function pullLeftMs(self: ContainerWorkerSelf): number {
  const entry = self.state.pull?.entry;
  return backOffLeftMs(entry, entry?.lastUpdateMs ?? 0, self.monotonic());
}
