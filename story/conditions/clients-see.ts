/** The condition `clientsSee`: what watches and informers show. They know what the watch cache of an API server has. */

import type { ApiServerState } from '../../actors/control-plane/apiserver/state.ts';
import type { ClusterSpec } from '../../cluster/cluster-spec.ts';
import type { Engine } from '../../engine/engine.ts';
import { storageKey } from '../../protocol/kubernetes/storage/storage-keys.ts';
import { controlPlaneAddress } from '../../protocol/subjects.ts';
import type { ClientViewCondition } from '../format/condition-fields.ts';
import { combineResults } from '../invariants/condition-result.ts';
import type { ConditionContext } from '../play/run-context.ts';
import { integerSchema, objectSchema, type Schema } from '../schema/schema-builders.ts';
import { replicasOf } from '../validation/targets.ts';
import {
  type ConditionDefinition,
  checkParts,
  describeParts,
  evaluateParts,
  partsOf,
  timePassing,
  whyUncheckedParts,
} from './definition.ts';
import { endpoints } from './endpoints.ts';
import { nodes } from './nodes.ts';
import { contextOver } from './object-source.ts';
import { pods } from './pods.ts';
import { ready } from './ready.ts';

/** The conditions on objects alone. They can be evaluated on what an API server knows. */
export const objectConditions = { ready, pods, nodes, endpoints };

export const clientsSee: ConditionDefinition<ClientViewCondition> = {
  schema: {
    ...objectSchema(
      'What clients see: the view of an API server, which is stale while that server is cut off from etcd.',
      {
        server: integerSchema('The index of their API server, from 0; by default every API server must show it.'),
        ...Object.fromEntries(
          Object.keys(objectConditions).map((name): [string, Schema] => [
            name,
            { $ref: `#/definitions/condition.${name}` },
          ]),
        ),
      },
    ),
    examples: [{ server: 1, pods: { matching: 'app=shop', count: 3 } }],
  },

  check(validator, path, { server, ...seen }) {
    const count = replicasOf(validator, 'kube-apiserver');
    if (server !== undefined && server >= count)
      validator.refuse([...path, 'server'], `there is no API server ${server}`, `the last of ${count} is ${count - 1}`);
    const parts = partsOf(objectConditions, seen);
    if (parts.length === 0) validator.refuse(path, 'has no condition', 'add ready, pods, nodes or endpoints');
    checkParts(parts, validator, path);
  },

  describe({ server, ...seen }) {
    const clients = server === undefined ? 'all clients' : `clients of API server ${server}`;
    return `${clients} see that ${describeParts(partsOf(objectConditions, seen))}`;
  },

  evaluate(context, { server, ...seen }, since) {
    const servers = [...servingApiServers(context.engine, context.cluster.spec)];
    const chosen = server === undefined ? servers : servers.filter(([replica]) => replica === server);
    if (chosen.length === 0)
      return {
        holds: false,
        seen: server === undefined ? 'no API server is serving' : `API server ${server} is not serving`,
      };
    const parts = partsOf(objectConditions, seen);
    return combineResults(
      chosen.map(([replica, state]) => {
        const result = evaluateParts(parts, clientContext(context, state), since);
        return { holds: result.holds, seen: `API server ${replica} shows: ${result.seen}` };
      }),
    );
  },

  whyUnchecked: (context, seen, since) => whyUncheckedParts(partsOf(objectConditions, seen), context, since),

  // An API server learns of a write later than etcd.
  dependencies: () => timePassing(0),
};

/** Returns the states of the API servers that serve, by their replicas. */
export function servingApiServers(
  engine: Engine,
  { name, controlPlane }: ClusterSpec,
): ReadonlyMap<number, ApiServerState> {
  const serving = new Map<number, ApiServerState>();
  for (let replica = 0; replica < controlPlane.apiserver; replica++) {
    const address = controlPlaneAddress(name, 'apiserver', replica);
    const value = engine.summarizeActor(address)?.stateValue;
    if (typeof value === 'object' && 'serving' in value)
      serving.set(replica, engine.selfOf(address).state as ApiServerState);
  }
  return serving;
}

/** Returns a context in which conditions are evaluated on what an API server knows. */
function clientContext(context: ConditionContext, { caches }: ApiServerState): ConditionContext {
  const entriesOf = (resource: string) => caches.get(resource)?.entries;
  return contextOver(context, {
    all: (resource) => [...(entriesOf(resource)?.values() ?? [])].map(({ object }) => object),
    find: (resource, namespace, name) => entriesOf(resource)?.get(storageKey(resource, namespace, name))?.object,
  });
}
