/** A short recorded run of a small cluster, for tests that need a trace. */

import type { Cluster } from '../../../cluster/cluster.ts';
import { externalMachine } from '../../../cluster/cluster-part.ts';
import { nodesOf, singleControlPlane } from '../../../cluster/cluster-spec.ts';
import { actorDefinitions } from '../../../cluster/components.ts';
import { setUpCluster } from '../../../cluster/set-up.ts';
import { Engine } from '../../../engine/engine.ts';
import type { ExternalActor } from '../../../engine/external-actor.ts';
import type { ActorDefinition } from '../../../protocol/actor.ts';
import type { ObjectCreate } from '../../../protocol/messages/api.ts';
import { clientAddress } from '../../../protocol/subjects.ts';
import type { TraceLevel } from '../../../protocol/trace/records.ts';
import { RunRecorder } from '../../../trace/run-recorder.ts';

/** A cluster with one node. */
export const smallCluster = {
  name: 'c',
  nodes: nodesOf([{ count: 1 }]),
  controlPlane: singleControlPlane,
  settings: {},
  images: [],
};

interface ShortRunOptions {
  readonly seed?: number;
  readonly isSupervised?: boolean;
  readonly cast?: readonly ActorDefinition[];
  /** What else happens in the run, at its end. */
  readonly play?: (engine: Engine, cluster: Cluster, user: ExternalActor) => void;
}

/** Records a run in which a user creates a pod, and the kubelet crashes and restarts. Returns the run's fingerprint. */
export function recordShortRun(
  path: string,
  level: TraceLevel,
  { seed = 5, isSupervised = false, cast = actorDefinitions, play }: ShortRunOptions = {},
): string {
  const engine = new Engine({ seed, definitions: cast });
  const header = { version: 'test', seed, epochMs: engine.epochMs, cluster: smallCluster, boots: 0 };
  const record = new RunRecorder({ path, level }, { ...header, isSupervised, disks: new Map() });
  engine.record(record.recorder);
  const cluster = setUpCluster(engine, { cluster: smallCluster, isSupervised });
  const user = engine.addExternalActor(clientAddress('c', 'user'), undefined, { machine: externalMachine });
  engine.runFor(8_000);
  record.recordCheckpoint(engine.checkpoint());
  const spec = { containers: [{ name: 'web', image: 'registry.example/web:1' }] };
  const object = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web', namespace: 'default' }, spec };
  user.request<ObjectCreate>(cluster.apiserver, 'object.create', { resource: 'pods', namespace: 'default', object });
  engine.runFor(6_000);
  engine.crash('c.node.node-1.kubelet');
  engine.runFor(1_000);
  engine.restart('c.node.node-1.kubelet');
  engine.runFor(3_000);
  play?.(engine, cluster, user);
  record.recordCheckpoint(engine.checkpoint());
  record.close();
  return engine.fingerprint();
}

/** Returns the actor definitions with an addition to one action of one kind of actor. Throws if the kind has no such action. */
export function castWith(
  kind: string,
  action: string,
  addition: (self: ActionSelf) => void,
): readonly ActorDefinition[] {
  const changed = actorDefinitions.find((definition) => definition.kind === kind);
  const original = changed?.implementations.actions?.[action];
  if (changed === undefined || original === undefined) throw new Error(`"${kind}" has no action "${action}"`);
  const extended: typeof original = (self, event, params, context) => {
    addition(self);
    original(self, event, params, context);
  };
  const { implementations } = changed;
  const actions = { ...implementations.actions, [action]: extended };
  return actorDefinitions.map((definition) =>
    definition === changed ? { ...changed, implementations: { ...implementations, actions } } : definition,
  );
}

/** The `self` that an action gets. */
type ActionSelf = Parameters<NonNullable<NonNullable<ActorDefinition['implementations']['actions']>[string]>>[0];
