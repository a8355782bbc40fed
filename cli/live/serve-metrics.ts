/**
 * Lets others watch over a process that runs for long: metrics and health over HTTP with `--metrics`, and metrics and
 * traces to an OpenTelemetry receiver where the environment names one. Without either it does nothing.
 */

import { hostname } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { readHostMetrics } from '../../deploy/metrics/host-metrics.ts';
import type { HostView } from '../../deploy/metrics/host-view.ts';
import type { MetricFamily } from '../../deploy/metrics/metric-family.ts';
import { MetricsServer, type ReadinessCheck } from '../../deploy/metrics/metrics-server.ts';
import { MetricsExport } from '../../deploy/metrics/otlp/metrics-export.ts';
import { OtlpSender } from '../../deploy/metrics/otlp/sender.ts';
import { type OtlpEndpoint, type OtlpSettings, readOtlpSettings } from '../../deploy/metrics/otlp/settings.ts';
import { processMetrics } from '../../deploy/metrics/process-metrics.ts';
import { version } from '../../engine/process/version.ts';
import type { LiveGateway } from '../../gateway/live/live-gateway.ts';
import { NodeStates } from '../../gateway/live/node-states.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import type { RequestTracer } from '../../replay/export/otlp/request-tracer.ts';
import type { MetricsAddress } from './metrics-address.ts';

/** Interval in ms between two exports of spans. */
const spansEveryMs = 5_000;
/** How long a check may take, in ms of real time: a cluster whose time stands still does not answer. */
const checkMs = 3_000;

/** Receives the messages of a monitor. */
interface MonitorOutput {
  print(line: string): void;
  warn(line: string): void;
}

/** Returns why a condition of being ready is not met; undefined if it is. */
type FailureCheck = () => string | undefined | Promise<string | undefined>;

/** The monitor of this process, from `open` to `close`. */
export class ProcessMonitor {
  readonly #output: MonitorOutput;
  readonly #otlp: OtlpSettings | undefined;
  readonly #sources: (() => readonly MetricFamily[])[] = [processMetrics];
  readonly #checks = new Map<string, FailureCheck>();
  /** How much was dropped, by signal. */
  readonly #dropped = new Map<string, () => number>();
  readonly #cleanups: (() => void | Promise<void>)[] = [];
  #isServing = false;

  private constructor(output: MonitorOutput) {
    this.#output = output;
    this.#otlp = readOtlpSettings(process.env, (line) => output.warn(line));
  }

  /** Serves at the address from now on, if there is one. @throws InputError if it cannot be used */
  static async open(address: MetricsAddress | undefined, output: MonitorOutput): Promise<ProcessMonitor> {
    const monitor = new ProcessMonitor(output);
    if (address !== undefined) await monitor.#serve(address);
    return monitor;
  }

  /** Whether anybody gets the metrics. What only they need can be left out otherwise. */
  get isWatched(): boolean {
    return this.#isServing || this.#otlp?.metrics !== undefined;
  }

  /** Adds metrics, which are read when somebody asks for them. */
  addMetrics(read: () => readonly MetricFamily[]): void {
    this.#sources.push(read);
  }

  /**
   * Watches a running cluster, or its part on one host, which may have an API gateway. Returns a function that ends it.
   */
  observeHost(host: Omit<HostView, 'nodesByState' | 'version'>, gateway: LiveGateway | undefined): () => void {
    const nodes = gateway && this.isWatched ? new NodeStates(gateway.client, gateway.apiserver) : undefined;
    nodes?.start();
    const view = { ...host, version: version(), nodesByState: nodes && (() => nodes.counts()) };
    this.addMetrics(() => [...readHostMetrics(view), ...(gateway?.metrics.families() ?? [])]);
    this.exportMetrics({ 'service.namespace': host.cluster, 'service.instance.id': host.host });
    return () => nodes?.stop();
  }

  /** Adds a condition of being ready, or replaces the one with this name. */
  setCheck(name: string, findFailure: FailureCheck): void {
    this.#checks.set(name, findFailure);
  }

