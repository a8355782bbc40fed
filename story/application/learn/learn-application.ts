/** Learns an application from its manifests, Compose files and telemetry, and applies the team's corrections. */

import { withoutVersion } from '../../../protocol/image-reference.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import { joinNames } from '../../../protocol/text/lists.ts';
import type { Application, AppWorkload, Entry, ManifestName, ServiceCall, WrongAddress } from '../application.ts';
import { bestClues, type Clue, originOf } from './clue.ts';
import { Corrections } from './corrections.ts';
import { type EntryClue, entryCandidates } from './entries.ts';
import { guessedClues } from './guessed-clues.ts';
import { addressClues, policyClues } from './manifest-clues.ts';
import { assumedClues, assumedRule, callsClosingCycles, needOf, protocolAt, refineRoles } from './needs.ts';
import { composeClues, type Measurements, matchCompose, measure, sumOf } from './other-clues.ts';
import { ApplicationIndex, type IndexedService, type IndexedWorkload } from './parts.ts';
import { findLocalDatabase, isJava, type Roles, roleOf, type WorkloadRole } from './roles.ts';
import { findPodBalancer, findRoutes, isWayIn, type RouteBackend } from './routes.ts';
import type { ApplicationSources } from './sources.ts';
import { findWrongRoutes } from './wrong-routes.ts';

/** An application, and what its users must know about how it was learnt. */
export interface LearntApplication {
  readonly application: Application;
  /** Whole sentences. */
  readonly notes: string[];
  /** Further ones, which are unlikely to change a result. */
  readonly details: string[];
  /** The notes on workloads and Services that only the team's file has, by what they are about. */
  readonly unmatched: ReadonlyMap<string, string>;
}

/** Learns an application. The same sources always give the same result. */
export function learnApplication(sources: ApplicationSources): LearntApplication {
  const { compose = [], telemetry = [], entry = [], unplayed = [] } = sources;
  const notes: string[] = [];
  const details: string[] = [];
  const parts = new ApplicationIndex(sources.manifests);
  const team = new Corrections(sources, parts, notes);
  const ownRoles = team.correctRoles(rolesOf(parts));
  const inCompose = Map.groupBy(
    compose.flatMap((one) => (matchCompose(one, parts)?.parts ?? []).map((part) => ({ part, ...one }))),
    ({ part }) => part,
  );
  const variablesOf = (part: IndexedWorkload) =>
    [
      parts.configuration.variablesOf(part.main),
      ...(inCompose.get(part) ?? []).map(({ variables }) => variables),
    ].flatMap(Object.entries<string>);

  const wrongAddresses: WrongAddress[] = [];
  const declared = [...addressClues(parts, ownRoles, notes, wrongAddresses), ...policyClues(parts)];
  const written = [...declared, ...composeClues(compose, parts, declared, details)];
  const measured = measure(telemetry, parts, ownRoles, written, notes);
  const seen = [...written, ...measured.clues, ...team.clues()];
  const clues = bestClues([...seen, ...guessedClues(parts, ownRoles, seen, variablesOf)]).filter(team.allowsCall);

  const found = findRoutes(parts, unplayed, notes);
  const routes = found.backends.filter(isWayIn);
  const candidates = entryCandidates(parts, ownRoles, clues, routes, measured);
  const given = team.givenEntries(entry);
  const entryClues = distinct(given.length > 0 ? given : team.entries(candidates));
  const visited = entryClues.map(({ to }) => to);
  const roles = team.correctRoles(refineRoles(ownRoles, clues, visited, measured.consumers));
  const assumed = assumedClues(parts, roles, clues, visited).filter(team.allowsCall);
  const calls = [...clues, ...assumed].map((clue) => team.correctCall(callOf(clue, roles)));
  const unrouted = visited.filter(
    (to) => !routes.some((one) => one.to === to) && to.service.spec.type !== 'LoadBalancer',
  );
  const wrongRoutes = findWrongRoutes(found, [...unrouted, ...assumed.map(({ to }) => to)], notes);

  const services = parts.services.map(({ name, service, parts, meantBy, bystanders, workloadsByPort, pods }) => ({
    name,
    object: objectNameOf(service),
    workloads: parts.map((part) => part.name),
    ...(pods && { pods }),
    ...(meantBy && { meantBy }),
    ...(bystanders && { bystanders }),
    ...(workloadsByPort && { workloadsByPort }),
  }));
  const workloadsOf = new Map(services.map(({ name, workloads }) => [name, workloads]));
  const starts = visited.flatMap(({ name }) => workloadsOf.get(name) ?? []);
  const closing = callsClosingCycles(calls, starts, (name) => workloadsOf.get(name) ?? []);
  const order = new Map(parts.workloads.map(({ name }, i) => [name, i]));
  const application = {
    ...(wrongAddresses.length > 0 && { wrongAddresses }),
    ...(wrongRoutes.length > 0 && { wrongRoutes }),
    ...(unplayed.some(({ object }) => object.kind.endsWith('NetworkPolicy')) && { hasOtherPolicies: true }),
    entries: entryClues.map((clue) => team.correctEntry(entryOf(clue, routes, measured))),
    workloads: parts.workloads.map((part) =>
      team.correctWorkload({
        ...workloadOf(
          part,
          roles.get(part) as WorkloadRole,
          variablesOf(part).map(([name]) => name),
          team,
        ),
        ...findLocalDatabase(part, parts.configuration),
        ...findScaledObject(part, unplayed),
      }),
    ),
    services,
    calls: calls
      .map((call): ServiceCall => (closing.has(call) ? { ...call, need: 'background' } : call))
      .sort((a, b) => (order.get(a.from) ?? 0) - (order.get(b.from) ?? 0)),
  };
  return {
    application,
    details,
    unmatched: team.unmatched,
    notes: [...new Set([...notes, ...describeGuesses(application, closing)])],
  };
}

