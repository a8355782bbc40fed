/** Explains where the time of a request went, and what has made a server slow. */

import { programOf } from '../../../actors/programs/process-plan.ts';
import { defaultCpuMs, defaultLatencyMs } from '../../../actors/programs/workload/described-workload.ts';
import { programAnnotation } from '../../../protocol/container-program.ts';
import { cpuMilli } from '../../../protocol/kubernetes/quantity.ts';
import type { Bottleneck } from '../../../protocol/reasons/cause.ts';
import { pastCauses } from '../../../protocol/reasons/cause-words.ts';
import { type ReasonInput, specInputs } from '../../../protocol/reasons/reason.ts';
import { controlPlaneAddress, nodeOf } from '../../../protocol/subjects.ts';
import { containerTitleOf } from '../../../story/play/causes/wait-chain.ts';
import { type PodCourse, podAt } from '../facts/object-courses.ts';
import { entryAt, type Timed } from '../facts/object-versions.ts';
import { type ContainerRun, uidOf } from '../facts/process-courses.ts';
import type { ServerSecond, TimeSpan } from '../facts/request-times.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import { explainDecisions } from './decisions.ts';
import { editsOfPod, explainEdits, explainEvent } from './edits.ts';
import { chain, type Explanation, inRole, leadsOn, noExplanation, say, sayCause } from './explanation.ts';
import { explainMessageFaults, explainOutage, explainStall } from './faults.ts';
import { settingOf } from './fields.ts';
import { explainAbsenceOnWay } from './host-outages.ts';
import { formatRough, nameOf } from './phrases.ts';

/** Something that has added to the load of a server, and by which factor. */
interface LoadFactor {
  readonly factor: number;
  readonly why: Explanation;
}

type CpuDelay = ContainerRun['delays'][number];

/** The time over which load is measured, in ms. */
const windowMs = 5000;
/** A smaller factor explains no overload. */
const leastFactor = 1.25;
/** Requests that a server answers sooner have waited for nothing there, in ms. */
const slowMs = 20;
/** Calls can form a ring. */
const depthMax = 8;

export function runsOf({ processes }: RunFacts, { pod }: PodCourse): readonly ContainerRun[] {
  return processes.runs.get(pod.metadata.uid ?? '') ?? [];
}

/** Returns the latest run of each container of a pod at a time. */
export function runsAt(facts: RunFacts, course: PodCourse, atMs: number): ContainerRun[] {
  const runs = runsOf(facts, course).filter((run) => run.atMs <= atMs);
  return [...new Map(runs.map((run) => [run.address, run])).values()];
}

/** Returns the runs of one container in all pods of a workload, oldest first. */
export function siblingsOf(facts: RunFacts, { workload }: PodCourse, name: string): ContainerRun[] {
  return facts.remember(`siblings ${workload.last.metadata.uid} ${name}`, () => {
    const runs = facts.objects.podsOf(workload).flatMap((pod) => runsOf(facts, pod));
    return runs.filter((run) => run.name === name).sort((a, b) => a.atMs - b.atMs);
  });
}

/** Returns the fields that choose the program of a container. */
export function programInputs(name: string): ReasonInput[] {
  const fields = ['image', 'command', 'args'].map((field) => `containers[${name}].${field}`);
  return [...specInputs(...fields), { field: `metadata.annotations.${programAnnotation}` }];
}

/** Names the place of a part of a request's time. */
export function describePlace(facts: RunFacts, { place, way, tried }: TimeSpan): string {
  const [from, to] = [way[0], way.at(-1)].map((one = '') => facts.processes.workloads.get(one) ?? facts.nameOf(one));
  if (place === 'failed') return `in failed tries from ${from} to ${tried?.note.host}`;
  if (place === 'unsent') return `in ${from}, waiting for DNS or a free connection`;
  return place === 'server' ? `in ${to}` : `on the network between ${from} and ${to}`;
}

