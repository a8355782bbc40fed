/** A container of a test: its output, and the failures that can happen to a machine. */

import { EventEmitter } from 'node:events';
import { PassThrough } from 'node:stream';
import { setTimeout } from 'node:timers/promises';
import { GenericContainer, type StartedTestContainer, Wait } from 'testcontainers';
import type { Docker, DockerContainer } from './docker.ts';
import { hangLimitMs } from './eventually.ts';
import type { Network } from './network.ts';

/** The options of a container. */
export interface ContainerOptions {
  readonly image: string;
  /** Its name on the network. */
  readonly name: string;
  readonly command: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** The names of volumes by the folder they are mounted at. */
  readonly volumes?: Readonly<Record<string, string>>;
  /** The contents of files by their path. */
  readonly files?: Readonly<Record<string, string>>;
  /** Matches the line of output that shows that it is ready. */
  readonly ready: RegExp;
}

/** How a command in a container ended. */
export interface CommandEnd {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

/** What all containers of a set share: the Docker daemon, the network, and the labels that mark them for removal. */
export interface ContainerEnvironment {
  readonly docker: Docker;
  readonly network: Network;
  readonly labels: Record<string, string>;
}

const tailLines = 40;

/** A container, running or not. Its address, volumes and recorded output remain when its process ends. */
export class TestContainer {
  readonly name: string;
  readonly address: string;
  readonly #options: ContainerOptions;
  readonly #place: ContainerEnvironment;
  readonly #heard = new EventEmitter();
  #container: DockerContainer | undefined;
  #started: StartedTestContainer | undefined;
  #output = '';
  #isRunning = false;

  /** Reserves an address; nothing runs yet. */
  constructor(options: ContainerOptions, environment: ContainerEnvironment) {
    this.name = options.name;
    this.address = environment.network.nextAddress();
    this.#options = options;
    this.#place = environment;
    this.#heard.setMaxListeners(0);
  }

  /** All output so far, over all starts. */
  get said(): string {
    return this.#output;
  }

  get isRunning(): boolean {
    return this.#isRunning;
  }

  get networkName(): string {
    return this.#place.network.name;
  }

  /** The container's id in Docker. */
  get id(): string {
    return this.#running().id;
  }