function rolesOf({ workloads }: ApplicationIndex): Roles {
  const roles: Roles = new Map(workloads.map((part) => [part, roleOf(part)]));
  if ([...roles.values()].some(({ role }) => role === 'server')) return roles;
  // Without any other server, the tools of telemetry are themselves the application.
  for (const [part, { role }] of roles)
    if (role === 'telemetry' && part.services.length > 0)
      roles.set(part, { role: 'server', reason: 'has a Service', isTelemetry: true });
  return roles;
}

/** Keeps one entry for the same workloads, and one more if Services lead to single pods of them. */
function distinct(entries: readonly EntryClue[]): EntryClue[] {
  const groups = Map.groupBy(entries, ({ to }) => [to.pods !== undefined, ...to.parts.map(({ name }) => name)].join());
  return [...groups.values()].map(([first]) => first as EntryClue);
}

/** Returns the number of the port that is meant, or else of the one for requests. */
function portOf({ ports }: IndexedService, meant: number | string | undefined, usual: readonly number[] = []): number {
  const named = ports.find(({ port, name }) => meant !== undefined && (port === meant || name === meant));
  const behind = ports.find(
    ({ port, targetPort }) => (meant !== undefined && targetPort === meant) || usual.includes(port),
  );
  return (named ?? behind ?? ports[0])?.port ?? 0;
}

/** Keeps two digits, so that the team's file does not change with each measurement. */
const rounded = (rate: number) => Number(rate.toPrecision(2));

function callOf(clue: Clue, roles: Roles): ServiceCall {
  const { from, to, rate } = clue;
  const port = portOf(to, clue.port, roles.get(to.parts[0] as IndexedWorkload)?.product?.ports);
  return {
    from: from.name,
    to: to.name,
    port,
    protocol: protocolAt(to, port, roles) ?? clue.protocol ?? 'http',
    need: needOf(clue, roles),
    ...(rate && { rate: rounded(rate) }),
    ...(clue.rule === assumedRule && { isAssumed: true }),
    origin: originOf(clue),
  };
}

