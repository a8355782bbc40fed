/** The action `rotate`: node pools are drained and replaced as their provider does it. It goes on past what blocks it. */

import type { Waits } from '../../cluster/kubectl/pass-time.ts';
import { isReady } from '../../protocol/kubernetes/conditions.ts';
import { budgetStatus } from '../../protocol/kubernetes/kinds/policy/pod-disruption-budget.ts';
import { controllerOf, objectKey } from '../../protocol/kubernetes/meta.ts';
import { appendTo } from '../../protocol/multimap.ts';
import type { Node, Pod, PodDisruptionBudget } from '../../protocol/objects.ts';
import { listNames } from '../../protocol/text/lists.ts';
import type { RotatedPool } from '../format/action-fields.ts';
import {
  blockerOf,
  doNotDisrupt,
  evictPods,
  podsToEvict,
  staysUnready,
  untilPodsAreGone,
  untilQuiet,
} from '../play/actions/tolerant-drain.ts';
import { addMachinesLike, removeMachines } from '../play/actions/upgrade-cluster.ts';
import { chooseNodes } from '../play/choose-targets.ts';
import type { DrainBlocker } from '../play/pod-history.ts';
import { type ActionContext, addToTimeline, elapsed } from '../play/run-context.ts';
import { StoryError } from '../play/story-error.ts';
import { duration, enumSchema, type FieldSchemas, integerSchema, objectSchema } from '../schema/schema-builders.ts';
import { parseMs } from '../value-formats.ts';
import { type ActionDefinition, reportAction, runCommand } from './definition.ts';
import { budgetsOf, toleratesCordon } from './drain.ts';
import { retrying } from './kubectl.ts';

/** How long a machine takes to boot, or to be upgraded in place. It is a guess, on the short side. */
export const nodeBootMs = 60_000;
const minuteMs = 60_000;

/** How long a provider waits for the drain of one node. The others wait for ever. */
export const drainTimeoutsMs: Partial<Record<RotatedPool['strategy'], number>> = {
  gke: 60 * minuteMs,
  eks: 15 * minuteMs,
  aks: 30 * minuteMs,
};

/** What each provider does by default, by its documentation. */
const strategies = {
  /** One `kubectl drain` of all the nodes. They stay cordoned, and keep the pods that block it. */
  *drain(run, { nodes }) {
    yield* run.cordon(nodes);
    for (const node of nodes) yield* run.empty([node], { refusesBarePods: true, keepsBlockers: true });
  },
  /** As in "Upgrading Linux nodes" of kubeadm. */
  *'in-place'(run, { nodes, surge }) {
    for (const batch of batchesOf(nodes, surge)) yield* run.inPlace(batch, { refusesBarePods: true });
  },
  /** "Node upgrade strategies": maxSurge=1 and maxUnavailable=0, one zone at a time. Budgets count for an hour. */
  *gke(run, { nodes, surge }) {
    for (const zone of run.byZone(nodes)) yield* run.replace(zone, surge);
  },
  /** "Managed node update behavior": at least one new node in each zone, all old ones cordoned, and one drained at a time. */
  *eks(run, { nodes, surge }) {
    const batches = batchesOf(nodes, surge);
    const replaced = new Set<string>();
    const nextToReplace = (done: number) => {
      const ofZones = run.byZone(batches.slice(done).flat()).flatMap((some) => some.slice(0, 1));
      const next = [...new Set([...ofZones, ...(batches[done] ?? [])])].filter((node) => !replaced.has(node));
      for (const node of next) replaced.add(node);
      return next;
    };
    yield* run.add(nextToReplace(0));
    yield* run.cordon(nodes);
    for (const [i, batch] of batches.entries()) {
      yield* run.empty(batch, { refusesNewPods: true });
      yield minuteMs;
      yield* run.remove(batch);
      // They have booted during that minute.
      yield* run.add(nextToReplace(i + 1), 0);
    }
  },
  /** "Upgrade an AKS cluster": one buffer node, while the others are drained and reimaged. A drain has 30 minutes. */
  *aks(run, { nodes, surge = 1 }) {
    const buffer = yield* run.add(nodes.slice(0, surge));
    for (const batch of batchesOf(nodes, surge)) yield* run.inPlace(batch, {});
    if (buffer.length === 0) return;
    yield* run.empty(buffer, {});
    yield* run.remove(buffer);
  },
  /** "Disruption": drift replaces 10 % of the nodes at a time, and starts their replacements first. */
  *karpenter(run, { nodes, surge = Math.ceil(nodes.length / 10) }) {
    for (const batch of batchesOf(nodes, surge)) {
      yield* run.cordon(batch);
      yield* run.add(batch);
      yield* run.empty(batch, { heedsAnnotation: true });
      yield* run.remove(batch);
    }
  },
  /** As the rolling updates of Cluster API and kOps. */
  *replace(run, { nodes, surge }) {
    yield* run.replace(nodes, surge);
  },
} satisfies Record<RotatedPool['strategy'], (run: Rotation, pool: RotatedPool) => Waits<void>>;