  /**
   * Starts the process, for the first time or again, and waits until it is ready.
   *
   * @throws Error with its last output when it does not start
   */
  async start(): Promise<void> {
    const from = this.#output.length;
    try {
      if (this.#container === undefined) await this.#create();
      else {
        await this.#listen(this.#container);
        await this.#container.start();
      }
    } catch (error) {
      throw new Error(`${this.name} does not start: ${(error as Error).message}\n${this.tail()}`, { cause: error });
    }
    await this.until(this.#options.ready, { from });
  }

  /** Waits until the output matches. @throws Error when the process ends first, or when the wait seems endless */
  async until(pattern: RegExp, { from = 0 } = {}): Promise<RegExpExecArray> {
    const stopped = AbortSignal.timeout(hangLimitMs);
    for (;;) {
      const found = pattern.exec(this.#output.slice(from));
      if (found !== null) return found;
      if (!this.#isRunning) throw new Error(`${this.name} ended and did not say ${pattern}:\n${this.tail()}`);
      await new Promise<void>((resolve, reject) => {
        const fail = () =>
          reject(new Error(`${this.name} did not say ${pattern} in ${hangLimitMs} ms:\n${this.tail()}`));
        if (stopped.aborted) fail();
        stopped.addEventListener('abort', fail, { once: true });
        this.#heard.once('more', () => {
          stopped.removeEventListener('abort', fail);
          resolve();
        });
      });
    }
  }

  /** Runs a command in the container until it ends. */
  async exec(...command: string[]): Promise<CommandEnd> {
    if (this.#started === undefined) throw new Error(`${this.name} was never started`);
    const { exitCode, stdout, stderr } = await this.#started.exec(command);
    return { code: exitCode, out: stdout, err: stderr };
  }

  /** Disconnects it from the network; its process continues. */
  async disconnect(): Promise<void> {
    await this.#place.network.disconnect(this.id);
  }

  /** Connects it to the network again, at the same address. */
  async connect(): Promise<void> {
    await this.#place.network.connect(this.id, this.name, this.address);
  }

  /** Freezes its processes for some ms. */
  async freeze(ms: number): Promise<void> {
    await this.#running().pause();
    await setTimeout(ms);
    await this.#running().unpause();
  }

  /** Kills its process with SIGKILL and waits for its end. */
  async kill(): Promise<void> {
    await this.#running().kill({ signal: 'SIGKILL' });
    await this.ended();
  }

  /** Stops its process with SIGTERM, or with SIGKILL when it hangs, and returns its exit code. */
  async stop(): Promise<number> {
    await this.#running().stop({ t: hangLimitMs / 1000 });
    return await this.ended();
  }

  /** Waits until its process has ended and returns the exit code. */
  async ended(): Promise<number> {
    const { StatusCode } = (await this.#running().wait()) as { StatusCode: number };
    while (this.#isRunning) await new Promise((resolve) => this.#heard.once('more', resolve));
    return StatusCode;
  }

  /** Kills its process, if it runs, and removes the container. Its named volumes remain. */
  async remove(): Promise<void> {
    try {
      await this.#container?.remove({ force: true, v: true });
    } catch (error) {
      // testcontainers itself removes a container that did not become ready.
      if ((error as { statusCode?: number }).statusCode !== 404) throw error;
    }
    this.#container = undefined;
  }

  /** Returns the last lines of output. */
  tail(lines = tailLines): string {
    const all = this.#output.trimEnd().split('\n').slice(-lines);
    return all.map((line) => `  ${this.name} | ${line}`).join('\n');
  }

  async #create(): Promise<void> {
    const { image, command, env = {}, volumes = {}, files = {}, ready } = this.#options;
    const listen = async (id: string) => {
      this.#container = this.#place.docker.getContainer(id);
      await this.#listen(this.#container);
    };
    const container = new AddressedContainer(image, this, this.#place.network, listen)
      .withCommand([...command])
      .withEnvironment({ ...env })
      .withLabels(this.#place.labels)
      .withBindMounts(Object.entries(volumes).map(([target, source]) => ({ source, target })))
      .withCopyContentToContainer(Object.entries(files).map(([target, content]) => ({ target, content, mode: 0o644 })))
      .withWaitStrategy(Wait.forLogMessage(ready).withStartupTimeout(hangLimitMs));
    this.#started = await container.start();
  }

  /** Records all output of the next process. */
  async #listen(container: DockerContainer): Promise<void> {
    const stream = await container.attach({ stream: true, stdout: true, stderr: true });
    const output = new PassThrough();
    this.#place.docker.modem.demuxStream(stream, output, output);
    output.setEncoding('utf8').on('data', (text: string) => {
      this.#output += text;
      this.#heard.emit('more');
    });
    this.#isRunning = true;
    stream.once('end', () => {
      this.#isRunning = false;
      this.#heard.emit('more');
    });
  }

  #running(): DockerContainer {
    if (this.#container === undefined) throw new Error(`${this.name} does not run`);
    return this.#container;
  }
}

/** A container of testcontainers with a fixed address, whose output is recorded from the first line. */
class AddressedContainer extends GenericContainer {
  readonly #listen: (id: string) => Promise<void>;

  constructor(image: string, box: TestContainer, network: Network, listen: (id: string) => Promise<void>) {
    super(image);
    this.#listen = listen;
    this.withNetworkMode(network.name);
    this.createOpts.Hostname = box.name;
    this.createOpts.NetworkingConfig = {
      EndpointsConfig: { [network.name]: network.endpoint(box.name, box.address) },
    };
  }

  protected override async containerCreated(id: string): Promise<void> {
    await this.#listen(id);
  }
}
