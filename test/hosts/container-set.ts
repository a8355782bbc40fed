/** The containers of a test file, with their network and volumes; all are removed when the file ends. */

import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtempSync, writeFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, vi } from 'vitest';
import { buildImage } from '../../deploy/container/image.ts';
import { natsImageSpec, troupeImageSpec } from '../../deploy/container/image-specs.ts';
import { builtProgram } from '../built.ts';
import { type ContainerEnvironment, type ContainerOptions, TestContainer } from './container.ts';
import { findDocker } from './docker.ts';
import { hangLimitMs } from './eventually.ts';
import { Network } from './network.ts';

/** The options of a container besides its command line. */
export type ContainerExtras = Pick<ContainerOptions, 'env' | 'files' | 'volumes'>;

const natsPort = 4222;
const monitorPort = 8222;
/** The timeout of a call to a server that may be cut off. The caller calls again. */
const callTimeoutMs = 30_000;
const sweeper = join(import.meta.dirname, 'sweeper.mjs');

/** A set of containers on a network of their own. Nothing is created before the first container starts. */
export class ContainerSet {
  readonly #label = `troupe-test-${randomBytes(6).toString('hex')}`;
  readonly #containers: TestContainer[] = [];
  readonly #volumes = new Set<string>();
  #place: Promise<ContainerEnvironment> | undefined;

  /** All containers that were started, in that order. */
  get boxes(): readonly TestContainer[] {
    return this.#containers;
  }

  /** Starts a NATS server that keeps its JetStream data in a volume; `words` are further command-line arguments. */
  async nats(name: string, words: readonly string[] = [], extras: ContainerExtras = {}): Promise<NatsServer> {
    const own = ['--server_name', name, '-js', '-sd', '/data', '-m', String(monitorPort)];
    const box = await this.start({
      image: natsImage(),
      name,
      command: [...own, ...words],
      ...extras,
      volumes: { '/data': this.volume(name), ...extras.volumes },
      ready: /Server is ready/,
    });
    return new NatsServer(box);
  }

  /** Starts a cluster of NATS servers: `nats-1`, `nats-2` and so on. */
  async natsCluster(size: number, extras: ContainerExtras = {}): Promise<NatsServer[]> {
    const names = Array.from({ length: size }, (_, i) => `nats-${i + 1}`);
    const routes = names.map((name) => `nats://${name}:6222`).join(',');
    const words = ['--cluster_name', 'nats', '--cluster', 'nats://0.0.0.0:6222', '--routes', routes];
    return await Promise.all(names.map((name) => this.nats(name, words, extras)));
  }

  /** Starts Troupe with a command line. Its data are in a volume of its own at `/data`, or as `extras` says. */
  async troupe(
    name: string,
    words: readonly string[],
    ready: RegExp,
    extras: ContainerExtras = {},
  ): Promise<TestContainer> {
    const volumes = extras.volumes ?? { '/data': this.volume(name) };
    return await this.start({ image: troupeImage(), name, command: words, ready, ...extras, volumes });
  }

