/** The probes and lifecycle hooks that a worker runs for its container. */

import type { WithNote } from '../../../../protocol/message.ts';
import type { ContainerExec, ContainerExeced, CriRefused } from '../../../../protocol/messages/cri.ts';
import type { PacketForward } from '../../../../protocol/messages/network.ts';
import type { RequestExpired } from '../../../../protocol/messages/system.ts';
import type { Container } from '../../../../protocol/objects.ts';
import { isBefore } from '../../../../protocol/versions.ts';
import { rpcError } from '../rpc-error.ts';
import {
  callOf,
  execOf,
  execTimedOut,
  type ProbeCall,
  type ProbeHandler,
  packetOf,
  readAnswer,
  readExec,
  redirectOf,
  redirectsMax,
  timedOut,
} from './probe-handlers.ts';
import { staysReady } from './probe-ticks.ts';
import {
  addOutcome,
  type ProbeKind,
  type ProbeOutcome,
  probeOf,
  probeResultOf,
  probeTimes,
  probeTitle,
} from './probes.ts';
import { repeatReport, toMonotonic } from './runtime-status.ts';
import {
  type ContainerWorkerNote,
  type ContainerWorkerSelf,
  podGraceSeconds,
  recordContainerEvent,
  specOf,
} from './state.ts';
import { requestKill } from './stop.ts';

/** The timeout of a postStart hook, long enough for any. */
const hookTimeoutMs = 86_400_000;

const noProbes: Partial<Container> = {};

const withinNode = { skipsHops: true } as const;

type HandlerRun = { flow: string; call?: ProbeCall; request?: number };
type ProbeParams = { kind: ProbeKind };

/** Takes over a container that already runs. If the API shows it, it keeps its readiness. */
export function adoptContainer(self: ContainerWorkerSelf): void {
  const { state } = self;
  const { shown } = state.input;
  const isKnown = shown?.containerID === `containerd://${state.latest?.containerId}`;
  state.probed = state.latest;
  state.startedMs = toMonotonic(self, state.latest?.startedAt ?? 0);
  // Until 1.34, a kubelet does not trust the probes of the one before it (`ChangeContainerStatusOnKubeletRestart`).
  const { startupProbe, readinessProbe } = isBefore(state.input.place.version, '1.35') ? specOf(state) : noProbes;
  state.started = isKnown && shown?.started === true && startupProbe === undefined;
  state.ready = isKnown && shown?.ready === true && (startupProbe ?? readinessProbe) === undefined && staysReady(self);
  state.actuated = isKnown ? shown?.resources : undefined;
}

/** Starts to probe the newest container. One that was taken over has its results already. */
export function startProbes(self: ContainerWorkerSelf): void {
  const { state } = self;
  if (state.probed?.containerId === state.latest?.containerId) return;
  state.probed = state.latest;
  state.startedMs = toMonotonic(self, state.latest?.startedAt ?? 0);
  state.started = false;
  state.ready = false;
}

/** Cancels the probes that are under way. */
export function stopProbes(self: ContainerWorkerSelf): void {
  const { state } = self;
  for (const probe of Object.values(state.probes)) if (probe.request !== undefined) self.forget(probe.request);
  state.probes = {};
  state.probed = undefined;
}

/** Runs a handler. Its reply has the flow in its note or in its packet. */
function runHandler(self: ContainerWorkerSelf, handler: ProbeHandler, timeoutMs: number, isHook = false): HandlerRun {
  const { state } = self;
  const { place } = state.input;
  const flow = nextFlow(self);
  const container = isHook ? state.latest : state.probed;
  const exec = execOf(handler, container?.containerId ?? '', Math.ceil(timeoutMs / 1000));
  if (exec !== undefined) {
    const options = { deadlineMs: timeoutMs + 1000, note: { flow } };
    const body = { ...exec, ...(isHook && { isHook }) };
    return { flow, request: self.request<ContainerExec>(place.runtime, 'container.exec', body, options) };
  }
  const call = callOf(handler, specOf(state), state.podIP);
  if (call === undefined) return { flow };
  if (call.payload.kind === 'request') call.payload.patienceMs = timeoutMs;
  return sendCall(self, call, flow, !isHook);
}

function nextFlow(self: ContainerWorkerSelf): string {
  return `${self.address}#${self.incarnation}.${++self.state.flows}`;
}

/** Sends a call. With `opens`, the pod may answer with only the handshake of a new connection. */
function sendCall(self: ContainerWorkerSelf, call: ProbeCall, flow: string, opens = true): HandlerRun {
  const { state } = self;
  const { place } = state.input;
  // Ports above 32768 are for connections that a node opens itself.
  const srcPort = 32_768 + (state.flows % 28_000);
  const packet = packetOf(call, flow, self.address, place.nodeIP, srcPort);
  if (opens && call.payload.kind === 'request' && call.payload.method !== 'CONNECT') packet.needsHandshake = true;
  self.send<PacketForward>(place.network, 'packet.forward', packet, withinNode);
  return { flow, call };
}

