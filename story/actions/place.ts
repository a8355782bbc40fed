/** The actions `place` and `remove`: static pods, as manifests in the folders of kubelets. */

import type { ManifestPlace, ManifestRemove } from '../../protocol/messages/manifest.ts';
import type { Pod } from '../../protocol/objects.ts';
import { nodeAddress } from '../../protocol/subjects.ts';
import type { NodeChoice } from '../format/target.ts';
import { checkFullNode, chooseNodes } from '../play/choose-targets.ts';
import type { ActionContext } from '../play/run-context.ts';
import { objectSchema, textSchema } from '../schema/schema-builders.ts';
import { node } from '../schema/target.ts';
import { checkNode } from '../validation/targets.ts';
import { type ActionDefinition, reportAction } from './definition.ts';

const file = textSchema("The manifest's file name in the node's manifest folder.", 'web.yaml');

export const place: ActionDefinition<{ node: NodeChoice; file: string; manifest: string | Pod }> = {
  schema: objectSchema(
    "Writes a pod's manifest into a node's manifest folder: a static pod.",
    { node, file, manifest: { type: ['string', 'object'], description: 'A path, or the pod itself.' } },
    ['node', 'file', 'manifest'],
  ),
  check: (validator, path, value) => checkNode(validator, [...path, 'node'], value.node),
  noun: 'placement',
  perform(context, { node, file }, { pod }) {
    if (pod === undefined) return;
    const nodes = chooseNodes(context, node);
    for (const name of nodes)
      context.engine.inject<ManifestPlace>(kubeletOf(context, name), 'manifest.place', { file, manifest: pod });
    reportAction(
      context,
      'place',
      nodes.map((name) => `${file} on ${name}`),
    );
  },
};

export const remove: ActionDefinition<{ node: NodeChoice; file: string }> = {
  schema: objectSchema("Removes a file from a node's manifest folder.", { node, file }, ['node', 'file']),
  check: (validator, path, value) => checkNode(validator, [...path, 'node'], value.node),
  noun: 'removal',
  perform(context, { node, file }) {
    const nodes = chooseNodes(context, node);
    for (const name of nodes)
      context.engine.inject<ManifestRemove>(kubeletOf(context, name), 'manifest.remove', { file });
    reportAction(
      context,
      'remove',
      nodes.map((name) => `${file} from ${name}`),
    );
  },
};

function kubeletOf(context: ActionContext, node: string): string {
  checkFullNode(context, node);
  return nodeAddress(context.cluster.spec.name, node, 'kubelet');
}
