import { join } from 'node:path';
import { createInspector, type StatelyInspectionEvent } from '@statelyai/inspect';
import { afterAll, describe, expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { ShortTrace } from './testing/short-trace.ts';
import { xstate } from './xstate.ts';

const kubelet = 'c.node.node-1.kubelet';
const trace = new ShortTrace();
afterAll(() => trace.dispose());

function eventsOf(...selection: Parameters<ShortTrace['export']>[1][]): StatelyInspectionEvent[] {
  return trace
    .export('xstate', ...selection)
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
}

const actorsIn = (events: StatelyInspectionEvent[]) => events.filter((event) => event.type === '@xstate.actor');
const hasChart = ({ definition = '' }: { definition: string | undefined }) => definition.includes('"states"');

describe('the export of inspection events', () => {
  const events = eventsOf();

  it('has the fields and the version that @statelyai/inspect sends', () => {
    const own: StatelyInspectionEvent[] = [];
    const inspector = createInspector({ send: (event) => own.push(event) });
    inspector.actor('a');
    inspector.event('a', 'ping', { source: 'b' });
    inspector.snapshot('a', {});
    for (const expected of own) {
      const last = events.findLast(({ type }) => type === expected.type)!;
      expect(Object.keys(last).sort()).toEqual(Object.keys(expected).sort());
      expect(last._version).toBe(expected._version);
    }
  });

  it('announces each actor once before it is named, with a chart that has all its states', () => {
    const machines = new Map<string | undefined, ReturnType<typeof createMachine> | undefined>([
      [undefined, undefined],
    ]);
    let states = 0;
    for (const event of events) {
      if (event.type === '@xstate.actor') {
        expect([machines.has(event.sessionId), machines.has(event.parentId)]).toEqual([false, true]);
        machines.set(event.sessionId, hasChart(event) ? createMachine(JSON.parse(event.definition!)) : undefined);
      }
      if (!machines.has(event.sessionId)) expect.fail(`${event.sessionId} is not announced`);
      if (event.type === '@xstate.event' && !machines.has(event.sourceId)) expect.fail(`${event.sourceId} is unknown`);
      if (event.type !== '@xstate.snapshot' || !event.sessionId.startsWith('c.node.')) continue;
      const { value } = event.snapshot as { value?: string };
      expect(machines.get(event.sessionId)?.resolveState({ value: value!, context: {} }).value).toEqual(value);
      states++;
    }
    expect(states).toBeGreaterThan(100);
  });

  it('shows a crash as an error, and the restart as a new session', () => {
    const last = events.findLast((event) => event.type === '@xstate.snapshot' && event.sessionId === kubelet);
    expect(last).toMatchObject({ snapshot: { status: 'error' }, createdAt: String(trace.reader.beginMs + 14_000) });
    expect(actorsIn(events).find(({ sessionId }) => sessionId === `${kubelet} (2)`)).toSatisfy(hasChart);
  });

  it('gives charts only to the selected actors, also if they began before the selected time', () => {
    const part = eventsOf({ subjects: ['c.master.scheduler.0'], from: 8000 });
    expect(actorsIn(part).filter(hasChart)).toMatchObject([{ sessionId: 'c.master.scheduler.0' }]);
    expect(part).toContainEqual(
      expect.objectContaining({
        sourceId: 'c.master.scheduler.0',
        sessionId: 'c.master.apiserver.0',
        event: { type: 'object.create', body: expect.objectContaining({ subresource: 'binding' }) },
      }),
    );
  });

  it('warns of an add-on that is gone, and exports its actor without a chart', () => {
    const header = trace.reader.header!;
    const addons = [
      { file: join(trace.folder, 'gone.ts'), sources: ['gone.ts'], hash: '1', names: [], components: [] },
    ];
    const records = [...trace.reader.records({ toMs: trace.reader.beginMs })].map((record) =>
      record.what === 'actor.spawned' && record.address === kubelet ? { ...record, kind: 'lamp' } : record,
    );
    const warnings: string[] = [];
    const context = {
      name: '',
      zeroMs: 0,
      fromMs: 0,
      toMs: 0,
      faults: [],
      moments: [],
      subjects: [],
      warn: (line: string) => warnings.push(line),
    };
    const lines = [
      ...xstate.write(records, { ...context, header: { ...header, cluster: { ...header.cluster!, addons } } }),
    ];
    expect(warnings.at(-1)).toMatch(/^"lamp" is exported without its chart: .*gone\.ts: .* it is not there$/);
    expect(actorsIn(lines.map((line) => JSON.parse(line))).find(({ name }) => name === kubelet)).not.toSatisfy(
      hasChart,
    );
  });
});
