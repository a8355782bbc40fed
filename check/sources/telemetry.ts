/** Reads measured calls: Prometheus's answers for OpenTelemetry's service graph, Istio and Hubble, and Jaeger's dependencies. */

import type { ManifestProblem } from '../../cluster/manifests/manifests.ts';
import { isJsonObject, type JsonObject } from '../../protocol/json-object.ts';
import type { MeasuredCall } from '../../story/application/learn/sources.ts';

type Labels = Readonly<Record<string, string | undefined>>;
type Edge = Omit<MeasuredCall, 'rate' | 'file'>;

/** A time series of Prometheus, with its samples as seconds and values. */
interface Series {
  readonly labels: Labels;
  readonly samples: readonly (readonly [number, number])[];
}

/** The calls of a file, and what is to be said about it. */
interface Telemetry {
  readonly calls: readonly MeasuredCall[];
  readonly notes: readonly string[];
  readonly problems: readonly ManifestProblem[];
}

const isDependency = (item: unknown) =>
  isJsonObject(item) && typeof item.parent === 'string' && typeof item.child === 'string';

/** Returns the list of an answer of Jaeger, with or without its envelope. */
function dependenciesIn(json: unknown): JsonObject[] | undefined {
  const list = isJsonObject(json) ? json.data : json;
  const isEmptyAnswer = isJsonObject(json) && 'total' in json && 'errors' in json;
  return Array.isArray(list) && (list.length > 0 || isEmptyAnswer) && list.every(isDependency) ? list : undefined;
}

/** Returns the series of an answer of Prometheus. `promtool query -o json` prints them without the envelope. */
function seriesIn(json: unknown): JsonObject[] {
  const list = isJsonObject(json) && isJsonObject(json.data) ? json.data.result : json;
  return Array.isArray(list) ? list.filter(isJsonObject) : [];
}

const isSeries = (item: JsonObject) => isJsonObject(item.metric) && Array.isArray(item.value ?? item.values);

/** Returns whether JSON is an answer of Prometheus or Jaeger. */
export function isTelemetry(json: unknown): boolean {
  const isOfPrometheus =
    isJsonObject(json) &&
    ((json.status === 'error' && 'errorType' in json) || (isJsonObject(json.data) && 'resultType' in json.data));
  return isOfPrometheus || seriesIn(json).some(isSeries) || dependenciesIn(json) !== undefined;
}

/** Reads JSON for which `isTelemetry` holds. */
export function readTelemetry(json: unknown, file: string): Telemetry {
  const refuse = (what: string) => {
    const fix = 'save the answer to one of the queries in docs/reference/application.md';
    return { calls: [], notes: [], problems: [{ file, object: '', field: '', what, fix }] };
  };
  const dependencies = dependenciesIn(json);
  if (dependencies?.length === 0) return refuse('Jaeger has found no dependencies');
  if (dependencies !== undefined) {
    const calls = dependencies.map(({ parent, child }) => ({
      from: { name: String(parent) },
      to: { name: String(child) },
      format: 'Jaeger',
      file,
    }));
    return { calls, notes: [], problems: [] };
  }
  const { error } = json as { error?: unknown };
  if (error !== undefined) return refuse(`Prometheus has answered with an error: ${String(error)}`);
  const all = seriesIn(json).map(seriesOf);
  if (all.length === 0) return refuse('the answer of Prometheus has no series');
  if (all.some(({ labels }) => 'verdict' in labels))
    return refuse('Hubble’s flows include replies, so they do not show who calls whom');
  const edges = all.flatMap((series) => {
    const edge = edgeOf(series.labels);
    return edge === undefined ? [] : [{ ...series, edge }];
  });
  if (edges.length === 0) return refuse('no series has labels that name both a caller and a callee');
  // Queries such as sum(…) drop the name of a counter. Rates are hardly ever all whole numbers.
  const areWhole = all.every(({ samples }) => samples.every(([, value]) => Number.isInteger(value)));
  const isCounter = ({ labels: { __name__ } }: Series) =>
    __name__ === undefined ? areWhole : !__name__.includes('rate');
  const calls = [...Map.groupBy(edges, ({ edge: { from, to } }) => JSON.stringify([from, to])).values()].flatMap(
    (some): MeasuredCall[] => {
      const { edge } = some[0] as (typeof some)[0];
      if (some.every(({ samples }) => samples.every(([, value]) => !(value > 0)))) return [];
      // Both ends of a call may report it.
      const reports = Map.groupBy(some.filter(countsRequests), ({ labels }) => labels.reporter);
      const rates = [...reports.values()].map((series) =>
        peakOf(series.flatMap((one) => (isCounter(one) ? ratesOf(one) : one.samples))),
      );
      return [{ ...edge, rate: Math.max(0, ...rates) || undefined, file }];
    },
  );
  const hasRates = calls.some(({ rate }) => rate !== undefined);
  const note = `${file} shows calls, but no request rates. For these, query rate(…) of the request counter.`;
  return { calls, notes: hasRates ? [] : [note], problems: [] };
}