  /** Exports the metrics from now on, if the environment names a receiver. The attributes say what this process is. */
  exportMetrics(attributes: Readonly<Record<string, string>>): void {
    if (this.#otlp?.metrics === undefined) return;
    const { metrics, metricsEveryMs, resource } = this.#otlp;
    const sender = this.#openSender(metrics, 'metrics');
    const standard = { 'service.name': 'troupe', 'service.version': version(), 'host.name': hostname() };
    const metricsExport = new MetricsExport({
      sender,
      everyMs: metricsEveryMs,
      read: () => this.#read(),
      resource: { ...standard, ...attributes, ...resource },
      version: version(),
    });
    this.#cleanups.push(() => metricsExport.close());
  }

  /**
   * Makes the tracer of a host whose gateway has this address; undefined where nobody gets the traces. It works once it
   * is attached to the engine.
   */
  async openTracer(gateway: string): Promise<RequestTracer | undefined> {
    if (this.#otlp?.traces === undefined) return undefined;
    const { traces, sampling, resource } = this.#otlp;
    const { RequestTracer } = await import('../../replay/export/otlp/request-tracer.ts');
    const { TraceSampler } = await import('../../replay/export/otlp/trace-sampler.ts');
    const sender = this.#openSender(traces, 'traces');
    const tracer = new RequestTracer({
      sampler: new TraceSampler(sampling),
      gateway,
      version: version(),
      attributes: resource,
      send: (body, spans) => sender.send(body, spans),
    });
    const timer = setInterval(() => tracer.flush(), spansEveryMs);
    timer.unref();
    this.#cleanups.push(async () => {
      clearInterval(timer);
      tracer.flush();
      await sender.close();
    });
    this.#dropped.set('traces', () => sender.dropped + tracer.droppedSpans);
    return tracer;
  }

  async close(): Promise<void> {
    await Promise.all(this.#cleanups.map((end) => end()));
  }

  async #serve({ host, port }: MetricsAddress): Promise<void> {
    const server = new MetricsServer({ metrics: () => this.#read(), checkReadiness: () => this.#checkReadiness() });
    try {
      const url = await server.listen(port, host);
      this.#output.print(`metrics  ${url}/metrics`);
    } catch (error) {
      throw listenError({ host, port }, error as NodeJS.ErrnoException);
    }
    this.#isServing = true;
    this.#cleanups.push(() => server.close());
  }

  #read(): readonly MetricFamily[] {
    const dropped = [...this.#dropped].map(([signal, count]) => [{ signal }, count()] as const);
    const help = 'Spans and values that OpenTelemetry should have got, and did not.';
    return [
      ...this.#sources.flatMap((read) => read()),
      { name: 'troupe_otlp_dropped_total', type: 'counter', help, series: dropped },
    ];
  }

  #checkReadiness(): Promise<ReadinessCheck[]> {
    const checks = [...this.#checks].map(async ([name, findFailure]) => {
      const answered = new AbortController();
      const lateness = sleep(checkMs, `no answer within ${checkMs / 1000} s`, { signal: answered.signal });
      const failure = await Promise.race([findFailure(), lateness]);
      // Its promise is rejected then, and nobody waits for it.
      lateness.catch(() => {});
      answered.abort();
      return { name, failure };
    });
    return Promise.all(checks);
  }

  #openSender(endpoint: OtlpEndpoint, signal: string): OtlpSender {
    const sender = new OtlpSender({ endpoint, signal, version: version(), warn: (line) => this.#output.warn(line) });
    this.#dropped.set(signal, () => sender.dropped);
    return sender;
  }
}

function listenError({ host, port }: MetricsAddress, { code, message }: NodeJS.ErrnoException): InputError {
  const file = `--metrics ${host.includes(':') ? `[${host}]` : host}:${port}`;
  if (code === 'EADDRNOTAVAIL' || code === 'ENOTFOUND') {
    const fix = 'name an address of this machine, or 0.0.0.0 for all of them';
    return new InputError([{ file, what: 'is not an address of this machine', fix }]);
  }
  const what = code === 'EADDRINUSE' ? 'is in use by another process' : `cannot be listened on: ${message}`;
  return new InputError([{ file, what, fix: 'name another port, or 0 for any free port' }]);
}
