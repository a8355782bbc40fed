import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ShortTrace } from './testing/short-trace.ts';
import { type ParsedTraceEvents, readTraceEvents } from './testing/trace-events.ts';

describe('the Perfetto export', () => {
  let trace: ShortTrace;
  let read: ParsedTraceEvents;
  beforeAll(() => {
    trace = new ShortTrace();
    read = readTraceEvents(trace.export('perfetto'));
  });
  afterAll(() => trace.dispose());

  const on = (track: string, from = read) => from.slices.filter((slice) => slice.track === track);

  it('follows the format: slices are nested and end, and flows have a slice at both ends', () => {
    expect(read.violations).toEqual([]);
    expect(read.flows.length).toBeGreaterThan(500);
    expect(read.flows.every(({ from, to }) => from.fromUs < to.fromUs)).toBe(true);
    expect(read.slices.every(({ category }) => ['life', 'state', 'message', 'timer', 'fault'].includes(category))).toBe(
      true,
    );
  });

  it('has a process for each component and node, and a thread for each actor, with readable names', () => {
    expect(read.tracks.indexOf('etcd 0/etcd')).toBe(0);
    expect(read.tracks).toEqual(
      expect.arrayContaining(['node-1/kubelet', 'node-1/pod web container web', 'clients/user']),
    );
    const controllers = read.tracks.filter((track) => track.startsWith('kube-controller-manager 0/'));
    expect(controllers[0]).toBe('kube-controller-manager 0/kube-controller-manager');
  });

  it('shows an actor that crashes, its next incarnation, and the fault', () => {
    const [first, second] = on('node-1/kubelet').filter(({ name }) => name === 'kubelet');
    expect(first).toMatchObject({
      fromUs: expect.closeTo(0, 0),
      toUs: expect.closeTo(14_000_000, 0),
      args: { end: 'crashed' },
    });
    expect(second).toMatchObject({ fromUs: expect.closeTo(15_000_000, 0), args: { life: 2, lives: 'on' } });
    expect(read.marks.filter(({ category }) => category === 'fault').map(({ name }) => name)).toEqual([
      'crash c.node.node-1.kubelet',
      'restart c.node.node-1.kubelet',
    ]);
  });

  it('shows parallel regions on separate tracks, and child states inside their parents', () => {
    const lease = on('node-1/kubelet · lease').map(({ name }) => name);
    expect(lease).toEqual(expect.arrayContaining(['creating', 'resting', 'renewing']));
    const within = on('etcd 0/etcd · raft').find(({ parent }) => parent !== undefined);
    expect(within).toMatchObject({ category: 'state', parent: { name: 'leader' } });
  });

  it('connects the sending of a message with its delivery', () => {
    const creation = read.flows.find(({ from, to }) => from.track === 'clients/user' && to.name === 'object.create');
    expect(creation?.to).toMatchObject({
      track: 'kube-apiserver 0/kube-apiserver',
      args: { topic: 'pods default/web' },
    });
  });

  it('starts a part of a trace with the actors that run then, in their states', () => {
    const part = readTraceEvents(trace.export('perfetto', { from: 9_000, to: 10_000, types: ['object.*'] }));
    expect(part.violations).toEqual([]);
    expect(on('node-1/kubelet', part)[0]).toMatchObject({ name: 'kubelet', fromUs: expect.closeTo(9_000_000, 0) });
    expect(part.slices.filter(({ category }) => category === 'state').length).toBeGreaterThan(5);
    const types = new Set(part.flows.map(({ to }) => to.name));
    expect([...types].filter((type) => !/^(object|request)\./.test(type))).toEqual([]);
  });

  it('warns about what was not recorded, and shows the rest', () => {
    const less = new ShortTrace('messages');
    const shown = readTraceEvents(less.export('perfetto'));
    expect(less.warnings).toEqual([
      expect.stringMatching(/level messages: it has messages, but no states; troupe trace rerun .* --level full/),
    ]);
    expect(shown.violations).toEqual([]);
    expect(shown.flows.length).toBe(read.flows.length);
    expect(shown.slices.some(({ category }) => category === 'state')).toBe(false);
    less.dispose();
  });
});
