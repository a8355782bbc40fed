/** Hosts for tests: live engines with a NATS transport each, connected to a real NATS server. */

import { Engine, type EngineOptions } from '../../engine.ts';
import type { ExternalActor, ExternalActorHandler } from '../../external-actor.ts';
import type { LossReport } from '../loss-counter.ts';
import { connectNats, type NatsClient, type NatsEvent } from '../nats-client.ts';
import { NatsTransport } from '../nats-transport.ts';
import type { NatsTransportOptions } from '../transport-options.ts';

/** One host: it has the addresses `c.node.<name>.*` and `c.host.<name>.*`. */
export class TestHost {
  readonly name: string;
  readonly link: NatsClient;
  readonly wire: NatsTransport;
  readonly engine: Engine;
  readonly losses: LossReport[] = [];
  readonly events: NatsEvent[] = [];
  readonly pressure: boolean[] = [];
  /** Whether its fence is open; when it is not, nothing is sent or received. */
  isOpen = true;
  readonly #ended: Promise<void>;

  static async start(
    name: string,
    servers: readonly string[],
    options: { engine?: Partial<EngineOptions>; wire?: Partial<NatsTransportOptions> } = {},
  ): Promise<TestHost> {
    const link = await connectNats({ servers, name, noEcho: true });
    return new TestHost(name, link, options.engine ?? {}, options.wire ?? {});
  }

  private constructor(
    name: string,
    client: NatsClient,
    engine: Partial<EngineOptions>,
    wire: Partial<NatsTransportOptions>,
  ) {
    this.name = name;
    this.link = client;
    client.onEvent((event) => this.events.push(event));
    this.wire = new NatsTransport({
      client: client,
      inbox: `c.host.${name}.wire`,
      ownSubjects: [`c.node.${name}.>`, `c.host.${name}.>`],
      isLocal: (address) => address.split('.')[2] === name,
      machineOf: (address) => address.split('.')[2],
      fence: { isOpen: () => this.isOpen },
      arrive: (envelopes) => this.engine.receiveFromHosts(envelopes),
      refuse: (envelope) => this.engine.bounceRequest(envelope),
      onLoss: (loss) => this.losses.push(loss),
      onPressure: (isHigh) => this.pressure.push(isHigh),
      ...wire,
    });
    this.engine = new Engine({
      seed: name,
      definitions: [],
      transport: this.wire,
      wall: {},
      freezeMessages: true,
      ...engine,
    });
    this.#ended = this.engine.start();
    this.#ended.catch(() => {});
  }

  /** Adds an external actor at `c.node.<host>.<name>`. */
  addExternalActor(name: string, handler?: ExternalActorHandler): ExternalActor {
    return this.engine.addExternalActor(`c.node.${this.name}.${name}`, handler, { machine: this.name });
  }

  /** Waits until the server knows this host's subscriptions. */
  async settle(): Promise<void> {
    await this.link.nats.flush();
  }

  /** Ends the host. @throws the run's error if it has failed */
  async stop(): Promise<void> {
    this.wire.close();
    this.engine.halt();
    await this.link.close();
    await this.#ended;
  }
}

/** Waits until a condition holds. @throws Error that names it when it does not in time */
export async function until(condition: () => boolean, description: string, withinMs = 20_000): Promise<void> {
  const end = performance.now() + withinMs;
  while (!condition()) {
    if (performance.now() > end) throw new Error(`this has not come to be: ${description}`);
    await new Promise((resolve) => setTimeout(resolve, 2));
  }
}
