/** Tests of the environment variables of OpenTelemetry. */

import { expect, test } from 'vitest';
import { type OtlpSettings, readOtlpSettings } from './settings.ts';

const endpoint = 'http://collector:4318';

function read(env: Record<string, string>): { settings: OtlpSettings | undefined; warnings: string[] } {
  const warnings: string[] = [];
  return { settings: readOtlpSettings(env, (line) => warnings.push(line)), warnings };
}

test('nothing is exported without an endpoint, or where it is turned off', () => {
  const off = [
    {},
    { OTEL_EXPORTER_OTLP_ENDPOINT: ' ' },
    { OTEL_EXPORTER_OTLP_ENDPOINT: endpoint, OTEL_SDK_DISABLED: 'TRUE' },
    { OTEL_EXPORTER_OTLP_ENDPOINT: endpoint, OTEL_TRACES_EXPORTER: 'none', OTEL_METRICS_EXPORTER: 'none' },
  ];
  for (const env of off) expect(read(env as Record<string, string>)).toEqual({ settings: undefined, warnings: [] });
});

test('each signal has its path below the common endpoint, or an endpoint of its own', () => {
  const common = read({ OTEL_EXPORTER_OTLP_ENDPOINT: `${endpoint}/mine/` }).settings;
  expect(common?.metrics?.url.href).toBe('http://collector:4318/mine/v1/metrics');
  expect(common?.traces?.url.href).toBe('http://collector:4318/mine/v1/traces');
  const own = read({ OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: endpoint, OTEL_EXPORTER_OTLP_TRACES_TIMEOUT: '7' }).settings;
  expect(own?.traces).toMatchObject({ url: new URL('http://collector:4318/'), timeoutMs: 7 });
  expect(own?.metrics).toBeUndefined();
});

test('a sampler decides which requests are traced', () => {
  const sampling = (sampler: string, arg = '') =>
    read({
      OTEL_EXPORTER_OTLP_ENDPOINT: endpoint,
      OTEL_TRACES_SAMPLER: sampler,
      OTEL_TRACES_SAMPLER_ARG: arg,
    }).settings?.sampling;
  expect(sampling('')).toEqual({ followsParent: true, ratio: 1 });
  expect(sampling('traceidratio', '0.25')).toEqual({ followsParent: false, ratio: 0.25 });
  expect(sampling('parentbased_always_off')).toEqual({ followsParent: true, ratio: 0 });
});

test('what cannot be understood is ignored with a warning that has no secret', () => {
  const { settings, warnings } = read({
    OTEL_EXPORTER_OTLP_ENDPOINT: endpoint,
    OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: 'collector:4318',
    OTEL_EXPORTER_OTLP_HEADERS: 'secret,a=%zz,b=2',
    OTEL_METRIC_EXPORT_INTERVAL: 'often',
    OTEL_TRACES_SAMPLER: 'xray',
  });
  expect(settings).toMatchObject({ metricsEveryMs: 60_000, metrics: { headers: { b: '2' } }, traces: undefined });
  expect(warnings).toEqual([
    expect.stringMatching(/^OTEL_EXPORTER_OTLP_HEADERS has an entry that is not key=value/),
    expect.stringMatching(/^OTEL_EXPORTER_OTLP_HEADERS has an entry that is not key=value/),
    expect.stringMatching(/^OTEL_EXPORTER_OTLP_TRACES_ENDPOINT="collector:4318" is not a URL: no traces are exported/),
    expect.stringMatching(/^OTEL_METRIC_EXPORT_INTERVAL="often" is not a number/),
    expect.stringMatching(/^OTEL_TRACES_SAMPLER="xray" is not supported/),
  ]);
  const grpc = read({ OTEL_EXPORTER_OTLP_ENDPOINT: endpoint, OTEL_EXPORTER_OTLP_PROTOCOL: 'grpc' });
  expect(grpc.settings).toBeUndefined();
  expect(grpc.warnings[0]).toMatch(/only over HTTP: no metrics are exported. Set it to http\/json/);
});
