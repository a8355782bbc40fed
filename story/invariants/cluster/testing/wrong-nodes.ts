/** Cluster mutants with a bug in a component of the nodes. */

import type { AnyEvent } from '../../../../protocol/actor.ts';
import { type ClusterMutant, ignoreChanges, replaceAction, replaceRequests, replaceSelf } from './cluster-mutants.ts';
import { expecting, pod, service, story } from './small-stories.ts';

/** The mutants, each with a story that reveals its bug. */
export const nodeMutants: readonly ClusterMutant[] = [
  {
    wrong: 'a kubelet runs the pods of all nodes',
    cast: replaceSelf('kubelet', (self) => ({
      spawn: (address: string, kind: string, input: AnyEvent, options: AnyEvent) => {
        const { fieldSelector, ...all } = input;
        self.spawn(address, kind, input.resource === 'pods' ? all : input, options);
      },
    })),
    story: story(pod('web'), '20s'),
    says: ['no pod runs twice at once', /^pod default\/web runs on node-\d, but also still on node-\d$/],
  },
  {
    wrong: 'the network gives all pods one address',
    cast: replaceSelf('network', (self) => ({
      reply: (question: AnyEvent, type: string, body: AnyEvent) =>
        self.reply(question, type, type === 'address.allocated' ? { ...body, ip: '10.244.0.9' } : body),
    })),
    story: story(pod('a') + pod('b'), '10s'),
    says: [
      'two pods never share an address',
      /^pod default\/\w was given 10.244.0.9, which pod default\/\w already has$/,
    ],
  },
  {
    wrong: 'the runtime ends the pause container first',
    cast: replaceAction('container-runtime', 'stopContainer', (action) => (self, event, ...rest) => {
      const { containers, sandboxes } = self.state;
      const { sandboxId } = containers.get(event.body.containerId).record.status;
      self.stop(sandboxes.get(sandboxId).pause);
      action(self, event, ...rest);
    }),
    story: story(`${pod('web')}\n  - after: 5s\n    delete: pod/web`, '20s'),
    says: [
      'the pause container outlives its business containers',
      /^the pause container of pod default\/web .* before main$/,
    ],
  },
  {
    wrong: 'a kubelet reports the end of a pod that still runs',
    cast: replaceRequests('pod', (body) => {
      if (body?.patch?.status?.phase !== 'Running') return body;
      return { ...body, patch: { ...body.patch, status: { ...body.patch.status, phase: 'Succeeded' } } };
    }),
    story: story(pod('web'), '10s'),
    says: [
      'a pod ends only when all of it has stopped',
      /^node-\d reports pod default\/web as Succeeded, but its sandbox is ready and container main is running$/,
    ],
  },
  {
    wrong: 'a kubelet never says that its node is ready',
    cast: replaceRequests('kubelet', (body) => {
      const { conditions } = (body?.patch ?? body?.object)?.status ?? {};
      if (conditions === undefined) return body;
      const changed = { status: { conditions: conditions.map((one: AnyEvent) => ({ ...one, status: 'False' })) } };
      return body.patch ? { ...body, patch: changed } : { ...body, object: { ...body.object, ...changed } };
    }),
    story: story('\n  - say: Nobody does anything.', '10s', '{ nodes: 1 }'),
    says: ['in the end all nodes are Ready', /^node node-1 is not Ready$/],
  },
  {
    wrong: 'a kubelet that starts anew does not see what runs',
    cast: replaceAction('kubelet', 'handleRuntimeList', (action) => (self, event, ...rest) => {
      action(self, { ...event, body: { sandboxes: [], containers: [] } }, ...rest);
    }),
    story: expecting(
      'ready: all, say: all runs again',
      `${pod('web')}\n  - after: 10s\n    crash: { component: kubelet, node: node-1 }\n    for: 1s`,
      '30s',
    ),
    says: ['all runs again', /web/],
  },
  {
    wrong: 'a pod that was to end is never given up',
    cast: replaceSelf('pod', (self) => ({
      request: (to: string, type: string, body: AnyEvent, options: AnyEvent) =>
        type === 'object.delete' ? 0 : self.request(to, type, body, options),
    })),
    story: story(`${pod('web')}\n  - after: 5s\n    delete: pod/web`, '20s'),
    says: ['in the end all feasible pods run', /^pod default\/web was deleted but still exists$/],
  },
  {
    wrong: 'kube-proxy overlooks it when endpoints change',
    cast: replaceAction(
      'kube-proxy',
      'handleChanges',
      ignoreChanges('endpointslices.discovery.k8s.io', ({ type }) => type === 'MODIFIED'),
    ),
    story: expecting('answers: all, say: every Service answers', service + pod('web'), '10s'),
    says: ['every Service answers', /web/],
  },
];
