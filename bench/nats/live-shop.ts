/** A live cluster with one Deployment behind a Service, in one process or on several hosts, with or without traffic. */

import { BenchCluster } from './bench-cluster.ts';
import { delay, HostProcess } from './host-process.ts';

/** The cluster to start. */
export interface ShopSize {
  /** The nodes are spread evenly, and the first host has the control plane too. With 0, there is no NATS. */
  readonly hosts: number;
  readonly nodes: number;
  readonly pods: number;
  /** More options for each host. */
  readonly options?: readonly string[];
}

/** A running cluster. */
export class LiveShop extends BenchCluster {
  #traffic: HostProcess | undefined;

  /** Starts the hosts, and returns when all pods are Ready. */
  async start({ hosts, nodes, pods, options = [] }: ShopSize): Promise<void> {
    const count = Math.max(1, hosts);
    await this.startHosts({ nodes: Array(count).fill(nodes / count), hasNats: hosts > 0, options });
    await this.deploy({ name: 'shop', pods });
    await this.awaitRollout('shop');
    await this.expose('shop');
  }

  /** Sends requests to the Service until the end. Returns when the first results are there. */
  async startTraffic(ratePerSecond: number): Promise<void> {
    await delay(2); // until every node knows the Service
    const args = ['cluster', 'traffic', 'http://shop/', '--rate', `${ratePerSecond}/s`, '--json', ...this.natsOption];
    this.#traffic = new HostProcess(this.folder, args);
    await this.#traffic.says('\n');
  }

  /** Returns the share of requests that have failed. */
  get failedShare(): number {
    const lines = (this.#traffic?.output ?? '').split('\n').slice(0, -1);
    const results = lines.map((line) => JSON.parse(line) as { answered: number; failed: number });
    const sum = (name: 'answered' | 'failed') => results.reduce((all, one) => all + one[name], 0);
    return sum('failed') / Math.max(1, sum('answered') + sum('failed'));
  }

  override async stop(): Promise<void> {
    await this.#traffic?.stop();
    await super.stop();
  }
}