function seriesOf({ metric, value, values }: JsonObject): Series {
  const samples = (Array.isArray(values) ? values : [value]).filter(Array.isArray);
  const labels = Object.entries(isJsonObject(metric) ? metric : {}).map(([name, text]) => [name, String(text)]);
  return { labels: Object.fromEntries(labels), samples: samples.map(([at, text]) => [Number(at), Number(text)]) };
}

function edgeOf(labels: Labels): Edge | undefined {
  const {
    client,
    server,
    connection_type,
    source_workload,
    destination_workload,
    destination_service_name,
    request_protocol,
  } = labels;
  if (client !== undefined && server !== undefined) {
    const connection =
      connection_type === 'database' ? 'database' : connection_type === 'messaging_system' ? 'messaging' : undefined;
    return { from: { name: client }, to: { name: server }, connection, format: 'OpenTelemetry' };
  }
  const service = destination_service_name ?? labels.destination_service?.split('.', 1)[0];
  if (service !== undefined || 'source_workload_namespace' in labels) {
    const name = service === undefined || service === 'unknown' ? destination_workload : service;
    if (source_workload === undefined || name === undefined) return undefined;
    const namespace = labels.destination_service_namespace ?? labels.destination_workload_namespace;
    const from = { name: source_workload, namespace: labels.source_workload_namespace };
    return {
      from,
      to: { name, namespace },
      protocol: request_protocol === 'grpc' ? 'grpc' : undefined,
      format: 'Istio',
    };
  }
  if (destination_workload === undefined) return undefined;
  // Prometheus omits an empty label, and Hubble knows no workload for a client outside the cluster.
  const from = { name: source_workload ?? '', namespace: labels.source_namespace };
  return { from, to: { name: destination_workload, namespace: labels.destination_namespace }, format: 'Hubble' };
}

/** Returns whether a series counts requests, rather than connections, bytes, failures or durations. */
function countsRequests({ labels: { __name__ = 'requests', request_protocol, le } }: Series): boolean {
  return request_protocol !== 'tcp' && le === undefined && !/tcp|failed|bytes|seconds|duration/.test(__name__);
}

/** Returns the rates between the samples of a counter. It begins at 0 again when its process restarts. */
function ratesOf({ samples }: Series): Series['samples'] {
  return samples.slice(1).map(([at, count], i) => {
    const [before = 0, countBefore = 0] = samples[i] ?? [];
    return [at, (count < countBefore ? count : count - countBefore) / (at - before)];
  });
}

/** Returns the highest sum of the samples that have the same time. */
function peakOf(samples: Series['samples']): number {
  const sums = new Map<number, number>();
  for (const [at, rate] of samples) if (Number.isFinite(rate)) sums.set(at, (sums.get(at) ?? 0) + rate);
  return [...sums.values()].reduce((a, b) => Math.max(a, b), 0);
}
