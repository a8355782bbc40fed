/** The objects, components and add-ons that the subject of an episode names. */

import type { AddonPlaces } from '../../cluster/addons/addon-at.ts';
import { kindNamed } from '../../trace/object-mentions.ts';
import type { ObjectMoment, RunObjects } from './run-objects.ts';

/** Returns the objects in a sentence: the first that it names, and the others of the same list. `acts` are those before it. */
export function topicsNamed(
  sentence: string,
  acts: readonly ObjectMoment[],
  objects: RunObjects,
  addons: AddonPlaces,
): string[] {
  const byName = Map.groupBy([...objects.all.keys()], (topic) => topic.split(/[ /]/).at(-1)!);
  const words = sentence.split(/[\s“”"()]+/).map((word) => word.replace(/([:.;]|['’]s)$/, ''));
  const found: string[] = [];
  let lastName = '';
  for (const [i, word] of words.entries()) {
    const before = words[i - 1] ?? '';
    if (before === 'on' || before === 'container' || (found.length > 0 && !before.endsWith(','))) continue;
    const parts = word.replace(/,$/, '').split('/');
    // Lists leave out the common beginning of names: `web-x7k2p, -9c4vd`.
    const name = parts.at(-1)!.replace(/^-/, () => lastName.slice(0, lastName.lastIndexOf('-') + 1));
    const resource = kindNamed((parts.length > 1 ? parts[0]! : before).toLowerCase().split('.')[0]!)?.resource;
    const all = byName.get(name) ?? [];
    const ofKind = all.filter((topic) => topic.startsWith(`${resource} `));
    // Roles and namespaces have names such as `view` and `default`.
    const likely = all.filter(
      (topic) => !/^(\w*role|namespaces|serviceaccounts|leases|flowschemas|priority)/.test(topic),
    );
    const topics = [ofKind, likely, programsNamed(name, addons)].find(({ length }) => length > 0);
    if (topics === undefined) continue;
    found.push(...inOneNamespace(topics, words, acts));
    lastName = name;
  }
  return found;
}

/** Returns the component or the add-on that a name, or that of one of its replicas, stands for. */
function programsNamed(name: string, addons: AddonPlaces): string[] {
  const program = name.replace(/^.*master\./, '').replace(/[-.]\d+$/, '');
  const addon = addons.flatMap(({ components }) => components).find((one) => [name, program].includes(one.name));
  if (addon !== undefined) return [`addon ${addon.name}`];
  const component = /^(?:kube-)?(etcd|apiserver|scheduler|controller-manager|dns)$/.exec(program)?.[1];
  return component === undefined ? [] : [`component ${component}`];
}

/** Of namesakes, those count whose namespace the sentence names, or else that in which somebody has acted last. */
function inOneNamespace(topics: readonly string[], words: readonly string[], acts: readonly ObjectMoment[]) {
  const byNamespace = Map.groupBy(topics, namespaceOf);
  const acted = acts.findLast((act) => byNamespace.has(namespaceOf(act.topic)));
  const named = words.flatMap((word) => word.split('/')).find((part) => part !== '' && byNamespace.has(part));
  return byNamespace.get(named ?? namespaceOf(acted?.topic ?? '')) ?? topics;
}

function namespaceOf(topic: string): string {
  return topic.includes('/') ? topic.slice(topic.indexOf(' ') + 1, topic.lastIndexOf('/')) : '';
}
