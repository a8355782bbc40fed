/** Checks the steps of a story: times, names and targets. */

import { type NodeGroup, nodesOf } from '../../cluster/cluster-spec.ts';
import { type AddonFaultChoice, readAddonFault } from '../../faults/addon-faults.ts';
import { checkParameters } from '../../faults/commands/parse-command.ts';
import { misfitOf } from '../../faults/fault-definition.ts';
import { FaultError } from '../../faults/fault-error.ts';
import { type FaultKind, faultCatalog, faultKindsOn } from '../../faults/kinds/fault-catalog.ts';
import { definedActions } from '../actions/actions.ts';
import type { YamlPath } from '../field-path.ts';
import { type ActionName, type LinkActionName, linkActions, type Step, type StoryAction } from '../format/step.ts';
import { type LinkSide, type MessageSelector, targetFields } from '../format/target.ts';
import { actionNamesIn } from '../story-actions.ts';
import { nodeGroupsOf, normalizeGroup } from '../story-cluster.ts';
import { parseMs } from '../value-formats.ts';
import { checkDuration, checkStepTime } from './step-times.ts';
import type { StoryValidator } from './story-validator.ts';
import { checkNode, checkTarget } from './targets.ts';

/** The actions that are a request with kubectl, which ends at once. */
const refusableActions = ['apply', 'delete', 'scale', 'label', 'patch', 'status', 'resize', 'cordon', 'uncordon'];

/** Returns the name of a step's action; undefined where it only waits or has a text. */
export function actionNameOf(step: Step): ActionName | undefined {
  return actionNamesIn(step)[0] as ActionName | undefined;
}

/** Checks all steps in order, since later ones can use names that earlier ones give. */
export function checkSteps(validator: StoryValidator): void {
  const lastMs = checkGroupOfSteps(
    validator,
    ['story'],
    validator.story.story ?? [],
    nodeGroupsOf(validator.story.cluster),
  );
  if (validator.story.end !== undefined && parseMs(validator.story.end) < lastMs) {
    validator.refuse(['end'], `the story ends before its last step`, `write at least ${lastMs / 1000}s`);
  }
}

/** Checks steps that run one after the other. Returns the latest time among them, in ms. */
function checkGroupOfSteps(
  validator: StoryValidator,
  path: YamlPath,
  steps: readonly Step[],
  nodes: NodeGroup[],
): number {
  let lastMs = 0;
  for (const [i, step] of steps.entries()) {
    const at = [...path, i];
    checkStepTime(validator, at, step, lastMs);
    if (typeof step.at === 'string') lastMs = Math.max(lastMs, parseMs(step.at));
    for (const group of [step.join ?? []].flat()) {
      nodes.push(normalizeGroup(group));
      validator.addNodes(nodesOf(nodes));
    }
    checkAction(validator, at, step, step, nodes);
    if (step.random !== undefined) checkRandom(validator, [...at, 'random'], step, nodes);
  }
  return lastMs;
}

/** Runs a check and discards the names it adds, since the action may never run. */
function withoutNewNames(validator: StoryValidator, check: () => void): void {
  const given = [...validator.givenNames];
  check();
  validator.givenNames.clear();
  for (const name of given) validator.givenNames.add(name);
}

function checkRandom(validator: StoryValidator, path: YamlPath, step: Step, nodes: NodeGroup[]): void {
  for (const [i, act] of (step.random ?? []).entries()) {
    withoutNewNames(validator, () => checkAction(validator, [...path, i], act, step, nodes));
    if (actionNameOf(act) === undefined)
      validator.refuse([...path, i], 'does nothing', 'add an action, such as crash: node-1');
  }
}

/** Checks one action of a step. */
function checkAction(
  validator: StoryValidator,
  path: YamlPath,
  act: StoryAction,
  step: Step,
  nodes: NodeGroup[],
): void {
  const actionNames = actionNamesIn(act);
  if (actionNames.length > 1) {
    const what = `a step has one action, but this one has ${actionNames.join(' and ')}`;
    validator.refuse([...path, String(actionNames[1])], what, 'split it into separate steps', 'key');
  }
  checkDuration(validator, path, act);
  if (act.refused !== undefined && !refusableActions.includes(actionNames[0] ?? '')) {
    const fix = `use it with one of ${refusableActions.join(', ')}`;
    validator.refuse([...path, 'refused'], 'there is no request here that the cluster could refuse', fix, 'key');
  }
  const firstUse = validator.kindUses.length;
  checkActionFields(validator, path, act);
  // A request that is to be refused may be for a subresource that does not exist.
  if (act.refused !== undefined) for (const use of validator.kindUses.slice(firstUse)) use.subresource = undefined;
  const { steps } = act;
  if (steps !== undefined) checkGroupOfSteps(validator, [...path, 'steps'], steps, nodes);
  if (act.lose === 'message' && !(typeof step.at === 'object' && step.at.state === undefined)) {
    validator.refuse(
      [...path, 'lose'],
      'the step is not triggered by a message',
      'add a trigger: at: { message: object.changed }',
    );
  }
}

