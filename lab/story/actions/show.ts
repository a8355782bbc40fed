/** The action `show`: prints tables as kubectl does. */

import type { ActionDefinition } from './definition.ts';

/** The tables that a story can show. */
export const shownTables = [
  'pods',
  'nodes',
  'services',
  'endpoints',
  'deployments',
  'replicasets',
  'replicationcontrollers',
  'statefulsets',
  'daemonsets',
  'jobs',
  'cronjobs',
  'horizontalpodautoscalers',
  'persistentvolumeclaims',
  'persistentvolumes',
  'traffic',
  'played',
] as const;
export type ShownTable = (typeof shownTables)[number];

const shown = { type: 'string', pattern: `^(?:${shownTables.join('|')})$`, title: `one of ${shownTables.join(', ')}` };

export const show: ActionDefinition<ShownTable | readonly ShownTable[]> = {
  schema: { ...shown, type: ['string', 'array'], items: shown, description: 'Prints tables as kubectl does.' },
  check: () => {},
  noun: undefined,
  perform: (context, tables) => context.show?.([tables].flat()),
};