/** Explains why a part of a request took as long as it did. */
export function explainSpan(facts: RunFacts, span: TimeSpan, depth = 0): Explanation {
  const inCluster = explainSpanInCluster(facts, span, depth);
  if (leadsOn(inCluster)) return inCluster;
  return explainAbsenceOnWay(facts, span.way, span.atMs, span.atMs + span.ms) ?? inCluster;
}

function explainSpanInCluster(facts: RunFacts, { place, way, atMs, ms, tried }: TimeSpan, depth: number): Explanation {
  if (tried !== undefined) return { links: [], next: { call: tried } };
  const client = way[0] ?? '';
  const server = way.at(-1) ?? '';
  const course = facts.objects.pods.get(uidOf(server));
  const run = course && runsAt(facts, course, atMs).find(({ address }) => address === server);
  if (place === 'server')
    return course && run ? explainSlowServer(facts, course, run, atMs, atMs + ms, depth) : noExplanation;
  const dns = [client, controlPlaneAddress(facts.cluster, 'dns', 0)];
  // A request passes a slow link up to four times, and more often if the fault is on every hop.
  const harm = { way: place === 'unsent' ? dns : way, fromMs: atMs, toMs: atMs + ms, delayMs: ms / 24 };
  const stalled =
    place === 'unsent' ? explainOutage(facts, 'dns', atMs) : run && explainStall(facts, run, atMs, atMs + ms);
  const why = stalled ?? explainMessageFaults(facts, harm);
  // TCP repeats the opening of a connection until its Service has an endpoint again.
  const service = facts.objects.servicesOfPods.get(uidOf(server));
  const wasEmpty = service && [atMs, atMs - 1000].some((one) => entryAt(service.endpoints, one)?.value.length === 0);
  return !leadsOn(why) && wasEmpty ? { links: [], next: { service, atMs } } : why;
}

/** Explains why a container was slow to answer in a period. */
export function explainSlowServer(
  facts: RunFacts,
  course: PodCourse,
  run: ContainerRun,
  fromMs: number,
  toMs: number,
  depth = 0,
): Explanation {
  const key = `slow ${run.input.containerId} ${Math.floor(toMs / 1000)} ${depth}`;
  return (
    explainStall(facts, run, fromMs, toMs) ??
    facts.remember(key, () => explainBottleneck(facts, course, run, toMs, depth))
  );
}

