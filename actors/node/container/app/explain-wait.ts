/** What a request waits for that its client has given up, as tracing tools show it: another server, a thread, the CPU. */

import type { Packet } from '../../../../protocol/messages/network.ts';
import type { ProcessorMeasured } from '../../../../protocol/messages/system.ts';
import type { RequestAbandon, WaitExplained } from '../../../../protocol/messages/traffic.ts';
import { bottleneckOf, cpuBottleneck } from '../../../../protocol/reasons/cause.ts';
import { nodeOf } from '../../../../protocol/subjects.ts';
import type { ServedRequest } from '../../../programs/built-in-program.ts';
import { requestOf } from './cpu.ts';
import type { AppContainerSelf, AppContainerState, OutgoingCall } from './state.ts';

/** Says what a request waits for. A request that is unknown or done gets no answer. */
export function explainWait(self: AppContainerSelf, event: RequestAbandon): void {
  const { input } = self.state;
  const wait = findWait(self, event.body);
  const isQueued = typeof wait !== 'object' && self.state.queue.some((request) => isSame(request, event.body));
  if (self.state.accepted?.waiting.has(event.body.flow))
    explain(self, event, bottleneckOf('connections', input.config.name).text);
  else if (isQueued) explain(self, event, bottleneckOf('threads', input.config.name).text);
  else if (wait === 'processor') self.processor.measure(input.containerId, event);
  else if (wait !== undefined)
    explain(self, event, `${wait.lookup === 0 ? 'an answer' : 'the address'} of ${wait.target.host}`);
}

/** Returns what a request in progress waits for: a call, or the processor. The queue, which can be long, is not searched. */
export function findWait(
  self: AppContainerSelf,
  sought: Pick<Packet, 'flow' | 'exchange'>,
): OutgoingCall | 'processor' | undefined {
  const { outgoing, held } = self.state;
  const isMeant = (request: ServedRequest | undefined) => request !== undefined && isSame(request, sought);
  for (const call of outgoing?.values() ?? []) if (isMeant(call.purpose.asked)) return call;
  // The kernel cannot tell what a program that holds a request waits for. The load on the processor gives a hint.
  for (const request of held?.values() ?? []) if (isMeant(request)) return 'processor';
  return self.processor.isWorkingOn((work) => isMeant(requestOf(work))) ? 'processor' : undefined;
}

function isSame(request: ServedRequest, { flow, exchange }: Pick<Packet, 'flow' | 'exchange'>): boolean {
  return request.exchange === exchange && request.packet.flow === flow;
}

/** Says whether the processor, the container's limit or the program itself holds its requests up. */
export function explainWork(self: AppContainerSelf, event: RequestAbandon, { body }: ProcessorMeasured): void {
  const { state } = self;
  const delay = measureDelay(self, state.input.config.name, state.delay, body);
  if (delay.atMs > state.startedMs) state.delay = delay;
  explain(self, event, delay.waitsFor);
}

/** Finds out what has held a program up since the last measurement. If that is too recent, it is returned. */
export function measureDelay(
  self: AppContainerSelf,
  name: string,
  before: AppContainerState['delay'],
  { waitedMs, throttledMs }: Pick<ProcessorMeasured['body'], 'waitedMs' | 'throttledMs'>,
): NonNullable<AppContainerState['delay']> {
  const now = self.monotonic();
  const last = before ?? {
    atMs: self.state.startedMs,
    waitedMs: 0,
    throttledMs: 0,
    ...causeOf(self, name, 0, 0),
  };
  const passedMs = now - last.atMs;
  if (passedMs < comparedMs) return last;
  const waited = waitedMs - last.waitedMs;
  const cause = causeOf(self, name, waited / passedMs, (throttledMs - last.throttledMs) / waited);
  return { atMs: now, waitedMs, throttledMs, ...cause };
}

/** The time for which the pressure on the processor is measured. */
const comparedMs = 1000;

function causeOf({ address }: AppContainerSelf, name: string, pressure: number, throttledPart: number) {
  const code = cpuBottleneck(pressure, throttledPart);
  return { code, waitsFor: bottleneckOf(code, code === 'node-cpu' ? String(nodeOf(address)) : name).text };
}

function explain(self: AppContainerSelf, event: RequestAbandon, waitsFor: string): void {
  self.reply<WaitExplained>(event, 'wait.explained', { waitsFor });
}
