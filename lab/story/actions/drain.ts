/** The action `drain`: a user runs kubectl drain, which lasts until the pods are gone. */

import type { Waits } from '../../../cluster/kubectl/pass-time.ts';
import type { NodeChoice } from '../format/target.ts';
import { chooseNodes } from '../play/choose-targets.ts';
import type { ActionContext } from '../play/run-context.ts';
import { nodes } from '../schema/target.ts';
import { checkNode } from '../validation/targets.ts';
import { type ActionDefinition, reportAction, runCommand } from './definition.ts';
import { withRetries } from './kubectl.ts';

export const drain: ActionDefinition<NodeChoice> = {
  schema: nodes('kubectl drain.'),
  check: checkNode,
  noun: 'drain',
  perform: (context, choice) => runCommand(context, drainNodes(context, chooseNodes(context, choice))),
};

/** Drains nodes one after the other. Other requests do not wait for it. */
export function* drainNodes(context: ActionContext, names: readonly string[]): Waits<void> {
  const options = { ignoreDaemonsets: true, deleteEmptydirData: true };
  for (const name of names) yield* withRetries(context, () => context.kubectl.startDrain(name, options));
  reportAction(context, 'kubectl drain', names);
}
