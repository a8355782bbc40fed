/** The action `upgrade`: components, nodes or the whole cluster get another version of Kubernetes. */

import { controlPlaneMachine } from '../../cluster/cluster-part.ts';
import type { Waits } from '../../cluster/kubectl/pass-time.ts';
import { versionsOf } from '../../cluster/upgrades.ts';
import { controlPlaneComponents } from '../../faults/fault-target.ts';
import { isHollow } from '../../protocol/hollow-nodes.ts';
import { refuseUpgrade } from '../../protocol/version-skew.ts';
import { explainVersion, readVersion } from '../../protocol/versions.ts';
import { controlPlaneOrder, type NodeAgent, nodeAgents, type Upgrade } from '../format/action-fields.ts';
import { upgradeAgents, upgradeControlPlane, upgradeNodes, upgradeReplicas } from '../play/actions/upgrade-cluster.ts';
import { chooseNodes } from '../play/choose-targets.ts';
import type { ActionContext } from '../play/run-context.ts';
import { StoryError } from '../play/story-error.ts';
import { enumSchema, type FieldSchemas, integerSchema, objectSchema, trueSchema } from '../schema/schema-builders.ts';
import { node } from '../schema/target.ts';
import { checkNode } from '../validation/targets.ts';
import { type ActionDefinition, reportAction, runCommand } from './definition.ts';

export const upgrade: ActionDefinition<Upgrade> = {
  schema: objectSchema(
    'Upgrades the whole cluster as kubeadm does, or only its control plane, some nodes or a component.',
    {
      to: { type: ['string', 'number'], description: 'The version.', examples: ['1.24'] },
      component: enumSchema(
        'Only this component, or the control plane; by default everything.',
        'control-plane',
        ...controlPlaneOrder,
        ...nodeAgents,
      ),
      replica: integerSchema('Only this replica of the component; by default all, one after the other.'),
      node: { ...node, description: 'Only these nodes, or their component; by default all.' },
      batch: integerSchema('How many nodes at once; 1 by default.', 1),
      drain: { type: 'boolean', description: 'Whether nodes are drained first; true by default.' },
      replace: trueSchema('Replaces the nodes with new machines.'),
      force: trueSchema('Upgrades even if the version skew policy forbids it.'),
    } satisfies FieldSchemas<Upgrade>,
    ['to'],
  ),

  check(validator, path, { to, component, replica, node, drain, replace }) {
    if (readVersion(to) === undefined) {
      const { what, fix } = explainVersion(to);
      validator.refuse([...path, 'to'], what, fix);
    }
    checkNode(validator, [...path, 'node'], node);
    validator.hasReplacedNodes ||= replace === true;
    const { addon } = validator.componentTable.get(component ?? '') ?? {};
    if (addon !== undefined) {
      const what = `the add-on ${addon.name} replaces ${component}, and has no version of Kubernetes`;
      validator.refuse([...path, 'component'], what, 'upgrade another component');
    }
    const isOfControlPlane = component !== undefined && !isAgent(component);
    const refuse = (field: keyof Upgrade, what: string, fix: string) =>
      validator.refuse([...path, field], what, fix, 'key');
    if (node !== undefined && isOfControlPlane)
      refuse('node', `${component} does not run on a node`, 'use "replica: ..."');
    if (replica !== undefined && (component === 'control-plane' || !isOfControlPlane))
      refuse('replica', 'only applies to a control plane component', 'name one, or remove "replica"');
    for (const field of ['drain', 'replace'] as const) {
      if ({ drain, replace }[field] !== undefined && component !== undefined)
        refuse(field, 'only applies to whole nodes', 'remove "component"');
    }
  },

  noun: 'upgrade',
  perform(context, value) {
    const plan = planUpgrade(context, value);
    const to = readVersion(value.to) as string;
    const reason = value.force ? undefined : refuseUpgrade(versionsOf(context.cluster), plan.places, to);
    if (reason !== undefined) {
      const message = `the version skew policy forbids the upgrade to ${to}: ${reason}`;
      throw new StoryError(`${message} (add "force: true" to upgrade anyway)`);
    }
    reportAction(context, 'upgrade', [`${plan.title} to ${to}`]);
    runCommand(context, plan.run(to));
  },
};

/** What an upgrade changes, and how it is done. */
interface UpgradePlan {
  readonly title: string;
  /** By component, the machines on which it changes. */
  readonly places: Parameters<typeof refuseUpgrade>[1];
  run(to: string): Waits<void>;
}

function planUpgrade(context: ActionContext, upgrade: Upgrade): UpgradePlan {
  const { component, replica, batch = 1 } = upgrade;
  const { cluster } = context;
  const nodes = upgrade.node === undefined ? cluster.nodes.map(({ name }) => name) : chooseNodes(context, upgrade.node);
  const title = nodes.length > 3 ? `${nodes.length} nodes` : nodes.join(', ');
  if (component !== undefined && isAgent(component)) {
    return {
      title: `${component} of ${title}`,
      places: { [component]: nodes },
      *run(to) {
        for (let i = 0; i < nodes.length; i += batch)
          yield* upgradeAgents(context, nodes.slice(i, i + batch), [component], to);
      },
    };
  }
  const fullNodes = nodes.filter((name) => !isHollow(cluster.nodesByName.get(name)));
  const ofNodes = { kubelet: nodes, 'kube-proxy': cluster.replacementOf('kube-proxy') ? [] : fullNodes };
  const runNodes = (to: string) =>
    upgradeNodes(context, nodes, to, { batch, isDrained: upgrade.drain ?? true, isReplaced: upgrade.replace ?? false });
  if (component === undefined && upgrade.node !== undefined) return { title, places: ofNodes, run: runNodes };
  if (component !== undefined && component !== 'control-plane') {
    const count = cluster.spec.controlPlane[controlPlaneComponents[component]];
    const replicas = replica === undefined ? [...Array(count).keys()] : [replica];
    return {
      title: `${component}${replica === undefined ? '' : ` ${replica}`}`,
      places: component === 'etcd' ? {} : { [component]: replicas.map(controlPlaneMachine) },
      run: (to) => upgradeReplicas(context, component, to, replicas),
    };
  }
  const { kubelet: _, ...masters } = versionsOf(cluster);
  const places = Object.fromEntries(Object.entries(masters).map(([name, byPlace]) => [name, Object.keys(byPlace)]));
  const isWhole = component === undefined;
  return {
    title: isWhole ? 'the cluster' : 'the control plane',
    places: isWhole ? { ...places, ...ofNodes } : places,
    *run(to) {
      yield* upgradeControlPlane(context, to);
      if (isWhole) yield* runNodes(to);
    },
  };
}

function isAgent(component: string): component is NodeAgent {
  return nodeAgents.some((agent) => agent === component);
}
