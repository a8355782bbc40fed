/** The baseline: a plain publisher and subscriber with the same server and client library, without Troupe. */

import { connect, type NatsConnection } from 'nats';
import { credit, payload, window } from './workload.ts';

/** Starts the receiving side, which runs in the other process. */
export async function serveBaseline(url: string): Promise<NatsConnection> {
  const nats = await connect({ servers: url });
  let received = 0;
  nats.subscribe('bare.flood', {
    callback: () => {
      if (++received % credit === 0) nats.publish('bare.credit');
    },
  });
  nats.subscribe('bare.ask', { callback: (_, message) => void message.respond(message.data) });
  await nats.flush();
  return nats;
}

/** The sending side. */
export class BaselinePair {
  readonly #nats: NatsConnection;
  readonly #payload = payload();
  #credited: () => void = () => {};

  static async connect(url: string): Promise<BaselinePair> {
    const nats = await connect({ servers: url });
    const pair = new BaselinePair(nats);
    nats.subscribe('bare.credit', { callback: () => pair.#credited() });
    await nats.flush();
    return pair;
  }

  private constructor(nats: NatsConnection) {
    this.#nats = nats;
  }

  /** Sends `count` messages, a multiple of the credit. Returns the seconds until the other side has all of them. */
  flood(count: number): Promise<number> {
    const startedAt = performance.now();
    let sent = 0;
    let received = 0;
    const send = (limit: number) => {
      for (let i = 0; i < limit && sent < count; i++, sent++) this.#nats.publish('bare.flood', this.#payload);
    };
    return new Promise((resolve) => {
      this.#credited = () => {
        received += credit;
        if (received >= count) resolve((performance.now() - startedAt) / 1000);
        else send(credit);
      };
      send(window);
    });
  }

  /** Sends `count` requests one after the other. Returns the time of each answer in ms. */
  async ask(count: number): Promise<number[]> {
    const times: number[] = [];
    for (let i = 0; i < count; i++) {
      const startedAt = performance.now();
      await this.#nats.request('bare.ask', this.#payload, { timeout: 10_000 });
      times.push(performance.now() - startedAt);
    }
    return times;
  }

  close(): Promise<void> {
    return this.#nats.close();
  }
}
