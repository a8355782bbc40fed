/**
 * A host's side of stories: answers the requests of a runner, lets one story play at a time, and ends it when its runner
 * is gone.
 */

import { deserialize, serialize } from 'node:v8';
import { versionAt } from '../../../cluster/upgrades.ts';
import { version } from '../../../engine/process/version.ts';
import {
  type HostDescription,
  realNow,
  type StoryAnswer,
  type StoryHost,
  type StoryRequest,
  storyLeaseMs,
} from '../story-protocol.ts';
import { HostedStory } from './hosted-story.ts';
import { snapshotOf } from './member-stores.ts';
import { imagesInUse } from './story-images.ts';

/** Answers the runners of stories. */
export class StoryAgent {
  /** How far the runner lets this host run on, in ms of the cluster's time. */
  aheadMs = 0;
  readonly #host: StoryHost;
  #playing: { readonly session: string; readonly story: HostedStory; renewedAt: number } | undefined;
  /** The last answer to each of the last runners, for repeated requests and for its later parts. */
  readonly #answers = new Map<string, { readonly number: number; readonly bytes: Uint8Array }>();

  constructor(host: StoryHost) {
    this.#host = host;
  }

  /** Answers a request with a part of the answer. Its first byte is 1 if more parts follow. */
  answer(bytes: Uint8Array): Uint8Array {
    const request = readRequest(bytes);
    if (request === undefined)
      return partOf(serialize({ refusal: 'cannot read the request' }), { part: 0, partBytes: 1000 });
    const { session, number } = request;
    if (this.#playing?.session === session) this.#playing.renewedAt = realNow();
    let last = this.#answers.get(session);
    if (last === undefined || number > last.number) {
      last = { number, bytes: this.#encodeAnswer(request) };
      for (const other of this.#answers.keys())
        if (this.#answers.size > 4 && other !== this.#playing?.session) this.#answers.delete(other);
      this.#answers.set(session, last);
    }
    return partOf(last.bytes, request);
  }

  /** Ends the story if its runner has been silent for too long. */
  checkLease(nowMs = realNow()): void {
    if (this.#playing === undefined) return;
    if (nowMs - this.#playing.renewedAt > storyLeaseMs) this.#end('its runner is gone');
  }

  get isPlaying(): boolean {
    return this.#playing !== undefined;
  }

  #encodeAnswer(request: StoryRequest): Uint8Array {
    try {
      return serialize(this.#handle(request));
    } catch (error) {
      // A story never stops its host.
      return serialize({ refusal: `failed: ${(error as Error).message}` });
    }
  }

  #handle({ session, body, ...request }: StoryRequest): StoryAnswer {
    const playing = this.#playing;
    if (request.version !== version())
      return { refusal: `runs Troupe ${version()}, and the story needs the same version as its runner` };
    if (body.do === 'exchange' || body.do === 'end') {
      if (playing?.session !== session)
        return {
          refusal: `has ended the story: it was restarted, or did not hear from the runner in time`,
          code: 'lost',
        };
      this.aheadMs = body.do === 'end' ? 0 : body.aheadMs;
      return { value: body.do === 'end' ? this.#end('it is over') : playing.story.exchange(body.calls, body.reads) };
    }
    if (playing !== undefined)
      return {
        refusal: `is running the story "${playing.story.plan.name}" for ${playing.story.plan.by}`,
        code: 'busy',
      };
    if (body.do === 'describe') return { value: this.#describe() };
    const story = new HostedStory(this.#host, body);
    this.#playing = { session, story, renewedAt: realNow() };
    this.#host.print(`story "${body.name}" begins (by ${body.by})`);
    return { value: story.exchange([], []) };
  }

  #describe(): HostDescription {
    const { cluster, faults, hasFixedNodes = false } = this.#host;
    const { engine, spec, nodes } = cluster;
    const hypervisor = cluster.outsideAddress('hypervisor');
    const versioned = ['*.master.apiserver.*', '*.node.*.kubelet'].flatMap((pattern) => engine.actors(pattern));
    return {
      host: faults.host,
      spec,
      nodes,
      hasFixedNodes,
      replicas: engine.actors('*.master.*.*'),
      outside: engine.processOf(hypervisor) === '' ? undefined : hypervisor.slice(0, -'hypervisor'.length),
      ...engine.time.pace,
      versions: [...new Set(versioned.flatMap((address) => versionAt(engine, address) ?? []))],
      faults: faults.inForce().map(({ words }) => words),
      images: imagesInUse(cluster),
      etcd: snapshotOf(cluster),
    };
  }

  #end(why: string): void {
    const story = this.#playing?.story;
    this.#playing = undefined;
    story?.end();
    this.#host.print(`story "${story?.plan.name}" ends, with its faults and its traffic: ${why}`);
  }
}

function readRequest(bytes: Uint8Array): StoryRequest | undefined {
  try {
    const request = deserialize(bytes) as StoryRequest;
    return typeof request.session === 'string' && typeof request.body.do === 'string' ? request : undefined;
  } catch {
    return undefined;
  }
}

function partOf(bytes: Uint8Array, { part, partBytes }: Pick<StoryRequest, 'part' | 'partBytes'>): Uint8Array {
  const end = (part + 1) * partBytes;
  return Buffer.concat([Uint8Array.of(end < bytes.length ? 1 : 0), bytes.subarray(part * partBytes, end)]);
}
