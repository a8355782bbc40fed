/** The kube-controller-manager actor: it runs the controllers as its children while it is the leader. */

import { type ActorDefinition, defineActor, type Self } from '../../../protocol/actor.ts';
import type { HealthCheck, HealthReported } from '../../../protocol/messages/health.ts';
import type { InformerInput } from '../../../protocol/messages/informer.ts';
import { childAddress } from '../../../protocol/subjects.ts';
import {
  restartDelayMs,
  startLeaderElection,
  stopLeaderElection,
} from '../../client-go/leader-election/start-leader-election.ts';
import { informerAddress } from './controller/informer-address.ts';
import type { ControllersNeeded, OnDemandPurpose } from './controller/on-demand-controllers.ts';
import type { ControllerInput } from './controller/reconciler.ts';
import type { ControllerManagerConfig } from './flags.ts';
import { machine } from './machine.ts';
import { enabledReconcilers, type reconcilers } from './reconcilers.ts';

/** The input of a controller-manager. */
export interface ControllerManagerInput {
  /** The address of the API servers' queue group, or of one API server. */
  apiserver: string;
  config: ControllerManagerConfig;
}

/** The state of a controller-manager. Each controller keeps its own state. */
export interface ControllerManagerState {
  readonly input: ControllerManagerInput;
  /** The addresses of the children that it started when it became the leader. */
  children: string[];
}

type ControllerManagerSelf = Self<ControllerManagerState>;

const kind = 'kube-controller-manager';

/** Defines the kube-controller-manager with these controllers. Of several replicas, only the leader runs them. */
export function defineControllerManager(known: typeof reconcilers): ActorDefinition {
  return defineActor({
    kind,
    machine,
    initialState: (input: ControllerManagerInput): ControllerManagerState => ({ input, children: [] }),
    implementations: {
      actions: {
        standForElection: (self) => startLeaderElection(self, { component: kind, reporter: kind, ...self.state.input }),
        startControllers: (self) => startControllers(self, known),
        startOnDemand: (self, { body }: ControllersNeeded) => startControllers(self, known, body ?? 'disks'),
        stopChildren,
        reportHealth: (self, event: HealthCheck) => self.reply<HealthReported>(event, 'health.reported', undefined),
      },
      guards: { leadsAlone: (self) => !self.state.input.config['leader-elect'] },
      delays: { restartDelay: () => restartDelayMs },
    },
  });
}

/**
 * Starts one informer for each resource that any controller watches, then the controllers, which subscribe to them. The
 * on-demand ones start only once.
 */
function startControllers(self: ControllerManagerSelf, known: typeof reconcilers, purpose?: OnDemandPurpose): void {
  const { apiserver, config } = self.state.input;
  const enabled = enabledReconcilers(config, known).filter(({ onDemandFor }) => onDemandFor === purpose);
  const startsFromCache = config['old-behaviours'].includes('kubernetes#59848');
  for (const resource of new Set(
    enabled.flatMap(({ watched, optionalResources = [] }) => [...watched, ...optionalResources]),
  )) {
    const input: InformerInput = { resource, apiserver, isShared: true, ...(startsFromCache && { startsFromCache }) };
    startChild(self, informerAddress(self.address, resource), 'informer', input);
  }
  const input: ControllerInput = { apiserver, config };
  for (const reconciler of enabled)
    startChild(self, childAddress(self.address, reconciler.kind), reconciler.kind, input);
}

function startChild(self: ControllerManagerSelf, address: string, kind: string, input: unknown): void {
  if (self.state.children.includes(address)) return;
  self.state.children.push(address);
  self.spawn(address, kind, input);
}

function stopChildren(self: ControllerManagerSelf): void {
  for (const address of self.state.children) self.stop(address);
  self.state.children = [];
  stopLeaderElection(self);
}
