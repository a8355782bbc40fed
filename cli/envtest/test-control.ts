/** The path of the API server by which a test breaks its cluster, waits for it, and keeps its trace. */

import { resolve } from 'node:path';
import { isClient, type OutsideClient } from '../../faults/client-faults.ts';
import { beginFault } from '../../faults/commands/begin-fault.ts';
import type { FaultAnswer, FaultReport, FaultRequest } from '../../faults/commands/fault-requests.ts';
import { HostFaults } from '../../faults/commands/host-faults.ts';
import { FaultError } from '../../faults/fault-error.ts';
import { localHost, localInventory } from '../../faults/make-inventory.ts';
import type { EphemeralCluster } from '../../lab/controller/cluster/ephemeral-cluster.ts';
import { QuietWatch } from '../../lab/controller/cluster/quiet-cluster.ts';
import { failure } from '../../protocol/kubernetes/status.ts';
import type { HttpRequest, HttpResponse } from '../../protocol/rest/http.ts';
import { StatusError } from '../../protocol/rest/status-error.ts';
import { controlPlaneAddress } from '../../protocol/subjects.ts';
import { parseFaultLine } from '../fault/fault-line.ts';

/** Where requests are sent: `POST` with JSON, as an administrator. */
export const controlPath = '/troupe/control';

/** What a test asks for. Faults are in the words of the control socket. */
type ControlRequest =
  | FaultRequest
  /** A fault as it is typed after `troupe fault`. Without `--for` it lasts until it is healed. */
  | { readonly do: 'fault'; readonly line: string }
  /** Waits until nobody has written for some ms. */
  | { readonly do: 'settle'; readonly quietMs?: number; readonly withinMs?: number }
  /** Keeps the trace of the run in a file. */
  | { readonly do: 'keep-trace'; readonly path: string };

const quietMs = 1_000;
const withinMs = 60_000;
const requests = ['fault', 'heal', 'faults', 'find', 'settle', 'keep-trace'];

/** Answers the requests of a test to its cluster. */
export class TestControl {
  readonly #keepTrace: (path: string) => void;
  #isServed = () => false;
  #faults: HostFaults | undefined;
  #watch: QuietWatch | undefined;
  #flushTrace = () => {};
  /** All who have asked for objects, by user and program. */
  readonly #clients = new Map<string, OutsideClient>();

  constructor(keepTrace: (path: string) => void) {
    this.#keepTrace = keepTrace;
  }

  /** The cluster is there. */
  attach(cluster: EphemeralCluster): void {
    const { live, clientFaults } = cluster;
    const { spec, nodes } = live.cluster;
    clientFaults.onRequest = (client) => this.#clients.set(`${client.user} ${client.userAgent}`, client);
    const inventory = () => localInventory(spec, nodes);
    this.#faults = new HostFaults({ engine: live.engine, host: localHost, clientFaults, inventory });
    this.#watch = new QuietWatch(cluster);
    this.#flushTrace = () => live.flushRecording();
    const servers = Array.from({ length: spec.controlPlane.apiserver }, (_, i) =>
      controlPlaneAddress(spec.name, 'apiserver', i),
    );
    this.#isServed = () => servers.some((server) => live.engine.summarizeActor(server) !== undefined);
  }

  /** @throws StatusError with what is wrong in the request */
  readonly handle = async ({ method, body }: HttpRequest): Promise<HttpResponse> => {
    if (method !== 'POST') throw refusal(`send a POST with JSON to ${controlPath}`);
    try {
      const answer = await this.#answer(JSON.parse(new TextDecoder().decode(body)) as ControlRequest);
      const headers = { 'content-type': 'application/json' };
      return { status: 200, headers, body: `${JSON.stringify(answer)}\n` };
    } catch (error) {
      throw refusal((error as Error).message);
    }
  };

  async #answer(request: ControlRequest): Promise<unknown> {
    if (this.#faults === undefined || this.#watch === undefined) throw new Error('the cluster is still starting');
    if (request.do === 'keep-trace') {
      if (typeof request.path !== 'string' || request.path === '') throw new Error('path: name the file for the trace');
      this.#flushTrace();
      this.#keepTrace(resolve(request.path));
      return { kept: resolve(request.path) };
    }
    if (request.do === 'settle') {
      await this.#settle(request.quietMs ?? quietMs, request.withinMs ?? withinMs);
      return { settled: true };
    }
    if (!requests.includes(request.do))
      throw new Error(`do: is ${JSON.stringify(request.do)}; ask for one of ${requests.join(', ')}`);
    const answer = 'line' in request ? await beginLine(this.#faults, request.line) : this.#faults.answer(request);
    if (answer.did === 'refused') throw new Error(`${answer.what}; ${answer.fix}`);
    if (answer.did === 'heal') this.#requireClients(answer.healed);
    return answer;
  }

  /** A test whose fault has not met its client does not test what it says. @throws Error */
  #requireClients(healed: readonly FaultReport[]): void {
    const clients = [...this.#clients.values()];
    for (const { fault, words, touched } of healed) {
      if (!('client' in fault) || (touched > 0 && clients.some((one) => isClient(fault.client, one)))) continue;
      const names = [...new Set(clients.flatMap(({ user, userAgent }) => [user, userAgent.split('/')[0] ?? '']))];
      throw new Error(`${words}: it has ended without any effect; the clients are ${names.join(', ')}`);
    }
  }

  async #settle(quiet: number, within: number): Promise<void> {
    const watch = this.#watch as QuietWatch;
    // What has just happened, such as the end of a fault, needs its time to be noticed.
    watch.restart();
    const isQuiet = () => {
      // Nobody can write as long as no API server runs.
      if (!this.#isServed()) watch.restart();
      return watch.quietMs() >= quiet;
    };
    if (await watch.until(isQuiet, within)) return;
    throw new Error(`not settled within ${within / 1000} s: ${watch.lastWritten} was written last`);
  }
}

/** Begins the fault of a line. @throws UsageError, Error with the fix */
async function beginLine(faults: HostFaults, line: string): Promise<FaultAnswer> {
  return beginFault((request) => faults.answer(request), parseFaultLine(splitWords(line))).catch((error) => {
    throw error instanceof FaultError ? new Error(`${error.what}; ${error.fix}`) : error;
  });
}

/** Splits a line at blanks. A word in quotes may have some. */
function splitWords(line: string): string[] {
  return [...line.matchAll(/'([^']*)'|"([^"]*)"|[^\s'"]+/g)].map(([word, single, double]) => single ?? double ?? word);
}

function refusal(message: string): StatusError {
  return new StatusError(failure.badRequest(message));
}
