/** The option `--addon` of the commands that run the code of a trace's actors. */

import { basename } from 'node:path';
import { readAddonModule } from '../../cluster/addons/load-addons.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { allowImage, hasImage, readImagesOf } from '../../runtimes/linux/modules.ts';
import {
  type AddonModule,
  describeModule,
  linuxPrefix,
  machineSource,
  nodePrefix,
} from '../../runtimes/modules/addon-module.ts';
import { describeDifferences, withSettingsOf } from '../../runtimes/node/modules.ts';
import type { TraceHeader } from '../../trace/format/header.ts';
import { input, option } from '../shared/cli-command.ts';
import { repeatedValues } from '../shared/repeated-options.ts';
import { printNote } from '../shared/terminal.ts';

/** The option. */
export const addonArgs = {
  addon: input(option('FILE', 'An add-on of the trace that Troupe does not find by itself; may be repeated')),
};

/**
 * Loads the modules of `--addon`. A command that compares with the recording `takesChanged` ones, too: the returned
 * header has them in place of the recorded modules with the same add-ons.
 *
 * @throws InputError
 */
export function supplyAddons<Header extends TraceHeader>(
  header: Header,
  rawArgs: readonly string[],
  takesChanged: (recorded: AddonModule) => boolean = () => false,
): Header {
  const { cluster } = header;
  const addons = [...(cluster?.addons ?? [])];
  const listed =
    addons.length === 0
      ? 'the trace has no add-ons'
      : `its add-ons are ${addons.flatMap(({ names }) => names).join(', ')}`;
  for (const path of repeatedValues(rawArgs, 'addon')) {
    if (path.startsWith(linuxPrefix)) {
      for (const [recorded, given] of readImagesOf(path, addons))
        addons[addons.indexOf(recorded)] = chooseImage(path, recorded, given, takesChanged(recorded));
      continue;
    }
    const isScript = addons.some(({ node }) => node !== undefined && basename(node.script) === basename(path));
    const read = readAddonModule(isScript && !path.startsWith(nodePrefix) ? `${nodePrefix}${path}` : path);
    const given = withSettingsOf(addons, read);
    const same = addons.findIndex(({ hash }) => hash === given.hash);
    const { node, ...recordedSame } = addons[same] ?? given;
    if (same >= 0 && node && given.node) {
      const { isRecorded, ...own } = recordedSame;
      addons[same] = { ...own, file: given.file, node };
    }
    if (same >= 0) continue;
    const file = `--addon ${path}`;
    const index = addons.findIndex(({ names }) =>
      names.some((name) => given.names.includes(name.replace(/@controller$/, ''))),
    );
    const recorded = addons[index];
    if (recorded === undefined)
      throw new InputError([{ file, what: `the trace was recorded without ${given.names.join(', ')}`, fix: listed }]);
    if (!takesChanged(recorded)) {
      const what = `has the hash ${given.hash}, but the trace was recorded with ${describeModule(recorded)}`;
      throw new InputError([{ file, what, fix: 'pass that version; only replay and rerun can try a changed one' }]);
    }
    printNote(`using ${describeModule(given)} in place of ${describeModule(recorded)}`);
    // A test of a controller has given its program a name of its own.
    const { names, reusesInit } = recorded;
    addons[index] = reusesInit ? { ...given, names, programs: names, reusesInit } : given;
  }
  for (const line of addons.flatMap(describeDifferences)) printNote(line);
  return cluster?.addons === undefined ? header : { ...header, cluster: { ...cluster, addons } };
}

/** Returns the module that runs for a recorded image, and notes that the user allows it. @throws InputError */
function chooseImage(option: string, recorded: AddonModule, given: AddonModule, takesChanged: boolean): AddonModule {
  const { names } = recorded;
  const digestOf = ({ linux }: AddonModule) => linux?.digest.slice(0, 'sha256:'.length + 12);
  const subject = given.file === machineSource ? 'what is installed on this machine' : 'the image';
  const change = `${subject} has the digest ${digestOf(given)}, but the trace was recorded with ${digestOf(recorded)}`;
  if (given.hash !== recorded.hash) {
    if (!takesChanged && !hasImage(recorded)) {
      const fix = 'pass that version; only replay and rerun can try a changed one';
      throw new InputError([{ file: `--addon ${option}`, what: `${given.linux?.image}: ${change}`, fix }]);
    }
    printNote(`${given.linux?.image}: ${change}. The ${takesChanged ? 'new' : 'recorded'} one runs`);
    if (takesChanged) return { ...given, names, programs: names };
  }
  allowImage(recorded, given);
  return recorded;
}
