/** The changes that can be made to a recorded run: an action of a story, a setting, or the loss of a message. */

import type { Addon } from '../../actors/addons/addon.ts';
import type { ClusterSpec } from '../../cluster/cluster-spec.ts';
import { componentsOf, parseSettings, type Settings } from '../../cluster/components.ts';
import type { RecordedInput } from '../../engine/core/engine-input.ts';
import type { RunCheckpoint } from '../../engine/input-replay.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { throwMistakes } from '../../story/parse-story.ts';
import { performAction, reportText } from '../../story/play/actions/perform-action.ts';
import type { ActionContext } from '../../story/play/run-context.ts';
import { unservedIn } from '../../story/story-kinds.ts';
import type { RequestedSetting, RequestedStep } from './requested-change.ts';

/** A change of a run. */
export interface RunChange {
  /** The option of the command line. */
  readonly option: string;
  /** Makes the change. Returns a function that tells at the end whether it had any effect. */
  make(context: ActionContext): () => boolean;
  /** Adapts a later input that would undo the change. */
  adaptInput?(entry: RecordedInput | RunCheckpoint): RecordedInput | RunCheckpoint;
}

/** Returns a change that performs the action of a story's step. */
export function stepChange(words: string, { step, manifests }: RequestedStep): RunChange {
  return {
    option: words,
    make: (context) => {
      throwMistakes(unservedIn(context.kinds, manifests.leftOut).map(({ mistake }) => mistake));
      reportText(context, step);
      performAction(context, { manifests }, step);
      return () => true;
    },
  };
}

/**
 * Returns a change that sets a flag of a component. Its processes restart with it, as after a change of their command
 * line.
 */
export function settingChange(
  words: string,
  { component, flag, value }: RequestedSetting,
  { settings, addons }: Pick<ClusterSpec, 'settings' | 'addons'>,
): RunChange {
  const components = componentsOf(addons);
  const addon = components.addons.find(({ name, replaces }) => name === component || replaces === component);
  if (addon !== undefined && !componentsOf().addons.includes(addon)) checkRestartable(words, component, addon);
  const kind = addon?.actor?.kind ?? component;
  const changedSettings: Settings = { ...settings, [component]: { ...settings[component], [flag]: value } };
  const config = parseSettings(changedSettings, undefined, components.flags)[component];
  const withConfig = (input: unknown) => ({ ...(input as object), config });
  return {
    option: words,
    make: ({ engine }) => {
      for (const address of engine.actors()) {
        if (engine.summarizeActor(address)?.kind !== kind) continue;
        const { input, machine } = engine.inspectActor(address) as { input: unknown; machine: string };
        engine.stop(address);
        engine.spawn(address, kind, withConfig(input), { machine });
      }
      return () => true;
    },
    // Nodes that join later get the flag as well.
    adaptInput: (entry) => {
      if (!('deed' in entry) || !('do' in entry.deed) || entry.deed.do !== 'spawn') return entry;
      const [address, of, input, options] = entry.deed.args;
      if (of !== kind) return entry;
      return { ...entry, deed: { do: 'spawn', args: [address, of, withConfig(input), options] } };
    },
  };
}

/** Refuses a flag that a restart of the add-on's actor with a new `config` would not change. @throws InputError */
function checkRestartable(file: string, component: string, { name, actor, input, schedulerPlugins }: Addon): void {
  if (name !== component)
    throw new InputError([{ file, what: `${name} runs in place of ${component}`, fix: `set a flag of ${name}` }]);
  if (actor !== undefined && input === undefined && schedulerPlugins === undefined) return;
  const what = `${name} reads its flags when the cluster is set up, so they cannot change during a run`;
  throw new InputError([{ file, what, fix: 'pass it to troupe run, and compare the traces with troupe trace diff' }]);
}

/** Returns a change that loses one message. */
export function lossChange(words: string, { from, seq }: { readonly from: string; readonly seq: number }): RunChange {
  return {
    option: words,
    make: ({ engine }) => {
      const fault = engine.addMessageFault({ from, seq }, 'drop');
      return () => fault.touched > 0;
    },
  };
}