function batchesOf(nodes: readonly string[], surge = 1): string[][] {
  const size = Math.max(1, surge);
  return Array.from({ length: Math.ceil(nodes.length / size) }, (_, i) => nodes.slice(i * size, (i + 1) * size));
}

export const rotate: ActionDefinition<readonly RotatedPool[]> = {
  schema: {
    type: 'array',
    description: 'Drains and replaces node pools as their provider does. It goes on past blocked pods, and then fails.',
    items: objectSchema(
      'A node pool.',
      {
        strategy: enumSchema('Whose default upgrade it follows.', ...Object.keys(strategies)),
        nodes: { type: 'array', items: { type: 'string' }, description: 'The names of its nodes, in order.' },
        surge: integerSchema('How many nodes go at a time. With 0, gke, aks and replace drain one without a spare.'),
        deadline: duration('When the pods that hold up a drain are deleted.'),
      } satisfies FieldSchemas<RotatedPool>,
      ['strategy', 'nodes'],
    ),
  },
  check(validator, path, pools) {
    for (const [i, { nodes }] of pools.entries())
      for (const [j, node] of nodes.entries()) validator.expectNode([...path, i, 'nodes', j], node);
    validator.hasReplacedNodes ||= pools.some(addsNodes);
  },
  noun: 'rotation',
  perform: (context, pools) => runCommand(context, new Rotation(context).all(pools)),
};

/** Returns whether the rotation of a pool starts new machines. */
export function addsNodes({ strategy }: RotatedPool): boolean {
  return strategy !== 'drain' && strategy !== 'in-place';
}

/** What stops a provider's drain, besides budgets. */
interface ProviderRules {
  readonly refusesBarePods?: true;
  readonly refusesNewPods?: true;
  readonly heedsAnnotation?: true;
  /** Otherwise they are deleted, as in a forced upgrade. */
  readonly keepsBlockers?: true;
}

const causes: Readonly<Record<DrainBlocker['cause'], string>> = {
  budget: 'its disruption budget allows no eviction',
  overlap: 'it has several disruption budgets',
  timeout: 'it did not leave in time',
  bare: 'it has no controller',
  annotation: `it has the annotation ${doNotDisrupt}`,
  returns: 'it tolerates the cordon, and came back',
};

/** The moves of which all strategies consist. */
class Rotation {
  readonly #context: ActionContext;
  readonly #blocked = new Set<string>();
  /** The pods that an unready pod holds from the beginning, by node. */
  readonly #held = new Map<string | undefined, DrainBlocker[]>();
  /** The pool that is being rotated. */
  #pool: RotatedPool = { strategy: 'drain', nodes: [] };

  constructor(context: ActionContext) {
    this.#context = context;
  }

