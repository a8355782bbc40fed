/** What the actions of a user with kubectl share: names of objects, the order of commands, and retries. */

import { KubectlError } from '../../cluster/kubectl/kubectl.ts';
import { finish, type Waits } from '../../cluster/kubectl/pass-time.ts';
import { findResource, groupResource } from '../../protocol/kubernetes/resources.ts';
import type { YamlPath } from '../field-path.ts';
import { type ActionContext, addToTimeline, type ExpectedRefusal } from '../play/run-context.ts';
import { StoryError } from '../play/story-error.ts';
import type { StoryValidator } from '../validation/story-validator.ts';
import { describeUnknownKind, findObjectName, kindWordOf, type ObjectName } from '../value-formats.ts';

/** Checks that the keys of a map name objects of known kinds, which have `subresource` if that is given. */
export function checkObjectNames(
  validator: StoryValidator,
  path: YamlPath,
  byName: object,
  subresource?: string,
): void {
  for (const text of Object.keys(byName)) validator.expectReference([...path, text], text, 'key', subresource);
}

/** Parses an object name. @throws StoryError where nothing has defined its kind until now */
export function requireObjectName({ kinds }: Pick<ActionContext, 'kinds'>, text: string): ObjectName {
  const reference = findObjectName(kinds, text);
  if (reference === undefined) throw new StoryError(describeUnknownKind(kindWordOf(text)));
  return reference;
}

/** Returns the target of requests for an object. */
export function kubectlTargetOf({ kind, namespace, name }: ObjectName) {
  const resource = groupResource(kind);
  const isPreferred = findResource(resource) === kind;
  return { resource, ...(!isPreferred && { version: kind.version }), name, ...(namespace !== '' && { namespace }) };
}

/** How long a request is retried when the API server does not answer, and the delay between attempts, in ms. */
const retryTimeoutMs = 60_000;
const retryDelayMs = 2_000;

/**
 * Performs an action that the cluster may have to refuse. As kubectl does, it goes on with its other objects.
 *
 * @throws StoryError where the cluster refuses none of them
 */
export function expectingRefusal(
  context: ActionContext,
  refusal: ExpectedRefusal | undefined,
  perform: () => void,
): void {
  // Other steps run while this one waits for the API server.
  const outer = context.expectedRefusal;
  context.expectedRefusal = refusal;
  try {
    perform();
  } finally {
    context.expectedRefusal = outer;
  }
  if (refusal === undefined) return;
  enqueue(context, () => {
    if (!refusal.isSeen)
      throw new StoryError(`expected the cluster to refuse this with "${refusal.text}", but it did not`);
  });
}

/**
 * Runs kubectl commands in order: one that comes while another is retried waits for it. `onAccepted` is called at once,
 * unless the step expects a refusal: then it waits for the answer.
 */
export function runInOrder(context: ActionContext, command: () => unknown, onAccepted?: () => void): void {
  const { expectedRefusal } = context;
  if (expectedRefusal === undefined) {
    enqueue(context, command);
    onAccepted?.();
  } else enqueue(context, () => isAccepted(context, command, expectedRefusal) && onAccepted?.());
}

function enqueue(context: ActionContext, command: () => unknown): void {
  if (context.pendingUserActions !== undefined) {
    context.pendingUserActions.push(command);
    return;
  }
  const pending = [command];
  context.pendingUserActions = pending;
  try {
    // Commands may be added during the loop.
    for (const nextCommand of pending) finish(retrying(context, nextCommand), context.passTime);
  } finally {
    context.pendingUserActions = undefined;
  }
}

/** Runs a command that the cluster may refuse. @throws StoryError where it does so for another reason */
function isAccepted(context: ActionContext, command: () => unknown, refusal: ExpectedRefusal): boolean {
  const { text } = refusal;
  try {
    command();
  } catch (error) {
    if (!(error instanceof KubectlError) || error.isRetryable) throw error;
    if (!error.message.includes(text)) throw new StoryError(`${error.message}: refused, but not with "${text}"`);
    addToTimeline(context, 'act', `refused, as expected: ${error.message}`);
    refusal.isSeen = true;
    return false;
  }
  refusal.onAccepted();
  return true;
}

/** Runs a command without waits of its own, as `withRetries` does. */
export function retrying(context: ActionContext, command: () => unknown): Waits<void> {
  return withRetries(context, () => {
    command();
    return [];
  });
}

/**
 * Runs a command, and retries it while the API server has trouble. A refusal stops the story with kubectl's message.
 */
export function* withRetries(context: ActionContext, command: () => Iterable<number>): Waits<void> {
  const { engine } = context;
  const untilMs = engine.now() + retryTimeoutMs;
  for (let tries = 1; ; tries++) {
    try {
      yield* command();
      return;
    } catch (error) {
      if (!(error instanceof KubectlError)) throw error;
      if (!error.isRetryable || engine.now() + retryDelayMs > untilMs) throw new StoryError(error.message);
      if (tries === 1) addToTimeline(context, 'act', `${error.message}: retrying`);
      yield retryDelayMs;
    }
  }
}
