/** The faults of `up().fault`. Targets that are written as objects are checked and chosen as in a story. */

import { selectFields } from '../../../faults/commands/apply-fault.ts';
import { beginFault } from '../../../faults/commands/begin-fault.ts';
import type { FaultSpec, FaultSpecOf } from '../../../faults/commands/fault-command.ts';
import { HostFaults, type HostFaultsOptions } from '../../../faults/commands/host-faults.ts';
import { parseFault, parseFaultKind } from '../../../faults/commands/parse-command.ts';
import { fieldsOfText, messageFields } from '../../../faults/fault-definition.ts';
import { FaultError } from '../../../faults/fault-error.ts';
import { addressesOf, type NamedTarget } from '../../../faults/fault-target.ts';
import { type FaultKind, faultCatalog, faultKindsOn, formOf } from '../../../faults/kinds/fault-catalog.ts';
import { localHost, localInventory } from '../../../faults/make-inventory.ts';
import { crdResource } from '../../../protocol/kubernetes/custom-resources/definition.ts';
import { keyOf } from '../../../protocol/kubernetes/meta.ts';
import type { KubernetesObject, Node, Pod } from '../../../protocol/objects.ts';
import { InputError } from '../../../protocol/text/input-error.ts';
import type { WrittenActions } from '../../../story/format/step.ts';
import type { Story } from '../../../story/format/story.ts';
import { type MessageSelector, targetFields } from '../../../story/format/target.ts';
import type { StoredObjects } from '../../../story/invariants/cluster/stored-objects.ts';
import { resolveLinks } from '../../../story/play/actions/links.ts';
import { resolveTargets } from '../../../story/play/actions/resolve-targets.ts';
import type { TargetContext } from '../../../story/play/run-context.ts';
import { StoryError } from '../../../story/play/story-error.ts';
import { storyRandom } from '../../../story/play/story-random.ts';
import { kindsOf } from '../../../story/story-kinds.ts';
import { parseTestStory } from '../world/story-builder.ts';

/** One fault, written as in a story or with the fields of `troupe fault`: `{ crash: 'node-1' }`. */
export type LiveFault = {
  readonly [Kind in FaultKind]?:
    | string
    | Omit<FaultSpecOf<Kind>, 'kind'>
    | (Kind extends keyof WrittenActions ? WrittenActions[Kind] : never);
};

/** The cluster of a test. */
export interface TestFaultsOptions
  extends Pick<TargetContext, 'engine' | 'cluster'>,
    Pick<HostFaultsOptions, 'clientFaults'> {
  readonly story: Story;
  readonly seed: number | string;
  /** The objects in etcd. */
  readonly objects: Pick<StoredObjects, 'of'>;
}

/** Injects and heals the faults of a test. */
export class TestFaults {
  readonly #options: TestFaultsOptions;
  readonly #host: HostFaults;
  readonly #random: () => number;

  constructor(options: TestFaultsOptions) {
    const inventory = () => localInventory(options.cluster.spec, options.cluster.nodes);
    this.#options = options;
    this.#host = new HostFaults({ ...options, host: localHost, inventory });
    this.#random = storyRandom(options.seed);
  }

  /** Injects a fault into each of its targets, and returns the IDs. @throws InputError; then no lasting fault remains */
  async inject(written: LiveFault, forMs: number | undefined): Promise<string[]> {
    const ids: string[] = [];
    try {
      for (const fault of faultSpecsOf(this.#targetContext(), this.#options.story, written)) {
        const command = { fault, by: 'a test', ...(forMs !== undefined && { forMs }) };
        ids.push((await beginFault((request) => this.#host.answer(request), command)).id);
      }
      return ids;
    } catch (error) {
      this.heal(ids);
      if (error instanceof StoryError) throw new InputError([{ file: 'fault', what: error.message }]);
      if (!(error instanceof FaultError)) throw error;
      throw new InputError([{ file: 'fault', field: error.field, what: error.what, fix: error.fix }]);
    }
  }

  heal(ids: readonly string[]): void {
    this.#host.answer({ do: 'heal', ids });
  }

  #targetContext(): TargetContext {
    const { engine, cluster, objects } = this.#options;
    const view = {
      nodes: [...objects.of<Node>('nodes').values()],
      pods: [...objects.of<Pod>('pods').values()],
      find: <T extends KubernetesObject>(resource: string, namespace: string, name: string) =>
        objects.of<T>(resource).get(keyOf(namespace, name)),
    };
    const kinds = kindsOf([...objects.of(crdResource).values()]);
    return { engine, cluster, view, kinds, random: this.#random, names: new Map(), chosen: new Map() };
  }
}

/** Returns a fault for each target that is meant now. @throws FaultError, InputError, StoryError */
function faultSpecsOf(context: TargetContext, story: Story, fault: LiveFault): FaultSpec[] {
  const [entry, ...others] = Object.entries(fault);
  if (entry === undefined || others.length > 0)
    throw new FaultError('fault', 'must have exactly one kind', "write one, such as { crash: 'node-1' }");
  const kind = parseFaultKind(entry[0]);
  const fields = typeof entry[1] === 'string' ? fieldsOfText(formOf(kind), entry[1]) : Object(entry[1]);
  if (!hasObjectTarget(kind, fields)) return [parseFault({ kind, ...fields })];
  const [step] = parseTestStory({ ...story, story: [{ [kind]: fields }] }, 'fault').story.story ?? [];
  const selector = step?.[kind as 'hold'] as MessageSelector;
  const rest = selectFields(selector, [...messageFields, ...Object.keys(faultCatalog[kind].parameters)]);
  return resolveFields(context, kind, selector).map((target) => parseFault({ kind, ...rest, ...target }));
}

function hasObjectTarget(kind: FaultKind, fields: Readonly<Record<string, unknown>>): boolean {
  if (!faultKindsOn('target', 'client', 'links', 'messages').some((one) => one === kind)) return false;
  const ends = ['whom', 'a', 'b', 'from', 'to', 'between'].flatMap((name) => fields[name]).flat();
  return (
    ends.some((end) => typeof end === 'object') || targetFields.some((one) => one !== 'container' && one in fields)
  );
}

/** Chooses the targets or links of a fault, and returns each in the fields of a command. */
function resolveFields(context: TargetContext, kind: FaultKind, selector: MessageSelector): object[] {
  const nameOf = ({ target }: NamedTarget): string => {
    if (target === '*') return target;
    const [address] = addressesOf(context.cluster.spec.name, target) ?? [];
    return address ?? Object.entries(target).flat().join('/');
  };
  if (formOf(kind) === 'target' || formOf(kind) === 'client')
    return resolveTargets(context, selector, kind === 'restart' ? 'down' : 'leader').map((one) => ({
      whom: nameOf(one),
    }));
  return resolveLinks(context, selector).map(({ link }) => {
    if (link === undefined) return {};
    const ends = 'between' in link ? link.between : [link.from, link.to];
    return { between: ends.map((end) => end.map(nameOf)), ...('from' in link && { oneWay: true }) };
  });
}