  *all(pools: readonly RotatedPool[]): Waits<void> {
    const context = this.#context;
    const { history, view } = context;
    const budgets = view.all?.<PodDisruptionBudget>('poddisruptionbudgets.policy') ?? [];
    if (history)
      history.allowed = new Map(budgets.map((one) => [objectKey(one), budgetStatus(one).disruptionsAllowed]));
    this.#findHeld(pools.flatMap(({ strategy, nodes }) => (strategy === 'drain' ? [] : nodes)));
    for (const pool of pools) {
      this.#pool = pool;
      reportAction(context, `rotate (${pool.strategy})`, [listNames(pool.nodes)]);
      const nodes = pool.nodes.flatMap((node) => chooseNodes(context, node));
      yield* strategies[pool.strategy](this, { ...pool, nodes });
    }
    if (history) history.finishedMs = elapsed(context);
    yield* untilQuiet(context);
    if (this.#blocked.size > 0) throw new StoryError(`the rotation was blocked at ${listNames([...this.#blocked])}`);
  }

  /** Providers choose the order of the nodes. It would be luck if an unready pod were replaced, and so fixed, first. */
  #findHeld(nodes: readonly string[]): void {
    const context = this.#context;
    const sick = new Set(context.view.pods.filter(staysUnready).flatMap((pod) => budgetsOf(context, pod)));
    for (const pod of sick.size === 0 ? [] : podsToEvict(context, nodes).filter(isReady)) {
      if (budgetsOf(context, pod).some((one) => sick.has(one) && budgetStatus(one).disruptionsAllowed === 0))
        appendTo(this.#held, pod.spec.nodeName, blockerOf(context, pod, 'budget'));
    }
  }

  byZone(nodes: readonly string[]): string[][] {
    return [...Map.groupBy(nodes, (node) => this.#context.cluster.nodesByName.get(node)?.zone).values()];
  }

  *cordon(nodes: readonly string[]): Waits<void> {
    for (const node of nodes) yield* retrying(this.#context, () => this.#context.kubectl.cordon(node));
  }

  *add(like: readonly string[], bootMs = nodeBootMs): Waits<string[]> {
    yield bootMs;
    return yield* addMachinesLike(this.#context, like);
  }

  remove(nodes: readonly string[]): Waits<void> {
    reportAction(this.#context, 'remove', nodes);
    return removeMachines(this.#context, nodes);
  }

  *replace(nodes: readonly string[], surge = 1): Waits<void> {
    for (const batch of batchesOf(nodes, surge)) {
      if (surge > 0) yield* this.add(batch);
      yield* this.empty(batch, {});
      if (surge === 0) yield* this.add(batch);
      yield* this.remove(batch);
    }
  }

  *inPlace(nodes: readonly string[], rules: ProviderRules): Waits<void> {
    const context = this.#context;
    const schedulable = nodes.filter((node) => !context.view.find<Node>('nodes', '', node)?.spec?.unschedulable);
    yield* this.empty(nodes, rules);
    yield nodeBootMs;
    for (const node of schedulable) yield* retrying(context, () => context.kubectl.uncordon(node));
    // Somebody checks that the node is back, and Pending pods get it meanwhile.
    yield 10_000;
  }

  *empty(nodes: readonly string[], rules: ProviderRules): Waits<void> {
    const context = this.#context;
    const fromMs = elapsed(context);
    reportAction(context, 'drain', nodes);
    yield* this.cordon(nodes);
    const pods = podsToEvict(context, nodes);
    const { strategy, deadline } = this.#pool;
    const timeoutMs = deadline === undefined ? drainTimeoutsMs[strategy] : parseMs(deadline);
    const staying = yield* evictPods(context, pods, timeoutMs ?? 24 * 60 * minuteMs);
    const blockers = [...staying];
    const add = (cause: DrainBlocker['cause'], some: readonly Pod[]) => {
      for (const pod of some) blockers.push([pod, blockerOf(context, pod, cause)]);
    };
    const running = pods.filter(({ status }) => status?.phase !== 'Succeeded' && status?.phase !== 'Failed');
    if (rules.refusesBarePods)
      add(
        'bare',
        running.filter((pod) => controllerOf(pod) === undefined),
      );
    if (rules.heedsAnnotation)
      add(
        'annotation',
        running.filter(({ metadata }) => metadata.annotations?.[doNotDisrupt] === 'true'),
      );
    for (const pod of rules.keepsBlockers ? [] : staying.keys()) {
      const { name, namespace } = pod.metadata;
      if (context.view.find('pods', namespace ?? '', name))
        yield* retrying(context, () => context.kubectl.request('object.delete', { resource: 'pods', namespace, name }));
    }
    if (!rules.keepsBlockers) yield* untilPodsAreGone(context, [...staying.keys()]);
    if (rules.refusesNewPods) add('returns', podsToEvict(context, nodes).filter(toleratesCordon));
    for (const node of nodes) {
      const own = blockers.flatMap(([{ spec }, blocker]) => (spec.nodeName === node ? blocker : []));
      own.push(...(this.#held.get(node) ?? []).filter(({ pod }) => !own.some((one) => one.pod === pod)));
      for (const { pod, cause } of own)
        addToTimeline(
          context,
          'bad',
          `${pod} blocks the drain of ${node}${deadline ? ` until it is deleted after ${deadline}` : ''}: ${causes[cause]}`,
        );
      if (own.length > 0) this.#blocked.add(node);
      const recorded = own.map((one) => (deadline ? { ...one, deadline } : one));
      context.history?.rotations.push({ node, fromMs, untilMs: elapsed(context), blockers: recorded });
    }
    if (context.history) context.onRotated?.(context.history);
  }
}
