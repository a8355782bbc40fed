/** A test bed: an application with some changes and one kind of guesses. Its stories share their beginning. */

import { stringify } from 'yaml';
import type { NodeGroup } from '../../cluster/cluster-spec.ts';
import { withField } from '../../cluster/manifests/field-values.ts';
import { type Manifest, readLocated, yamlOptions } from '../../cluster/manifests/manifests.ts';
import type { TrialJob } from '../../lab/runs/trial/trial-job.ts';
import type { ContainerProgram, ProgramDependency } from '../../protocol/container-program.ts';
import { KindLookup } from '../../protocol/kubernetes/custom-resources/kind-lookup.ts';
import type { Service } from '../../protocol/objects.ts';
import type { Application, Guesses } from '../../story/application/application.ts';
import { type Flow, isOptional } from '../../story/application/play/flows.ts';
import { launchMsOf } from '../../story/application/play/guesses.ts';
import { balancerAddressOf, balancerServiceOf } from '../../story/application/play/pod-balancers.ts';
import { addressOf, dependencyOf, programOf, withProgram } from '../../story/application/play/programs.ts';
import {
  type DeployedWorkload,
  findWorkloads,
  keyOfObject,
  objectNameOf,
} from '../../story/application/play/workloads.ts';
import type { Change } from '../../story/application/remedies/changes.ts';
import type { Step } from '../../story/format/step.ts';
import type { Story, TrafficPlan } from '../../story/format/story.ts';
import type { PreparedStory } from '../../story/prepared-story.ts';
import type { CheckCluster } from '../report/check-report.ts';
import { withoutBystanders } from './bystanders.ts';
import { zoneOf } from './nodes.ts';
import { besides, plainProgramOf, playedWorkload, supportingObjects } from './played-objects.ts';

/** What all test beds of a check have in common. */
export interface CheckedApplication {
  readonly manifests: readonly Manifest[];
  /** With only the workloads that are played. */
  readonly application: Application;
  readonly flows: readonly Flow[];
  readonly cluster: CheckCluster;
  readonly nodes: readonly NodeGroup[];
  /** The ms since the start at which everything is ready, with a margin. */
  readonly readyMs: number;
}

/** What a story does on a test bed. */
export interface Plot extends Pick<Story, 'name' | 'about' | 'expect' | 'end'> {
  readonly traffic: readonly TrafficPlan[];
  readonly story: readonly Step[];
}

/** What is different about the programs of some workloads, by their names. */
export type ProgramChanges = ReadonlyMap<string, ContainerProgram>;

/** Clients give up after this time, in ms. */
export const visitorTimeoutMs = 10_000;

/** A node refuses each address only once a second. With this many, no client waits for a Service without endpoints. */
const visitorAddresses = 40;

let bedCount = 0;

export class TestBed {
  readonly checked: CheckedApplication;
  readonly guesses: Guesses;
  readonly changes: readonly Change[];
  readonly workloads: readonly DeployedWorkload[];
  /** The objects that are applied. */
  readonly objects: readonly Manifest[];
  readonly #manifests: PreparedStory['manifests'];
  readonly #key = `check ${++bedCount}`;

