/** Carries the requests of a story's runner as JSON: over a control socket, or on `<cluster>.host.<host>.stories`. */

import { hostAddress } from '../../protocol/subjects.ts';
import type { StoryAgent } from './host/story-agent.ts';
import type { StoryHost } from './story-protocol.ts';

/** A request, with its bytes in base64. */
export interface EncodedRequest {
  readonly do: 'story';
  readonly data: string;
}

/** Returns the subject on which a host accepts the requests of stories. */
export function storiesSubject(cluster: string, host: string): string {
  return hostAddress(cluster, host, 'stories');
}

/** Returns whether a request to a control socket is one of a story. */
export function isStoryRequest(request: unknown): request is EncodedRequest {
  return (request as Partial<EncodedRequest> | null)?.do === 'story';
}

export function encodeRequest(bytes: Uint8Array): EncodedRequest {
  return { do: 'story', data: Buffer.from(bytes).toString('base64') };
}

/** Returns the bytes of an answer; undefined for anything else. */
export function decodeAnswer(answer: unknown): Uint8Array | undefined {
  const { data } = (answer ?? {}) as { data?: unknown };
  // A copy: a buffer from Node's pool would take the whole pool to the runner's thread.
  return typeof data === 'string' ? new Uint8Array(Buffer.from(data, 'base64')) : undefined;
}

/** How often the lease of a story is checked, in ms of real time. */
const checkEveryMs = 50;
/** How long a host waits for the runner's next request, in ms of real time. The runner may be waiting for a lost host. */
const runnerPatienceMs = 9_000;

/** The stories of a host. Their code is loaded at the first request, so that a host without any starts no later. */
export class StoryService {
  readonly #host: StoryHost;
  #agent: Promise<StoryAgent> | undefined;
  #timer: NodeJS.Timeout | undefined;
  #hold: { release(): void } | undefined;
  #askedAt = 0;

  constructor(host: StoryHost) {
    this.#host = host;
  }

  get isPlaying(): boolean {
    return this.#timer !== undefined;
  }

  /** Answers the bytes of a request. */
  async request(bytes: Uint8Array): Promise<Uint8Array> {
    this.#agent ??= import('./host/story-agent.ts').then(({ StoryAgent }) => new StoryAgent(this.#host));
    const agent = await this.#agent;
    const answer = agent.answer(bytes);
    const { engine } = this.#host.cluster;
    this.#askedAt = performance.now();
    this.#release();
    if (agent.isPlaying) this.#hold = engine.blockAt(engine.now() + agent.aheadMs);
    const check = () => {
      agent.checkLease();
      if (performance.now() - this.#askedAt > runnerPatienceMs) this.#release();
      if (!agent.isPlaying) this.stop();
    };
    // After a standstill of this process, the requests that wait in its sockets are read first.
    if (agent.isPlaying) this.#timer ??= setInterval(() => setImmediate(check), checkEveryMs).unref();
    return answer;
  }

  async answer({ data }: EncodedRequest): Promise<{ data: string }> {
    return { data: Buffer.from(await this.request(Buffer.from(String(data), 'base64'))).toString('base64') };
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
    this.#release();
  }

  #release(): void {
    this.#hold?.release();
    this.#hold = undefined;
  }
}
