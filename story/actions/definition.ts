/** What makes up an action of stories that is no fault. One that lacks a part does not compile. */

import { finish, type Waits } from '../../cluster/kubectl/pass-time.ts';
import type { Pod } from '../../protocol/objects.ts';
import { listTargets } from '../../protocol/text/lists.ts';
import type { ChangesFile } from '../changes/changes-file.ts';
import type { YamlPath } from '../field-path.ts';
import { type ActionContext, addToTimeline } from '../play/run-context.ts';
import type { Schema } from '../schema/schema-builders.ts';
import type { LeftOutObject, ValidManifest } from '../story-manifests.ts';
import type { StoryValidator } from '../validation/story-validator.ts';

/** Everything that Troupe knows of one action. `Value` is what a step writes in its field. */
export interface ActionDefinition<Value> {
  /** The JSON schema of its field. */
  readonly schema: Schema;
  /** Refuses what the schema cannot: names that stand for nothing, and parts that contradict each other. */
  check(validator: StoryValidator, path: YamlPath, value: Value): void;
  /** Its name in the table of traffic, as in "during the drain"; undefined if it cannot disturb requests. */
  readonly noun: string | undefined;
  /** Does it, and adds it to the timeline. @throws StoryError */
  perform(context: ActionContext, value: Value, files: ActionFiles): void;
}

/** Runs a command that takes time. Its step waits for it, and its change lasts at least as long. */
export function runCommand(context: ActionContext, command: Waits<void>): void {
  let isRunning = true;
  context.changePeriods?.extendLast(() => isRunning);
  function* run(): Waits<void> {
    yield* command;
    isRunning = false;
  }
  if (context.beginWait === undefined) finish(run(), context.passTime);
  else context.beginWait(run());
}

/** What was read from the files that an action names. */
export interface ActionFiles {
  /** The objects that it applies. */
  readonly manifests: readonly ValidManifest[];
  /** Those whose kinds the story does not define. */
  readonly leftOut: readonly LeftOutObject[];
  /** The static pod that it places. */
  readonly pod: Pod | undefined;
  /** The changes that it plays. */
  readonly changes: ChangesFile | undefined;
}

/** Adds an action to the timeline: `kubectl cordon node-1`. */
export function reportAction(context: ActionContext, verb: string, targets: readonly string[]): void {
  addToTimeline(context, 'act', [verb, listTargets(targets)].join(' '));
}