/** A reply to a handler: a packet, a command's result, a refusal or a timeout. */
type HandlerReply =
  PacketForward | WithNote<ContainerExeced | CriRefused | RequestExpired, ContainerWorkerNote | undefined>;

/** Returns whether an event is the reply to the handler of a flow. */
export function isReplyTo(event: HandlerReply, flow: string | undefined): boolean {
  if (flow === undefined) return false;
  if (event.type === 'packet.forward') return event.body.flow === flow;
  return typeof event.note === 'object' && 'flow' in event.note && event.note.flow === flow;
}

function outcomeOf(event: HandlerReply, call: ProbeCall | undefined, handler: ProbeHandler): ProbeOutcome {
  if (event.type === 'packet.forward' && call !== undefined) {
    return readAnswer(call, (event as PacketForward).body.payload);
  }
  if (event.type === 'container.execed') return readExec(event.body as ContainerExeced['body']);
  if (event.type === 'request.expired' && event.body.reason === 'refused')
    return { ok: false, message: rpcError(event), isError: true };
  const refused = event.type === 'cri.refused' ? (event.body as CriRefused['body']) : undefined;
  if (refused !== undefined && refused.code !== 'DeadlineExceeded')
    return { ok: false, message: refused.message, isError: true };
  return execTimedOut(handler.exec?.command ?? []);
}

/** Runs a probe once. */
export function tryProbe(self: ContainerWorkerSelf, _event: unknown, { kind }: ProbeParams): void {
  const { state } = self;
  const probe = probeOf(specOf(state), kind);
  if (probe === undefined) return;
  const before = state.probes[kind];
  // While a container runs, its probes and its address stay the same.
  const { flow, call, request } =
    before?.call === undefined || before.call.redirects !== undefined
      ? runHandler(self, probe, probeTimes(probe).timeoutMs)
      : sendCall(self, before.call, nextFlow(self));
  state.probes[kind] = { verdict: 'undecided', triedAt: self.monotonic(), flow, call, request, run: before?.run };
}

function nextCall({ state }: ContainerWorkerSelf, { body }: PacketForward, kind: ProbeKind): ProbeCall | undefined {
  const { call, flow } = state.probes[kind] ?? {};
  const next = call !== undefined && body.flow === flow ? redirectOf(call, body.payload) : undefined;
  return next?.redirects === redirectsMax ? undefined : next;
}

/** Returns whether a packet answers a probe with a redirect that the kubelet follows. */
export function redirectsProbe(self: ContainerWorkerSelf, event: PacketForward, { kind }: ProbeParams): boolean {
  return nextCall(self, event, kind) !== undefined;
}

/** Follows a redirect, within the probe's timeout. */
export function followRedirect(self: ContainerWorkerSelf, event: PacketForward, { kind }: ProbeParams): void {
  const call = nextCall(self, event, kind) as ProbeCall;
  Object.assign(self.state.probes[kind] ?? {}, sendCall(self, call, nextFlow(self)));
}

/** Returns whether a packet is the handshake of a probe's connection. */
export function acceptsProbe({ state }: ContainerWorkerSelf, { body }: PacketForward, { kind }: ProbeParams): boolean {
  return body.payload.kind === 'accepted' && body.flow === state.probes[kind]?.flow;
}

/** Sends a probe's request after the handshake, within the probe's timeout. */
export function sendProbeRequest(self: ContainerWorkerSelf, _event: unknown, { kind }: ProbeParams): void {
  const { call, flow = '' } = self.state.probes[kind] ?? {};
  if (call !== undefined) sendCall(self, call, flow, false);
}

/** Records the result of a probe. */
export function handleProbeResult(self: ContainerWorkerSelf, event: HandlerReply, { kind }: ProbeParams): void {
  const workerState = self.state;
  const probe = probeOf(specOf(workerState), kind);
  const state = workerState.probes[kind];
  if (probe === undefined || state === undefined) return;
  state.outcome = outcomeOf(event, state.call, probe);
}

/** Records that a probe timed out. */
export function handleProbeTimeout(self: ContainerWorkerSelf, _event: unknown, { kind }: ProbeParams): void {
  const workerState = self.state;
  const probe = probeOf(specOf(workerState), kind);
  const state = workerState.probes[kind];
  if (probe === undefined || state === undefined) return;
  if (state.request !== undefined) self.forget(state.request);
  state.outcome = state.call ? timedOut(state.call) : execTimedOut(probe.exec?.command ?? []);
}

/** Evaluates a probe by all its results so far. */
export function evaluateProbe(self: ContainerWorkerSelf, _event: unknown, { kind }: ProbeParams): void {
  const workerState = self.state;
  const probe = probeOf(specOf(workerState), kind);
  const state = workerState.probes[kind];
  if (probe === undefined || state?.outcome === undefined) return;
  const { outcome } = state;
  if (!outcome.ok) {
    const verb = outcome.isError ? 'errored and resulted in unknown state' : 'failed';
    recordContainerEvent(self, 'Warning', 'Unhealthy', `${probeTitle(kind)} ${verb}: ${outcome.message}`);
    if (outcome.isError) return;
  } else if (outcome.warning !== undefined)
    recordContainerEvent(self, 'Warning', 'ProbeWarning', `${probeTitle(kind)} warning: ${outcome.warning}`);
  state.run = addOutcome(state.run, outcome.ok);
  state.verdict = probeResultOf(probe, state.run);
  if (state.verdict === 'undecided') return;
  if (kind === 'readiness') setReady(self, state.verdict === 'passed');
  else if (state.verdict === 'failed') killAfterProbe(self, kind, probe.terminationGracePeriodSeconds);
}