function checkActionFields(validator: StoryValidator, path: YamlPath, step: StoryAction): void {
  for (const { name, definition, value } of definedActions(step)) definition.check(validator, [...path, name], value);
  for (const action of faultKindsOn('target', 'client')) {
    const target = step[action];
    if (target !== undefined) checkTarget(validator, [...path, action], action, target);
  }
  if (step.freeze !== undefined) validator.expectKind([...path, 'freeze', 'resource'], step.freeze.resource);
  for (const action of linkActions) {
    const which = step[action];
    if (typeof which === 'object') checkMessages(validator, [...path, action], action, which);
  }
  for (const kind of faultKindsOn('links', 'messages', 'target', 'client', 'zone', 'cloud')) {
    const fault = step[kind];
    if (typeof fault === 'object') checkFault(validator, [...path, kind], kind, fault);
  }
}

/** Checks the parameters of a fault by the rules of `troupe fault`. */
function checkFault(validator: StoryValidator, path: YamlPath, kind: FaultKind, fault: object): void {
  const isOfPod = 'pod' in fault && Object(fault).container !== 'pause';
  for (const [name, parameter] of Object.entries(faultCatalog[kind].parameters)) {
    if (!(name in fault)) continue;
    const { notForMachines } = parameter;
    const misfit = misfitOf(parameter, isOfPod);
    if (misfit !== undefined) validator.refuse([...path, name], misfit, 'remove it, or choose another target', 'key');
    if (notForMachines === undefined || 'component' in fault) continue;
    validator.refuse([...path, name], `only applies to a process; ${notForMachines}`, 'remove it', 'key');
  }
  try {
    checkParameters(kind, fault);
    if (kind === 'inject') readAddonFault(validator.story.cluster?.addons, fault as AddonFaultChoice);
  } catch (error) {
    if (!(error instanceof FaultError)) throw error;
    const [, ...field] = error.field.split('.');
    validator.refuse([...path, ...field], error.what, error.fix, field.length === 0 ? 'key' : 'value');
  }
}

/** Checks the message selector of an action. */
function checkMessages(
  validator: StoryValidator,
  path: YamlPath,
  action: LinkActionName,
  selector: MessageSelector,
): void {
  const { from, to, between, message, resource } = selector;
  const refuse = (field: string, what: string, fix: string) => validator.refuse([...path, field], what, fix, 'key');
  const isOfTarget = targetFields.some((field) => field in selector);
  const isOneWay = from !== undefined || to !== undefined;
  const wholeTarget = [
    'a target already selects all messages to and from it',
    'write from and to, or between: [one, other]',
  ] as const;
  if (between !== undefined && (isOfTarget || isOneWay))
    refuse('between', '"between" already names both ends', 'remove the other targets');
  else if (isOfTarget && to !== undefined) refuse('to', ...wholeTarget);
  else if (isOfTarget && from !== undefined && action !== 'cut') refuse('from', ...wholeTarget);
  // With a type or resource, messages of any actor can be meant.
  const isOfAll = faultCatalog[action].aim === 'requests' || message !== undefined || resource !== undefined;
  if (isOfTarget || (between === undefined && !isOneWay && !isOfAll)) checkTarget(validator, path, action, selector);
  checkEnd(validator, [...path, 'from'], from);
  checkEnd(validator, [...path, 'to'], to);
  for (const [i, end] of (between ?? []).entries()) checkEnd(validator, [...path, 'between', i], end);
  if (resource !== undefined) validator.expectKind([...path, 'resource'], resource);
}

function checkEnd(validator: StoryValidator, path: YamlPath, end: LinkSide | undefined): void {
  if (end === '*') return;
  if (Array.isArray(end)) for (const [i, one] of end.entries()) checkEnd(validator, [...path, i], one);
  else if (typeof end === 'string') checkNode(validator, path, end);
  else if (end !== undefined) checkTarget(validator, path, 'link', end);
}
