/** The metrics of requests, as kube-apiserver names them. */

import { Histogram, type MetricFamily, type MetricLabels } from '../../deploy/metrics/metric-family.ts';

/** The labels of a request in `apiserver_request_total`. */
export interface CountedRequest {
  /** In capitals: `GET`, `LIST`, `WATCH`, `POST`, `PUT`, `PATCH`, `DELETE`, `DELETECOLLECTION`, `CONNECT`. */
  readonly verb: string;
  readonly group: string;
  readonly version: string;
  readonly resource: string;
  readonly subresource: string;
  /** `cluster`, `namespace` or `resource`; empty for a request that is about no resource. */
  readonly scope: string;
  readonly isDryRun: boolean;
  readonly code: number;
}

/** The buckets of apiserver's request durations, in seconds. */
const durationBuckets = [
  0.005, 0.025, 0.05, 0.1, 0.2, 0.4, 0.6, 0.8, 1, 1.25, 1.5, 2, 3, 4, 5, 6, 8, 10, 15, 20, 30, 45, 60,
];

/** The metrics of all requests with the same labels. */
interface RequestSeries {
  readonly request: CountedRequest;
  total: number;
  /** Undefined for watches, whose duration is not a latency. */
  readonly durations: Histogram | undefined;
}

/** Counts the requests of a gateway. */
export class RequestMetrics {
  readonly #series = new Map<string, RequestSeries>();

  /** Counts a completed request. The duration of a watch is not recorded. */
  add(request: CountedRequest, durationSeconds: number): void {
    const { verb, group, version, resource, subresource, scope, isDryRun, code } = request;
    const key = `${code} ${verb} ${group} ${version} ${resource} ${subresource} ${scope} ${isDryRun}`;
    const existing = this.#series.get(key);
    const series = existing ?? { request, total: 0, durations: durationsOf(verb) };
    if (existing === undefined) this.#series.set(key, series);
    series.total++;
    series.durations?.observe(durationSeconds);
  }

  /** Returns the metrics of all requests. */
  families(): MetricFamily[] {
    return [
      {
        name: 'apiserver_request_duration_seconds',
        type: 'histogram',
        help: 'Request latency, in seconds.',
        series: this.#durations(),
      },
      { name: 'apiserver_request_total', type: 'counter', help: 'Completed requests.', series: this.#totals() },
    ];
  }

  #totals(): (readonly [MetricLabels, number])[] {
    return [...this.#series.values()].map(({ request, total }) => [
      { ...labelsOf(request), code: String(request.code) },
      total,
    ]);
  }

  /** Returns the durations, summed over all status codes. */
  #durations(): (readonly [MetricLabels, Histogram])[] {
    const all = new Map<string, readonly [MetricLabels, Histogram]>();
    for (const { request, durations } of this.#series.values()) {
      if (durations === undefined) continue;
      const labels = labelsOf(request);
      const key = JSON.stringify(labels);
      const [, total] = all.get(key) ?? [labels, new Histogram(durationBuckets)];
      total.add(durations);
      all.set(key, [labels, total]);
    }
    return [...all.values()];
  }
}

function labelsOf({ verb, group, version, resource, subresource, scope, isDryRun }: CountedRequest): MetricLabels {
  const dryRun = isDryRun ? 'All' : '';
  return { component: 'apiserver', dry_run: dryRun, group, resource, scope, subresource, verb, version };
}

function durationsOf(verb: string): Histogram | undefined {
  return verb === 'WATCH' || verb === 'CONNECT' ? undefined : new Histogram(durationBuckets);
}