function setReady(self: ContainerWorkerSelf, ready: boolean): void {
  if (self.state.ready === ready) return;
  self.state.ready = ready;
  repeatReport(self);
}

function killAfterProbe(self: ContainerWorkerSelf, kind: ProbeKind, graceSeconds: number | undefined): void {
  const { input, pod, latest, probed } = self.state;
  if (latest?.state !== 'running' || latest.containerId !== probed?.containerId) return;
  // No restart rule applies yet, since the container still runs.
  const isRestart = (specOf(self.state).restartPolicy ?? pod.spec.restartPolicy) !== 'Never';
  const message = `Container ${input.name} failed ${kind} probe${isRestart ? ', will be restarted' : ''}`;
  requestKill(self, message, isRestart, graceSeconds);
}

/** Returns whether a probe must run: the container has one, and has not passed it already if it is a startup probe. */
export function hasProbe(self: ContainerWorkerSelf, _event: unknown, { kind }: ProbeParams): boolean {
  const { state } = self;
  return probeOf(specOf(state), kind) !== undefined && !(kind === 'startup' && state.started);
}

/** Returns whether a probe is finished for this run of the container. */
export function isDecided(self: ContainerWorkerSelf, _event: unknown, { kind }: ProbeParams): boolean {
  const result = self.state.probes[kind]?.verdict;
  if (kind === 'readiness') return false;
  return result === 'failed' || (kind === 'startup' && result === 'passed');
}

/** Lets the other probes begin, unless the startup probe has failed. */
export function finishStartup(self: ContainerWorkerSelf): void {
  const { state } = self;
  if (state.probes.startup?.verdict === 'failed') return;
  state.started = true;
  if (state.probes.startup !== undefined) repeatReport(self);
  self.raise({ type: 'startup.passed' });
}

/** Runs the postStart hook. */
export function runPostStart(self: ContainerWorkerSelf): void {
  runHook(self, specOf(self.state).lifecycle?.postStart ?? {}, hookTimeoutMs);
}

/** Runs the preStop hook, within what is left of the grace period. */
export function runPreStop(self: ContainerWorkerSelf): void {
  runHook(self, specOf(self.state).lifecycle?.preStop ?? {}, Math.max(0, self.state.killAt - self.monotonic()));
}

function runHook(
  self: ContainerWorkerSelf,
  hook: ProbeHandler & { sleep?: { seconds: number } },
  atMostMs: number,
): void {
  const ms = hook.sleep === undefined ? atMostMs : Math.min(atMostMs, hook.sleep.seconds * 1000);
  self.state.hook = { ...runHandler(self, hook, ms, true), untilMs: self.monotonic() + ms };
  if (hook.sleep !== undefined) self.state.hook.isAsleep = true;
}

/** Forgets the hook, which has ended or is cut off. */
export function cancelHook(self: ContainerWorkerSelf): void {
  const { state } = self;
  if (state.hook?.request !== undefined) self.forget(state.hook.request);
  state.hook = undefined;
}

function hookOutcome(self: ContainerWorkerSelf, event: HandlerReply, handler: ProbeHandler): ProbeOutcome {
  // The kubelet does not look at the status of a response.
  if (event.type === 'packet.forward' && event.body.payload.kind === 'response') return { ok: true };
  return outcomeOf(event, self.state.hook?.call, handler);
}

/** Handles the result of the postStart hook. A failure ends the container. */
export function endPostStart(self: ContainerWorkerSelf, event: HandlerReply): void {
  const outcome = hookOutcome(self, event, specOf(self.state).lifecycle?.postStart ?? {});
  if (outcome.ok) {
    self.raise({ type: 'hook.ended' });
    return;
  }
  recordContainerEvent(self, 'Warning', 'FailedPostStartHook', 'PostStartHook failed');
  const { state } = self;
  state.waiting = { reason: 'PostStartHookError', message: outcome.message };
  state.kill = { isHalt: false, message: 'FailedPostStartHook', graceSeconds: podGraceSeconds(state.pod) };
  self.raise({ type: 'hook.failed' });
}

/** Handles the result of the preStop hook. The container is stopped in any case. */
export function endPreStop(self: ContainerWorkerSelf, event: HandlerReply): void {
  const outcome = hookOutcome(self, event, specOf(self.state).lifecycle?.preStop ?? {});
  if (!outcome.ok) recordContainerEvent(self, 'Warning', 'FailedPreStopHook', 'PreStopHook failed');
  self.raise({ type: 'hook.ended' });
}