  /** Starts any container and waits until it is ready. */
  async start(options: ContainerOptions): Promise<TestContainer> {
    this.#place ??= this.#open();
    const environment = await this.#place;
    for (const name of Object.values(options.volumes ?? {})) {
      if (this.#volumes.has(name)) await environment.docker.createVolume({ Name: name, Labels: environment.labels });
    }
    const box = new TestContainer(options, environment);
    this.#containers.push(box);
    await box.start();
    return box;
  }

  /** Returns the name of a volume of this set; the volume is created with the first container that uses it. */
  volume(name: string): string {
    const volume = `${this.#label}-${name}`;
    this.#volumes.add(volume);
    return volume;
  }

  /** Removes all containers, volumes and the network. */
  async close(): Promise<void> {
    const environment = await this.#place?.catch(() => undefined);
    this.#place = undefined;
    if (environment === undefined) return;
    await Promise.all(this.#containers.map((box) => box.remove()));
    for (const name of this.#volumes) await environment.docker.getVolume(name).remove({ force: true });
    await environment.network.remove();
  }

  /** Prints the last output of every container, and the folder with all of it. */
  printOutput(title: string): void {
    if (this.#containers.length === 0) return;
    const folder = mkdtempSync(join(tmpdir(), 'troupe-said-'));
    for (const box of this.#containers) writeFileSync(join(folder, `${box.name}.log`), box.said);
    const tails = this.#containers.map((box) => box.tail());
    process.stderr.write(`\n${title}\n${tails.join('\n')}\nAll they said is in ${folder}\n`);
  }

  async #open(): Promise<ContainerEnvironment> {
    const docker = await findDocker();
    removeAtEnd(this.#label);
    const labels = { [this.#label]: '' };
    return { docker, labels, network: await Network.create(docker, this.#label, labels) };
  }
}

/** Lets another process remove all containers, volumes and networks with a label once this one has ended, however. */
export function removeAtEnd(label: string): void {
  // A session of its own, so that Ctrl-C at the terminal does not end it.
  const child = spawn(process.execPath, [sweeper, label], { stdio: ['pipe', 'ignore', 'ignore'], detached: true });
  child.unref();
  (child.stdin as Socket).unref();
}

/** A NATS server in a container. */
export class NatsServer {
  readonly container: TestContainer;
  /** The address that works from this machine and from the containers. */
  readonly url: string;

  constructor(box: TestContainer) {
    this.container = box;
    this.url = `nats://${box.address}:${natsPort}`;
  }

  /** Reads an endpoint of the server's monitoring port, such as `jsz` or `varz`. */
  async monitor(endpoint: string): Promise<unknown> {
    const response = await fetch(`http://${this.container.address}:${monitorPort}/${endpoint}`, {
      signal: AbortSignal.timeout(callTimeoutMs),
    });
    return await response.json();
  }

  /** Returns whether it has caught up with its cluster. */
  async isHealthy(): Promise<boolean> {
    return ((await this.monitor('healthz')) as { status: string }).status === 'ok';
  }

  /** Returns the JetStream leader of the NATS cluster, or undefined while there is none. */
  async jetStreamLeader(): Promise<string | undefined> {
    const { meta_cluster } = (await this.monitor('jsz')) as {
      meta_cluster?: { leader?: string; cluster_size: number };
    };
    return meta_cluster?.leader || undefined;
  }
}

/** The timeout of a test with containers. Each wait in it ends earlier, with a better message. */
const testTimeoutMs = 3 * hangLimitMs;

/**
 * Creates a set of containers for this test file. It prints their output when a test fails, and removes them at the
 * end. The tests that are defined after this call may take long.
 */
export function useContainers(): ContainerSet {
  vi.setConfig({ testTimeout: testTimeoutMs, hookTimeout: testTimeoutMs });
  const yard = new ContainerSet();
  afterEach(({ task }) => {
    if (task.result?.state === 'fail') yard.printOutput(`What the containers said in "${task.name}":`);
  });
  afterAll(() => yard.close());
  return yard;
}

const root = join(import.meta.dirname, '..', '..');
const imagesByName = new Map<string, string>();

/** Returns the image of a NATS server: `NATS_IMAGE`, or one with the installed server. */
function natsImage(): string {
  return buildOnce('nats', () => process.env.NATS_IMAGE || buildImage(natsImageSpec()));
}

/** Returns the image of Troupe: `TROUPE_IMAGE`, or one built from this checkout. */
export function troupeImage(): string {
  return buildOnce('troupe', () => process.env.TROUPE_IMAGE || buildImage(troupeImageSpec(root, builtProgram())));
}

function buildOnce(name: string, build: () => string): string {
  const image = imagesByName.get(name) ?? build();
  imagesByName.set(name, image);
  return image;
}
