/** Checks the trigger points of steps. */

import { pathOf, type YamlPath } from '../field-path.ts';
import type { TriggerPoint } from '../format/step.ts';
import type { Target } from '../format/target.ts';
import type { StoryValidator } from './story-validator.ts';
import { checkTarget } from './targets.ts';

/** The types of trigger points, with the fields that each allows. */
const triggerFields = {
  message: ['from', 'to', 'about', 'field', 'value'],
  state: ['of'],
  writing: ['field', 'value'],
  written: ['field', 'value'],
} as const satisfies Partial<Record<keyof TriggerPoint, readonly (keyof TriggerPoint)[]>>;

/** Checks that a trigger point has one type, and that everything it names is known. */
export function checkTriggerPoint(validator: StoryValidator, path: YamlPath, point: TriggerPoint): void {
  const [kind, ...more] = (Object.keys(triggerFields) as (keyof typeof triggerFields)[]).filter((one) => one in point);
  if (kind === undefined) {
    validator.refuse(path, 'has no trigger', `add one of ${Object.keys(triggerFields).join(', ')}`, 'key');
    return;
  }
  for (const field of more)
    validator.refuse(
      [...path, field],
      `the step is already triggered by "${kind}"`,
      'split it into separate steps',
      'key',
    );
  if (more.length > 0) return;
  const allowedFields: readonly string[] = [kind, 'nth', ...triggerFields[kind]];
  for (const field of Object.keys(point)) {
    if (allowedFields.includes(field)) continue;
    validator.refuse(
      [...path, field],
      `does not apply to "${kind}"`,
      `valid fields are ${allowedFields.slice(1).join(', ')}`,
      'key',
    );
  }
  for (const field of ['about', 'writing', 'written'] as const) {
    const text = point[field];
    if (text !== undefined) validator.expectReference([...path, field], text);
  }
  for (const field of ['from', 'to', 'of'] as const) {
    const target = point[field];
    if (target !== undefined) checkTarget(validator, [...path, field], 'at', target);
  }
  if (point.field !== undefined && pathOf(point.field) === undefined)
    validator.refuse([...path, 'field'], `"${point.field}" is not a field path`, 'write one such as spec.nodeName');
  if (point.value !== undefined && point.field === undefined)
    validator.refuse([...path, 'value'], 'a value needs its field', 'add "field: spec.nodeName"', 'key');
  if (point.state !== undefined) checkState(validator, path, point.state, point.of);
}

/** A statechart, or one of its states. */
interface StateNode {
  readonly states: Readonly<Record<string, StateNode>>;
}

function checkState(validator: StoryValidator, path: YamlPath, state: string, target: Target | undefined): void {
  if (target === undefined) {
    validator.refuse(path, 'a state needs its actor', 'add "of: { component: kube-scheduler }"');
    return;
  }
  const { component, pod, container } = target;
  const kind = component ?? (pod === undefined ? undefined : container === 'pause' ? 'pause' : 'container');
  if (kind === undefined) {
    validator.refuse(
      [...path, 'of'],
      'a machine has no states',
      'name a component: { component: kubelet, node: node-1 }',
    );
    return;
  }
  const { addon } = validator.componentTable.get(component ?? '') ?? {};
  const actor = addon ? addon.actor : validator.components.definitions.find((one) => one.kind === kind);
  let at: StateNode | undefined = actor?.machine.root;
  for (const name of state.split('.')) {
    if (at === undefined) return;
    validator.expectKnown([...path, 'state'], name, `state of ${kind}`, Object.keys(at.states));
    at = at.states[name];
  }
}