function explainBottleneck(
  facts: RunFacts,
  course: PodCourse,
  run: ContainerRun,
  atMs: number,
  depth: number,
): Explanation {
  const { cpuMs, latencyMs, concurrency, limitMilli, connectionsMax } = capacityOf(run);
  // A server that is no longer sent requests still works on its backlog.
  const lastMs = Math.min(atMs, facts.times.secondsOf(run, undefined, atMs).at(-1)?.atMs ?? atMs);
  const seconds = facts.times.secondsOf(run, lastMs - windowMs, atMs);
  const rate = sumOf(seconds, ({ count }) => count) / Math.max(1, seconds.length);
  const open = Math.max(0, ...seconds.map(({ openMax }) => openMax));
  const delay = run.delays.findLast((one) => one.atMs >= lastMs - windowMs && one.atMs - one.forMs <= atMs);
  const cpu = delay?.code ?? (!facts.hasCpuNotes && rate * cpuMs > limitMilli ? 'cpu-limit' : undefined);
  const code = cpu ?? (open > concurrency ? 'threads' : open > connectionsMax ? 'connections' : 'program');
  const cpuOf = (bound: string) =>
    settingOf(facts, podAt(course, atMs), `resources.${bound}.cpu`, ['containers', run.name]);
  const setting = {
    'cpu-limit': cpuOf('limits'),
    'node-cpu': cpuOf('requests') || ' (it has no CPU request)',
    threads: ` (concurrency: ${concurrency})`,
    connections: ` (connections.max: ${connectionsMax})`,
    program: latencyMs === defaultLatencyMs ? '' : ` (latencyMs: ${latencyMs})`,
  }[code];
  const name = code === 'node-cpu' ? (nodeOf(run.address) ?? '') : containerTitleOf(run.input);
  const caveat = code === 'program' && !facts.hasCpuNotes ? ', or for the CPU: traces before 0.5 do not tell' : '';
  const slow = seconds.findLast(({ count, answered, sumMs }) => answered < count || sumMs > slowMs * answered);
  // A delay is noted when it is over, which can be after the request has failed.
  const noted = delay && delay.atMs <= atMs ? delay : slow?.first;
  // A program that is slow by its description needs no slow request to show it.
  const seen = noted ?? (latencyMs === defaultLatencyMs ? undefined : run);
  const waited = sayCause(pastCauses.bottleneck(code, name), course, setting + caveat, seen, delay);
  const [call] = seconds.flatMap(({ slowestCall }) => slowestCall ?? []).sort((a, b) => b.ms - a.ms);
  if (cpu === undefined && call !== undefined && call.ms > 50 + latencyMs + cpuMs && depth < depthMax) {
    const why = explainSpan(facts, call, depth + 1);
    const text = `The calls of ${run.input.pod} spent up to ${formatRough(call.ms)} ${describePlace(facts, call)}.`;
    const calls = say(['call', course], text, call);
    if (code === 'program' || leadsOn(why)) return chain(code !== 'program' && waited, calls, why);
  }
  const factors = [
    ...capacityFactors(facts, course, run, code, atMs),
    ...(code === 'program' ? [] : loadFactors(facts, course, run, lastMs)),
    ...(code === 'node-cpu' ? neighbourFactors(facts, course, delay, atMs) : []),
  ].sort((a, b) => b.factor - a.factor);
  const least = Math.max(leastFactor, Math.sqrt(Math.min(4, factors[0]?.factor ?? 1)));
  const scaled =
    code !== 'program' && inRole('lasted', explainDecisions(facts, course.workload.last, atMs, 'autoscaler'));
  return chain(waited, ...factors.filter(({ factor }) => factor >= least).map(({ why }) => why), scaled);
}

function capacityOf({ input: { config, workload } }: ContainerRun) {
  const program = programOf(config, workload);
  const { cpuMsPerRequest = defaultCpuMs, latencyMs = defaultLatencyMs, concurrency = Infinity, connections } = program;
  const limitMilli = config.resources.cpuLimitMilli ?? Infinity;
  return { cpuMs: cpuMsPerRequest, latencyMs, concurrency, limitMilli, connectionsMax: connections?.max ?? Infinity };
}

/** Returns the edits that have lowered a resource of a container, each with the factor. */
export function loweredBy(facts: RunFacts, course: PodCourse, field: string, atMs: number): LoadFactor[] {
  const amountOf = (value: unknown) =>
    value === undefined ? (field.includes('.limits.') ? Infinity : 1) : cpuMilli(String(value));
  return editsOfPod(facts, course, specInputs(field), atMs)
    .map((edit) => ({
      factor:
        edit.object.kind === 'LimitRange' ? Infinity : amountOf(edit.fields[0]?.one) / amountOf(edit.fields[0]?.other),
      why: explainEdits(facts, [edit]),
    }))
    .filter(({ factor }) => factor > 1);
}

/** Returns the edits that have left a server less CPU, or have given it a slower program. */
function capacityFactors(
  facts: RunFacts,
  course: PodCourse,
  run: ContainerRun,
  code: Bottleneck,
  atMs: number,
): LoadFactor[] {
  const now = capacityOf(run);
  const programs = editsOfPod(facts, course, programInputs(run.name), atMs).map((edit) => {
    const old = capacityOf(siblingsOf(facts, course, run.name).findLast((one) => one.atMs < edit.atMs) ?? run);
    const ratios = [
      now.cpuMs / old.cpuMs,
      now.latencyMs / old.latencyMs,
      old.concurrency / now.concurrency,
      old.connectionsMax / now.connectionsMax,
    ];
    return { factor: Math.max(...ratios.map((ratio) => ratio || 1)), why: explainEdits(facts, [edit]) };
  });
  const bound = code === 'cpu-limit' ? 'limits' : code === 'node-cpu' ? 'requests' : undefined;
  if (bound === undefined) return programs;
  return [...programs, ...loweredBy(facts, course, `containers[${run.name}].resources.${bound}.cpu`, atMs)];
}