  /** Requests cost no time, except with `programs`: the flows of a check do not have the rates of real clients. */
  constructor(
    checked: CheckedApplication,
    guesses: Guesses,
    changes: readonly Change[] = [],
    programs?: ProgramChanges,
    adapt = (objects: Manifest[]) => objects,
  ) {
    this.checked = checked;
    this.guesses = guesses;
    this.changes = changes;
    const manifests = withoutBystanders(withChanges(checked, changes), checked.application);
    this.workloads = findWorkloads(checked.application, manifests);
    const entries = checked.flows.filter(({ parent }) => parent === undefined).flatMap(({ workloads }) => workloads);
    const visited = this.workloads.filter(({ name }) => entries.includes(name));
    this.objects = adapt([
      ...supportingObjects(manifests, this.workloads, visited),
      ...(guesses === 'harsh' ? this.#balancers() : []),
      ...this.workloads.map((workload) => this.#played(workload, programs?.get(workload.name))),
      ...this.workloads.flatMap(({ name, autoscaler }) => (programs?.get(name)?.cpuMsPerRequest && autoscaler) || []),
    ]);
    const first = this.objects.map(({ locate, ...manifest }) => manifest);
    this.#manifests = { first, applied: new Map(), placed: new Map(), leftOut: [] };
  }

  /** Returns the flows that end at a workload, and fail with it. */
  flowsTo({ name }: Pick<DeployedWorkload, 'name'>): Flow[] {
    return this.checked.flows.filter((flow) => flow.workloads.includes(name) && !isOptional(flow));
  }

  /** Returns the traffic of a flow. Each request has a new connection, so that they spread as a proxy spreads them. */
  trafficOf({ name, entry, path, parent }: Flow, perSecond: number, usesBalancer = false): TrafficPlan {
    const { application } = this.checked;
    const address =
      usesBalancer && this.guesses === 'harsh' && entry.balancer !== undefined && parent === undefined
        ? balancerAddressOf(entry, application)
        : addressOf(entry.service, entry.port, application, this.workloads);
    const rate = `${perSecond}/s`;
    const timeout = `${visitorTimeoutMs / 1000}s`;
    const to = `http://${address}${path}`;
    return { name, to, rate, steady: true, timeout, client: 'python-requests', clients: visitorAddresses };
  }

  /** Returns the job of a plot. With `isShared`, nothing in it happens before `readyMs`. */
  jobOf(plot: Plot, isShared = true): TrialJob {
    const script: PreparedStory = {
      file: plot.name,
      text: '',
      folder: '',
      story: { cluster: { nodes: this.checked.nodes }, ...plot, ...(isShared && { traffic: this.#allFlows(plot) }) },
      manifests: { ...this.#manifests, applied: appliedBy(plot) },
      changes: new Map(),
      code: [],
      seed: 1,
      set: [],
      command: 'troupe check',
      warnings: [],
      skipsFingerprint: true,
    };
    const beginning = { key: this.#key, untilMs: this.checked.readyMs };
    const observed = {
      isWatched: false,
      hasCoverage: false,
      hasAssumptions: !isShared,
      hasPods: true,
      hasEndpointGaps: true,
    };
    return { script, ...observed, ...(isShared && { beginning }) };
  }

  /** Returns the text of a plot's story, with all objects in it. */
  write({ name, about, ...plot }: Plot, seed: number): string {
    const cluster = { nodes: this.checked.nodes };
    const manifests = this.objects.map(({ object }) => object);
    const story = { name, about, seed, cluster, ...plot, manifests };
    return stringify(story, { ...yamlOptions, aliasDuplicateObjects: false, lineWidth: 120 });
  }

  /** Stories share a beginning only if their flows have the same names. So those that a plot lacks never begin. */
  #allFlows({ traffic }: Plot): TrafficPlan[] {
    const planOf = (flow: Flow) => traffic.find(({ name }) => name === flow.name);
    return this.checked.flows.map((flow) => planOf(flow) ?? { ...this.trafficOf(flow, 1), from: '1000h' });
  }

  #balancers(): Manifest[] {
    const { application } = this.checked;
    return application.entries.flatMap((entry) => {
      const known = application.services.find(({ name }) => name === entry.service);
      const behind = this.workloads.find(({ name }) => known?.workloads.includes(name));
      const own = behind?.services.find(({ object }) => object.metadata.name === known?.object.name);
      const service = own && balancerServiceOf(entry, own.object as Service, application);
      return behind && service ? [besides(behind, service)] : [];
    });
  }

  #played(workload: DeployedWorkload, own?: ContainerProgram): Manifest {
    const program: ContainerProgram = {
      ...plainProgramOf(workload.main),
      ...programOf(workload, this.guesses),
      launchMs: launchMsOf(workload, this.guesses),
      cpuMsPerRequest: 0,
      latencyMs: 0,
      dependencies: this.#dependenciesOf(workload),
      ...own,
    };
    const object = playedWorkload(workload, withProgram(workload, program), zoneOf(this.checked.cluster, 0));
    return { ...workload.manifest, object };
  }

  /** A workload passes each flow on to the next Service of its chain, and makes no other call for it. */
  #dependenciesOf({ name }: DeployedWorkload): ProgramDependency[] {
    const { application, flows } = this.checked;
    const called = new Set(application.calls.filter(({ from }) => from === name).map(({ to }) => to));
    return flows.flatMap((flow) => {
      const { call, parent, path } = flow;
      if (call === undefined || !parent?.workloads.includes(name) || !called.has(call.to)) return [];
      const dependency = dependencyOf(call, application, this.workloads, this.guesses);
      return [{ ...dependency, onPath: path, ...(isOptional(flow) && { required: false }) }];
    });
  }
}

function appliedBy({ name, story }: Plot): PreparedStory['manifests']['applied'] {
  const position = { file: name, line: 1, column: 1 };
  const kinds = new KindLookup();
  const read = (value: unknown) =>
    readLocated([{ value, position, locate: () => position }], kinds).manifests.map(({ locate, ...one }) => one);
  return new Map(story.flatMap((step) => (Array.isArray(step.apply) ? [[step, step.apply.flatMap(read)]] : [])));
}

/** Returns the manifests of an application with some changes. */
export function withChanges(
  { manifests, application }: Pick<CheckedApplication, 'manifests' | 'application'>,
  changes: readonly Change[],
): readonly Manifest[] {
  if (changes.length === 0) return manifests;
  const changed = new Map(manifests.map((manifest) => [keyOfObject(objectNameOf(manifest)), manifest]));
  const workloads = findWorkloads(application, manifests);
  const added = changes.flatMap((change) => {
    const named = keyOfObject(change.object);
    // A Rollout is played together with the template of the Deployment that it refers to.
    const referring = workloads.find(({ templateObject }) => templateObject && keyOfObject(templateObject) === named);
    const key = referring === undefined ? named : keyOfObject(referring.object);
    if (change.type === 'add') {
      const owner = workloads.find(({ object }) => keyOfObject(object) === key) as DeployedWorkload;
      return [besides(owner, change.value)];
    }
    const manifest = changed.get(key) as Manifest;
    changed.set(key, { ...manifest, object: withField(manifest.object, change.path, change.value) });
    return [];
  });
  return [...changed.values(), ...added];
}