function entryOf(clue: EntryClue, routes: readonly RouteBackend[], { visits }: Measurements): Entry {
  const { to, port } = clue;
  const own = visits.filter((visit) => visit.to.parts.some((part) => to.parts.includes(part))).map(({ call }) => call);
  // Several files may have measured the same requests.
  const rate = Math.max(0, ...[...Map.groupBy(own, ({ file }) => file).values()].map((calls) => sumOf(calls) ?? 0));
  const balancer = findPodBalancer(to, routes);
  return {
    service: to.name,
    port: portOf(to, port),
    ...(rate > 0 && { rate: rounded(rate) }),
    ...(balancer && { balancer }),
    origin: originOf(clue),
  };
}

interface ScaledObject extends KubernetesObject {
  readonly spec?: {
    readonly scaleTargetRef?: { readonly name?: string };
    readonly minReplicaCount?: number;
    readonly maxReplicaCount?: number;
  };
}

function findScaledObject(
  { manifest }: IndexedWorkload,
  unplayed: NonNullable<ApplicationSources['unplayed']>,
): Pick<AppWorkload, 'scaledObject'> {
  const { name, namespace } = manifest.object.metadata;
  const found = unplayed
    .map(({ object }) => object as ScaledObject)
    .find(
      ({ kind, metadata, spec }) =>
        kind === 'ScaledObject' && metadata.namespace === namespace && spec?.scaleTargetRef?.name === name,
    );
  if (found === undefined) return {};
  const minReplicaCount = Number(found.spec?.minReplicaCount) || 0;
  const maxReplicaCount = Number(found.spec?.maxReplicaCount);
  return {
    scaledObject: { name: found.metadata.name, minReplicaCount, ...(maxReplicaCount > 0 && { maxReplicaCount }) },
  };
}

function objectNameOf({ kind, metadata: { namespace = '', name } }: KubernetesObject): ManifestName {
  return { kind, namespace, name };
}

function workloadOf(
  part: IndexedWorkload,
  { role, reason, isTelemetry }: WorkloadRole,
  variables: readonly string[],
  team: Corrections,
): AppWorkload {
  const { name, manifest, main } = part;
  const start = team.withStoredStart(name, manifest.starts?.get(main.container.name));
  const isMeasured = Object.keys(start).length > 0;
  return {
    name,
    object: objectNameOf(manifest.object),
    ...manifest.written,
    container: main.container.name,
    image: withoutVersion(main.container.image ?? ''),
    role,
    ...(isTelemetry && { isTelemetry }),
    ...(role !== 'store' && isJava(part, variables) && { isJava: true }),
    ...start,
    origin: isMeasured
      ? { source: 'cluster', detail: `${reason}; start of its pods` }
      : { source: 'manifests', detail: reason },
  };
}

/** Returns a sentence if the manifests do not show where clients enter. */
export function describeEntries({ entries }: Application): string[] {
  const guessed = entries.filter(({ origin }) => origin.source === 'guess').map(({ service }) => service);
  const none = 'No Ingress, route, LoadBalancer or NodePort shows where clients enter';
  if (entries.length === 0) return [`${none}. If there is such a Service, name it with --entry.`];
  if (guessed.length === 0) return [];
  return [
    `No Service is exposed, so clients are assumed to enter at ${joinNames(guessed)}. Use --entry if that is wrong.`,
  ];
}

function describeGuesses({ calls, workloads }: Application, closing: ReadonlySet<ServiceCall>): string[] {
  const assumed = calls.filter(({ isAssumed }) => isAssumed);
  const callers = new Set(assumed.map(({ from }) => from));
  const callees = new Set(assumed.map(({ to }) => to));
  const cut = [...closing].map(({ from, to }) => `${from} → ${to}`);
  const repeated = workloads.filter(({ name }) => name.includes('/'));
  return [
    repeated.length > workloads.length / 2 &&
      'Most workloads are in several namespaces. If these are environments, pass the files of only one.',
    assumed.length > 0 &&
      `Nothing is known to call ${joinNames([...callees])}, so ${joinNames([...callers])} ${callers.size > 1 ? 'are' : 'is'} assumed to need ${callees.size > 1 ? 'them' : 'it'}.`,
    cut.length > 0 && `Calls that would close a cycle are simulated as background calls: ${joinNames(cut)}.`,
  ].filter((note) => note !== false);
}
