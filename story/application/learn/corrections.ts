/** Applies what the team's file says to what is learnt: corrections, and facts from sources that this run lacks. */

import { closestWord } from '../../../protocol/spelling.ts';
import type { AppWorkload, Entry, Origin, ServiceCall } from '../application.ts';
import { givenEntryRule } from '../file/file-format.ts';
import { type KnownFact, type KnownFacts, noFacts } from '../file/known-facts.ts';
import type { Clue, FactOrigin } from './clue.ts';
import type { EntryClue } from './entries.ts';
import type { ApplicationIndex, IndexedService, IndexedWorkload } from './parts.ts';
import type { Roles } from './roles.ts';
import type { ApplicationSources, StartTime } from './sources.ts';

/** The team's knowledge about the parts of an application. */
export class Corrections {
  readonly unmatched = new Map<string, string>();
  readonly #known: KnownFacts;
  readonly #sources: ApplicationSources;
  readonly #parts: ApplicationIndex;
  readonly #workloads: ReadonlyMap<string, IndexedWorkload>;
  readonly #services: ReadonlyMap<string, IndexedService>;
  readonly #notes: string[];
  /** The sources of this run. Telemetry counts by its format. */
  readonly #present: ReadonlySet<string>;

  constructor(sources: ApplicationSources, parts: ApplicationIndex, notes: string[]) {
    const { known = noFacts, compose = [], telemetry = [], manifests } = sources;
    this.#known = known;
    this.#sources = sources;
    this.#parts = parts;
    this.#notes = notes;
    this.#workloads = new Map(parts.workloads.map((part) => [part.name, part]));
    this.#services = new Map(parts.services.map((service) => [service.name, service]));
    this.#present = new Set([
      ...['manifests', 'guess', ...telemetry.map(({ format }) => format)],
      ...(compose.length > 0 ? ['compose'] : []),
      ...(manifests.some(({ isDumped }) => isDumped) ? ['cluster'] : []),
    ]);
    for (const [name, fact] of known.workloads) this.#find('workload', this.#workloads, name, fact.isTeams);
  }

  /** Returns roles with those of the team in their place. */
  correctRoles(roles: Roles): Roles {
    return new Map(
      [...roles].map(([part, own]) => {
        const { role } = this.#known.workloads.get(part.name)?.corrected ?? {};
        return [part, role === undefined ? own : { ...own, role, isTelemetry: false }];
      }),
    );
  }

  /** Returns the times of a dump. Where it shows none, they are those that an earlier run has taken from one. */
  withStoredStart(workload: string, dumped: StartTime = {}): StartTime {
    const { stored = {} } = this.#known.workloads.get(workload) ?? {};
    const { startupMs, startupMsMax } = (dumped.startupMs ?? dumped.startupMsMax) === undefined ? stored : dumped;
    return withCorrections({}, { launchMs: dumped.launchMs ?? stored.launchMs, startupMs, startupMsMax });
  }

  correctWorkload(workload: AppWorkload): AppWorkload {
    const { corrected } = this.#known.workloads.get(workload.name) ?? {};
    const { container = workload.container } = corrected ?? {};
    const names = this.#workloads.get(workload.name)?.containers.map((one) => [one.container.name, container] as const);
    const found = this.#find(`container of ${workload.name}`, new Map(names), container, true);
    return { ...withCorrections(workload, corrected), container: found ?? workload.container };
  }

  /** Returns the calls of the file that hold whatever else is found. */
  clues(): Clue[] {
    return [...this.#known.calls].flatMap(([key, fact]) => {
      const [caller = '', callee = ''] = key.split(' ');
      const seen = this.#factOriginOf(fact);
      const from = seen && this.#find('workload', this.#workloads, caller, fact.isTeams);
      const to = from && this.#find('Service', this.#services, callee, fact.isTeams);
      const { port, protocol, rate } = fact.stored;
      return seen && from && to ? [{ from, to, port, protocol, rate, ...seen }] : [];
    });
  }

  readonly allowsCall = ({ from, to }: Clue): boolean => !this.#known.calls.get(`${from.name} ${to.name}`)?.isDeleted;

  correctCall(call: ServiceCall): ServiceCall {
    const fact = this.#known.calls.get(`${call.from} ${call.to}`);
    if (!fact?.isTeams) return call;
    const { isAssumed, ...corrected } = withCorrections(call, fact.corrected);
    return { ...corrected, port: this.#portOf(call.to, corrected.port) ?? call.port, origin: this.#origin };
  }

  /** Returns the entries that the command line names. */
  givenEntries(names: readonly string[]): EntryClue[] {
    return names.flatMap((given): EntryClue[] => {
      const [name = '', port] = given.split(':');
      const to = findService(this.#parts, name);
      return to === undefined ? [] : [{ to, port: Number(port) || port, source: 'team', rule: givenEntryRule }];
    });
  }

  /** Returns the team's entries, and the first of the candidates that it has not deleted. */
  entries(candidates: readonly (readonly EntryClue[])[]): EntryClue[] {
    const own = [...this.#known.entries].flatMap(([name, fact]): EntryClue[] => {
      const seen = this.#factOriginOf(fact);
      const to = seen && this.#find('Service', this.#services, name, fact.isTeams);
      return seen && to ? [{ to, port: fact.stored.port, ...seen }] : [];
    });
    const isDeleted = ({ to }: EntryClue) =>
      to.parts.some(({ services }) => services.some(({ name }) => this.#known.entries.get(name)?.isDeleted));
    // A rate that the team has added to a guessed entry does not rule out the other guesses.
    const isChosen = own.some(({ to }) => this.#known.entries.get(to.name)?.origin?.source !== 'guess');
    const [found = []] = candidates.filter((list) => list.length > 0);
    return [...own, ...found.filter((clue) => !isDeleted(clue) && !(isChosen && clue.source === 'guess'))];
  }

  correctEntry(entry: Entry): Entry {
    const { stored, corrected } = this.#known.entries.get(entry.service) ?? {};
    const { rate = stored?.rate } = entry;
    const changed = withCorrections({ ...entry, ...(rate !== undefined && { rate }) }, corrected);
    const isGiven = this.#sources.entry?.some((name) => name.startsWith(`${entry.service}:`));
    return { ...changed, port: (isGiven ? undefined : this.#portOf(entry.service, changed.port)) ?? entry.port };
  }

  get #origin(): Origin {
    return { source: 'team', detail: this.#known.file };
  }

  /** Returns why a fact of the file holds by itself; undefined if it has to be found again. */
  #factOriginOf({ isDeleted, isTeams, origin }: KnownFact<object>): FactOrigin | undefined {
    if (isDeleted) return undefined;
    const isMissing = origin && !this.#present.has(origin.source === 'telemetry' ? origin.detail : origin.source);
    if (isMissing) return { source: origin.source, rule: origin.detail };
    return isTeams ? { source: 'team', rule: this.#known.file } : undefined;
  }

  #portOf(service: string, port: number): number | undefined {
    const ports = this.#services.get(service)?.ports.map((one) => [String(one.port), one.port] as const);
    return this.#find(`port of ${service}`, new Map(ports), String(port), true);
  }

  /** Finds something that the file names, and says so if a line of the team leads nowhere. */
  #find<Found>(what: string, all: ReadonlyMap<string, Found>, name: string, isTeams: boolean): Found | undefined {
    if (all.has(name) || !isTeams) return all.get(name);
    const close = closestWord(name, all.keys());
    const hint = close === undefined ? '' : ` Did you mean ${close}?`;
    const note = `${this.#known.file} names ${name}, but the manifests have no such ${what}, so it is ignored.${hint}`;
    this.#notes.push(note);
    if (what === 'workload' || what === 'Service') this.unmatched.set(`${what} ${name}`, note);
    return undefined;
  }
}

/** Returns the Service that a user names, by its own name or that of its workload. */
function findService({ services, workloads }: ApplicationIndex, name: string): IndexedService | undefined {
  const isMeant = ({ manifest, ...named }: IndexedWorkload | IndexedService) =>
    name === named.name || name === `${manifest.object.metadata.namespace}/${manifest.object.metadata.name}`;
  return services.find(isMeant) ?? workloads.find(isMeant)?.services[0];
}

/** Applies corrections. One that is undefined removes its field. */
function withCorrections<Fact extends object>(fact: Fact, corrected: object = {}): Fact {
  return Object.fromEntries(
    Object.entries({ ...fact, ...corrected }).filter(([, value]) => value !== undefined),
  ) as Fact;
}
