import { afterAll, beforeAll, describe, expect, it, test } from 'vitest';
import { parseDuration } from '../../protocol/flags.ts';
import type { MessageDelivered, MessageDropped } from '../../protocol/trace/records.ts';
import { ExportError } from './format.ts';
import { mermaid } from './mermaid.ts';
import { ShortTrace } from './testing/short-trace.ts';

/** The lines of Mermaid's grammar that the export uses. Text contains no character that ends it or starts a comment. */
const grammar = [
  /^ {2}participant p\d+ as [^;%\n]+$/,
  /^ {2}p\d+(->>\+?|-->>-?|-\)|-x)p\d+: [^;%\n]+$/,
  /^ {2}Note over p\d+(,p\d+)?: [^;%\n]+$/,
];

describe('the Mermaid export', () => {
  let trace: ShortTrace;
  beforeAll(() => {
    trace = new ShortTrace();
  });
  afterAll(() => trace.dispose());

  it('shows who sends what to whom, with one participant for all actors of a component', () => {
    const [first, ...lines] = trace
      .export('mermaid', { from: 8_000, to: 8_100, types: ['object.*'] })
      .trimEnd()
      .split('\n');
    expect(first).toBe('sequenceDiagram');
    // Special characters are written as `#35;`. That semicolon does not end a line.
    for (const line of lines) expect(grammar.some((rule) => rule.test(line.replace(/#\d+;/g, '')))).toBe(true);
    expect(lines.slice(0, 2)).toEqual(['  participant p0 as user', '  participant p1 as kube-apiserver']);
    expect(lines).toContain('  p0->>+p1: creates pod web [object.create]');
    expect(lines).toContain('  p1-->>-p0: answers 201 [request.succeeded]');
  });

  it('draws a server as active only between a request and its reply', () => {
    const text = trace.export('mermaid', { from: 8_000, to: 8_100, types: ['object.*'] });
    const open = new Map<string, number>();
    for (const [, line, sign, server] of text.matchAll(/(p\d+)-?->>([+-]?)(p\d+)/g)) {
      const worker = sign === '-' ? (line ?? '') : (server ?? '');
      if (sign !== '') open.set(worker, (open.get(worker) ?? 0) + (sign === '+' ? 1 : -1));
      expect(open.get(worker) ?? 0).toBeGreaterThanOrEqual(0);
    }
    expect([...open.values()].every((count) => count === 0)).toBe(true);
  });

  it('shows selected actors one by one, and faults', () => {
    const text = trace.export('mermaid', { from: 13_900, to: 15_001, subjects: ['c.node.node-1.kubelet'] });
    expect(text).toContain('as node-1 kubelet\n');
    expect(text).toContain(': crash c.node.node-1.kubelet\n');
  });

  it('shows the causes of a message, and nothing after it', () => {
    const delivered = [...trace.reader.records()].find((record) => {
      return record.what === 'message.delivered' && record.message.type === 'sandbox.run';
    }) as MessageDelivered;
    const lines = trace.export('mermaid', { why: delivered.message }).trimEnd().split('\n');
    expect(lines).toContain('  p0->>p1: creates pod web [object.create]');
    expect(lines.at(-1)).toMatch(/: creates the pod's sandbox \[sandbox\.run\]/);
    // The kubelet crashes later.
    expect(lines.join()).not.toContain('Note');
  });

  it('refuses a diagram that is too large to read, and suggests a time span that fits', () => {
    let refusal: unknown;
    try {
      trace.export('mermaid');
    } catch (error) {
      refusal = error;
    }
    expect(refusal).toBeInstanceOf(ExportError);
    const [, to = ''] = /--until (\S+) selects the first 200/.exec((refusal as ExportError).fix) ?? [];
    const span = { to: parseDuration(to) as number };
    // A long diagram has the messages of etcd only if they are asked for.
    expect(trace.export('mermaid', span)).not.toContain('etcd');
    expect(trace.export('mermaid', { ...span, types: ['*'] }).split('\n').length).toBeGreaterThan(150);
  });
});

test('a message over other actors has an arrow for each part of its way; one that is lost has one arrow', () => {
  const via = ['c.node.node-1.network', 'c.node.node-2.network'];
  const ends = {
    from: 'c.client.user',
    to: 'c.master.apiserver.0',
    type: 'packet.forward',
    body: {},
    options: { via },
  };
  const message = { ...ends, seq: 1, causeFrom: '', causeSeq: 0, sentAt: 1, request: 0, stream: 0, place: 0, role: 0 };
  const place = { atMs: 1, clockMs: 1, host: '', message, receiver: ends.to };
  const context = {
    name: '',
    header: undefined,
    zeroMs: 0,
    fromMs: 0,
    toMs: 2,
    faults: [],
    moments: [],
    subjects: ['c.node.*.network'],
    warn() {},
  };
  const draw = (record: MessageDelivered | MessageDropped) =>
    [...mermaid.write([record], context)].join('').match(/p\d\S+p\d/g);
  expect(draw({ ...place, what: 'message.delivered', isUnordered: false })).toEqual(['p0-)p1', 'p1-)p2', 'p2-)p3']);
  expect(draw({ ...place, what: 'message.dropped', why: 'a fault drops it' })).toEqual(['p0-xp1']);
});
