/** Tests of the traces of requests, while the cluster runs. */

import { expect, test } from 'vitest';
import { extractTraces, traceTransport } from '../../../deploy/metrics/traced-transport.ts';
import { Engine } from '../../../engine/engine.ts';
import { requestOf, VirtualGateway } from '../../../gateway/testing/virtual-gateway.ts';
import { Codec } from '../../../protocol/codec.ts';
import type { WireMessage } from '../../../protocol/message.ts';
import type { HttpRequest, HttpResponse } from '../../../protocol/rest/http.ts';
import { RequestTracer } from './request-tracer.ts';
import { parseTraceparent, TraceSampler } from './trace-sampler.ts';

interface TakenSpan {
  readonly traceId: string;
  readonly spanId: string;
  readonly parentSpanId?: string;
  readonly name: string;
  readonly service: string;
}

interface OtlpRequest {
  readonly resourceSpans: readonly {
    readonly resource: { readonly attributes: readonly { key: string; value: { stringValue: string } }[] };
    readonly scopeSpans: readonly { readonly spans: readonly Omit<TakenSpan, 'service'>[] }[];
  }[];
}

/** A tracer of an engine, and the spans that it has sent. */
class TracedEngine {
  readonly tracer: RequestTracer;
  readonly spans: TakenSpan[] = [];
  sentCount = 0;

  constructor(engine: Engine, gateway: string, ratio = 1) {
    this.tracer = new RequestTracer({
      sampler: new TraceSampler({ followsParent: true, ratio }),
      gateway,
      version: '1.0.0',
      attributes: {},
      send: (body, count) => this.#take(JSON.parse(body) as OtlpRequest, count),
    });
    this.tracer.attach(engine);
  }

  /** Returns a span and all spans above it, as `service name`. */
  pathOf(last: RegExp): string[] {
    const path: string[] = [];
    let span = this.spans.find(({ service, name }) => last.test(`${service} ${name}`));
    for (; span !== undefined; span = this.#parentOf(span)) path.unshift(`${span.service} ${span.name}`);
    return path;
  }

  #parentOf({ parentSpanId }: TakenSpan): TakenSpan | undefined {
    return this.spans.find(({ spanId }) => spanId === parentSpanId);
  }

  #take({ resourceSpans }: OtlpRequest, count: number): void {
    this.sentCount += count;
    for (const { resource, scopeSpans } of resourceSpans) {
      const service = resource.attributes.find(({ key }) => key === 'service.name')?.value.stringValue ?? '';
      for (const span of scopeSpans.flatMap(({ spans }) => spans)) this.spans.push({ ...span, service });
    }
  }
}

const deployment = {
  metadata: { name: 'web' },
  spec: {
    selector: { matchLabels: { app: 'web' } },
    template: { metadata: { labels: { app: 'web' } }, spec: { containers: [{ name: 'main', image: 'nginx' }] } },
  },
};
const traceId = '0af7651916cd43dd8448eb211c80319c';

test('a trace leads from the request of a client to the process of a container', async () => {
  const gateway = new VirtualGateway();
  const traced = new TracedEngine(gateway.engine, gateway.link.address, 0);
  const { tracer, spans } = traced;
  const send = (request: HttpRequest) =>
    gateway.settle(tracer.traceRequest(request, () => gateway.door.handle(request)));
  // Only the second one comes with a trace of its sender.
  await send(requestOf('GET', '/api/v1/nodes', {}));
  const headers = { traceparent: `00-${traceId}-b7ad6b7169203331-01` };
  await send(requestOf('POST', '/apis/apps/v1/namespaces/default/deployments', { body: deployment, headers }));
  gateway.engine.runFor(10_000);
  tracer.flush();
  const path = traced.pathOf(/^web-\w+ process.start$/);
  expect(path.filter((span) => /^(gateway|kube-scheduler|kubelet|container-runtime) /.test(span))).toEqual([
    'gateway create deployments.apps',
    'gateway object.create deployments.apps',
    'kube-scheduler object.changed',
    'kube-scheduler object.create pods',
    'kubelet object.changed',
    'kubelet container.start',
    'container-runtime container.start',
    'container-runtime process.start',
  ]);
  const known = new Set(['b7ad6b7169203331', ...spans.map(({ spanId }) => spanId)]);
  expect(spans.filter(({ parentSpanId = '' }) => !known.has(parentSpanId))).toEqual([]);
  expect(new Set(spans.map((span) => span.traceId))).toEqual(new Set([traceId]));
  expect(traced.sentCount).toBe(spans.length);
});