/** Returns the flows that have begun, and the pods that were lost, by the time that a workload fell behind. */
export function loadFactors(facts: RunFacts, course: PodCourse, run: ContainerRun, atMs: number): LoadFactor[] {
  const all = siblingsOf(facts, course, run.name).flatMap((one) => facts.times.secondsOf(one, undefined, atMs));
  all.sort((a, b) => a.atMs - b.atMs);
  const meanOf = (seconds: readonly ServerSecond[]) =>
    sumOf(seconds, ({ sumMs }) => sumMs) / sumOf(seconds, ({ answered }) => answered);
  const calmMs = 100 + 2 * meanOf(all.slice(0, 10));
  const periods = [...Map.groupBy(all, (one) => Math.floor(one.atMs / windowMs)).values()].slice(0, -1);
  const isCalm = (seconds: readonly ServerSecond[]) =>
    meanOf(seconds) < calmMs && seconds.every(({ count, answered }) => answered === count);
  const onsetMs = (periods.findLast(isCalm) ?? all)[0]?.atMs ?? atMs;
  const firstMs = Math.min(...[...facts.events.flows.values()].map((flow) => flow.atMs), all[0]?.atMs ?? atMs);
  const flows = [...facts.events.flows].flatMap(([address, flow]) => {
    const active = all.filter((one) => one.atMs >= onsetMs && one.arrived.has(address));
    const total = sumOf(active, ({ count }) => count);
    const own = sumOf(active, ({ arrived }) => arrived.get(address) ?? 0);
    return own > 0 && flow.atMs > firstMs + 1000
      ? [{ factor: total / (total - own), why: explainEvent(facts, flow) }]
      : [];
  });
  const service = facts.objects.servicesOfPods.get(course.pod.metadata.uid ?? '');
  if (service === undefined) return flows;
  // The pods that an overload takes down are no cause of it, and the extra pod of a rollout is no capacity.
  const isSteady = (one: Timed<unknown>, i: number) =>
    one.atMs < onsetMs + windowMs && (service.endpoints[i + 1]?.atMs ?? atMs) - one.atMs >= 2 * windowMs;
  const most = Math.max(...service.endpoints.filter(isSteady).map(({ value }) => value.length));
  const behindMs =
    Math.min(atMs, all.find((one) => one.atMs >= onsetMs + windowMs && !isCalm([one]))?.atMs ?? atMs) + 1000;
  const left = entryAt(service.endpoints, behindMs)?.value.length || most;
  return [...flows, { factor: most / left || 1, why: { links: [], next: { service, atMs: behindMs } } }];
}

function neighbourFactors(facts: RunFacts, course: PodCourse, delay: CpuDelay | undefined, atMs: number): LoadFactor[] {
  const run = [...facts.processes.runs.values()].flat().find(({ input }) => input.containerId === delay?.busiest);
  const other = facts.objects.pods.get(uidOf(run?.address ?? ''));
  if (run === undefined || other === undefined || other.workload === course.workload) return [];
  const flow = loadFactors(facts, other, run, atMs).find(({ factor }) => factor >= 2);
  const said = say(['node-cpu', 'neighbour', other], `${nameOf(other)} used the most CPU there.`, run, delay);
  return [{ factor: 4, why: chain(said, flow?.why ?? explainCreation(facts, other)) }];
}

/** Names the fault or change that a pod was created for. */
export function explainCreation(facts: RunFacts, { created }: PodCourse): Explanation {
  return explainEvent(facts, facts.origins.writeOf(created.revision)?.origin);
}

export function sumOf<Item>(items: readonly Item[], amountOf: (item: Item) => number): number {
  return items.reduce((sum, item) => sum + amountOf(item), 0);
}
