/** The settings of the export to OpenTelemetry, from the environment variables that its specification names. */

import { readFileSync } from 'node:fs';

/** Where one signal goes, and how. */
export interface OtlpEndpoint {
  readonly url: URL;
  readonly headers: Readonly<Record<string, string>>;
  readonly timeoutMs: number;
  readonly isCompressed: boolean;
  /** The files for TLS, as PEM. */
  readonly tls: { readonly ca?: string; readonly cert?: string; readonly key?: string };
}

/** Which requests are traced. */
export interface TraceSampling {
  /** Whether the sender of a request decides, where its `traceparent` says so. */
  readonly followsParent: boolean;
  /** The share of the other requests, from 0 to 1. */
  readonly ratio: number;
}

/** The settings of the export. A signal without an endpoint is not exported. */
export interface OtlpSettings {
  readonly metrics?: OtlpEndpoint | undefined;
  /** Interval between two exports of the metrics, in ms. */
  readonly metricsEveryMs: number;
  readonly traces?: OtlpEndpoint | undefined;
  readonly sampling: TraceSampling;
  /** What `OTEL_SERVICE_NAME` and `OTEL_RESOURCE_ATTRIBUTES` say of this process. */
  readonly resource: Readonly<Record<string, string>>;
}

type Signal = 'metrics' | 'traces';
type Environment = Readonly<Record<string, string | undefined>>;

const samplers: Readonly<Record<string, { followsParent: boolean; ratio: number | 'arg' }>> = {
  always_on: { followsParent: false, ratio: 1 },
  always_off: { followsParent: false, ratio: 0 },
  traceidratio: { followsParent: false, ratio: 'arg' },
  parentbased_always_on: { followsParent: true, ratio: 1 },
  parentbased_always_off: { followsParent: true, ratio: 0 },
  parentbased_traceidratio: { followsParent: true, ratio: 'arg' },
};

/**
 * Reads the settings. Returns undefined where nothing is to be exported, as without an endpoint.
 *
 * A setting that cannot be understood is ignored with a warning, as the specification says: a cluster does not stay away
 * because of its monitoring.
 */
export function readOtlpSettings(env: Environment, warn: (line: string) => void): OtlpSettings | undefined {
  const reader = new EnvironmentReader(env, warn);
  if (reader.text('OTEL_SDK_DISABLED')?.toLowerCase() === 'true') return undefined;
  const metrics = readEndpoint(reader, 'metrics');
  const traces = readEndpoint(reader, 'traces');
  if (metrics === undefined && traces === undefined) return undefined;
  const name = reader.text('OTEL_SERVICE_NAME');
  return {
    metrics,
    metricsEveryMs: reader.number('OTEL_METRIC_EXPORT_INTERVAL', 60_000),
    traces,
    sampling: readSampling(reader),
    resource: { ...reader.pairs('OTEL_RESOURCE_ATTRIBUTES'), ...(name !== undefined && { 'service.name': name }) },
  };
}

/** Reads variables. An empty one counts as missing. */
class EnvironmentReader {
  readonly #env: Environment;
  readonly warn: (line: string) => void;

  constructor(env: Environment, warn: (line: string) => void) {
    this.#env = env;
    this.warn = warn;
  }

  text(name: string): string | undefined {
    return this.#env[name]?.trim() || undefined;
  }

  number(name: string, byDefault: number, max = 2 ** 31 - 1): number {
    const text = this.text(name);
    if (text === undefined) return byDefault;
    const value = Number(text);
    if (value >= 0 && value <= max) return value;
    this.warn(`${name}="${text}" is not a number from 0 to ${max}: using ${byDefault} instead`);
    return byDefault;
  }

  /** Reads a list such as `a=1,b=two%20words`. */
  pairs(name: string): Record<string, string> {
    const pairs: Record<string, string> = {};
    for (const part of this.text(name)?.split(',') ?? []) {
      const [key = '', value] = part.split(/=(.*)/s);
      try {
        if (value === undefined) throw new URIError();
        pairs[decodeURIComponent(key.trim())] = decodeURIComponent(value.trim());
      } catch {
        // The value may be a secret.
        this.warn(`${name} has an entry that is not key=value: ignoring it`);
      }
    }
    return pairs;
  }

  file(name: string): string | undefined {
    const path = this.text(name);
    if (path === undefined) return undefined;
    try {
      return readFileSync(path, 'utf8');
    } catch (error) {
      this.warn(`${name} names a file that cannot be read: ${(error as Error).message}`);
      return undefined;
    }
  }
}

function readEndpoint(reader: EnvironmentReader, signal: Signal): OtlpEndpoint | undefined {
  const upper = signal.toUpperCase();
  const exporter = reader.text(`OTEL_${upper}_EXPORTER`)?.toLowerCase();
  if (exporter !== undefined && exporter !== 'otlp') return undefined;
  /** Returns the name of a setting: the one for this signal where it is set. */
  const nameOf = (setting: string): string => {
    const own = `OTEL_EXPORTER_OTLP_${upper}_${setting}`;
    return reader.text(own) === undefined ? `OTEL_EXPORTER_OTLP_${setting}` : own;
  };
  const url = readUrl(reader, nameOf('ENDPOINT'), signal);
  if (url === undefined) return undefined;
  if (reader.text(nameOf('PROTOCOL')) === 'grpc') {
    reader.warn(
      `${nameOf('PROTOCOL')} is grpc, but Troupe exports only over HTTP: no ${signal} are exported. Set it to http/json and use the HTTP port of the endpoint, usually 4318`,
    );
    return undefined;
  }
  const [ca, cert, key] = ['CERTIFICATE', 'CLIENT_CERTIFICATE', 'CLIENT_KEY'].map((one) => reader.file(nameOf(one)));
  return {
    url,
    headers: reader.pairs(nameOf('HEADERS')),
    timeoutMs: reader.number(nameOf('TIMEOUT'), 10_000) || 2 ** 31 - 1,
    isCompressed: reader.text(nameOf('COMPRESSION')) === 'gzip',
    tls: { ...(ca && { ca }), ...(cert && { cert }), ...(key && { key }) },
  };
}

function readUrl(reader: EnvironmentReader, name: string, signal: Signal): URL | undefined {
  const text = reader.text(name);
  if (text === undefined) return undefined;
  // The endpoint of all signals is a base, to which each adds its path. That of a single one is used as it is.
  const isBase = name === 'OTEL_EXPORTER_OTLP_ENDPOINT';
  const whole = isBase ? `${text.replace(/\/$/, '')}/v1/${signal}` : text;
  if (/^https?:\/\//.test(whole) && URL.canParse(whole)) return new URL(whole);
  reader.warn(`${name}="${text}" is not a URL: no ${signal} are exported. Use one such as http://127.0.0.1:4318`);
  return undefined;
}

function readSampling(reader: EnvironmentReader): TraceSampling {
  const name = reader.text('OTEL_TRACES_SAMPLER') ?? 'parentbased_always_on';
  const sampler = samplers[name];
  if (sampler === undefined) {
    reader.warn(`OTEL_TRACES_SAMPLER="${name}" is not supported: use one of ${Object.keys(samplers).join(', ')}`);
    return { followsParent: true, ratio: 1 };
  }
  const { followsParent, ratio } = sampler;
  return { followsParent, ratio: ratio === 'arg' ? reader.number('OTEL_TRACES_SAMPLER_ARG', 1, 1) : ratio };
}