test('a trace goes on at another host, and comes back with the reply', async () => {
  const codec = new Codec();
  const hosts = ['a', 'b'].map((name) => {
    const sent: WireMessage[] = [];
    const transport = {
      isLocal: (address: string) => address.split('.')[1] === name,
      machineOf: (address: string) => address.split('.')[1],
      send: (message: WireMessage) => sent.push(message),
      subscribe: () => {},
      unsubscribe: () => {},
    };
    const propagation = {
      inject: (message: WireMessage) => traced.tracer.inject(message),
      extract: (message: WireMessage, context: string) => traced.tracer.extract(message, context),
    };
    const engine = new Engine({ seed: name, definitions: [], transport: traceTransport(transport, propagation) });
    const traced = new TracedEngine(engine, 'c.a.gateway');
    return { engine, sent, traced, propagation };
  });
  const [a, b] = hosts as [(typeof hosts)[0], (typeof hosts)[0]];
  const exchange = () => {
    for (const [from, to] of [
      [a, b],
      [b, a],
    ] as const) {
      from.engine.runFor(5);
      const arrived = codec.decodeFrame(codec.encodeFrame(from.sent.splice(0)));
      to.engine.receiveFromHosts(extractTraces(arrived, to.propagation));
    }
  };
  const seen: unknown[] = [];
  b.engine.addExternalActor('c.b.server', (message, server) => {
    seen.push((message as WireMessage).options);
    server.reply(message, 'sum.given', 3);
  });
  const gateway = a.engine.addExternalActor('c.a.gateway');
  const response: HttpResponse = { status: 200, headers: {}, body: '' };
  await a.traced.tracer.traceRequest(requestOf('GET', '/api/v1/pods', {}), async () => {
    gateway.request('c.b.server', 'sum.ask', [1, 2]);
    for (let i = 0; i < 4; i++) exchange();
    return response;
  });
  for (const { traced } of hosts) traced.tracer.flush();
  const [ask, root] = a.traced.spans;
  expect([root?.name, ask?.name, ask?.parentSpanId]).toEqual(['list pods', 'sum.ask', root?.spanId]);
  expect(b.traced.spans).toMatchObject([{ name: 'sum.ask', traceId: root?.traceId, parentSpanId: ask?.spanId }]);
  expect(seen).toEqual([undefined]);
});

test('the sender of a request decides whether it is traced, where its header is valid', () => {
  const header = (flags: string) => parseTraceparent(`00-${traceId}-b7ad6b7169203331-${flags}`);
  expect(header('01')).toEqual({ traceId, spanId: 'b7ad6b7169203331', isSampled: true });
  for (const wrong of [undefined, '', 'x', `00-${traceId}`, `00-${'0'.repeat(32)}-b7ad6b7169203331-01`])
    expect(parseTraceparent(wrong)).toBeUndefined();
  const byParent = new TraceSampler({ followsParent: true, ratio: 0 });
  expect([header('01'), header('00'), undefined].map((parent) => byParent.samples(parent, 0))).toEqual([
    true,
    false,
    false,
  ]);
  // Twenty a second at most.
  const always = new TraceSampler({ followsParent: false, ratio: 1 });
  const sampled = (nowMs: number) => Array.from({ length: 100 }, () => always.samples(undefined, nowMs));
  expect(sampled(1_500).filter(Boolean)).toHaveLength(20);
  expect(sampled(2_000).filter(Boolean)).toHaveLength(20);
});
