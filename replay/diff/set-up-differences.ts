/** Differences between the set-ups of two runs: seed, settings, story, version of Troupe. */

import type { ClusterSpec } from '../../cluster/cluster-spec.ts';
import { componentFlags } from '../../cluster/components.ts';
import { type Flag, formatDuration, parseDuration } from '../../protocol/flags.ts';
import { describeModule } from '../../runtimes/modules/addon-module.ts';
import { applyOverrides } from '../../story/variants.ts';
import { YamlSource } from '../../story/yaml-source.ts';
import type { RecordedStory, TraceHeader } from '../../trace/format/header.ts';
import { describeChanges } from '../rerun/describe-changes.ts';
import { recorderOf } from '../rerun/other-troupe.ts';
import { differingFields, exactComparison } from './fields.ts';

/** One difference between two set-ups. */
export interface SetUpDifference {
  /** What differs: `seed`, `kubelet.node-status-update-frequency`, `story.traffic[].rate`. */
  readonly what: string;
  /** Its value in each run; undefined where it was not set. */
  readonly values: readonly [unknown, unknown];
}

/** Returns what was set up differently. */
export function differingSetUps(a: TraceHeader, b: TraceHeader): SetUpDifference[] {
  const own: SetUpDifference[] = [
    { what: 'Troupe', values: [recorderOf(a), recorderOf(b)] },
    { what: 'seed', values: [a.seed, b.seed] },
    { what: 'story', values: [a.story?.file, b.story?.file] },
    { what: 'what if', values: [describeChanges(a), describeChanges(b)] },
  ];
  const first = storyOrClusterOf(a);
  const second = storyOrClusterOf(b);
  const rest = differingFields(first, second, exactComparison).map(({ path, one, other }) => ({
    what: path,
    values: [one, other] as const,
  }));
  return [
    ...own.filter(({ values: [one, other] }) => one !== other),
    ...differingAddons(a.cluster, b.cluster),
    ...differingSettings(a.cluster, b.cluster),
    ...rest,
  ];
}

const comparedApart = { settings: undefined, addons: undefined };

/** Returns the story, with the command line's overrides, and its files; without a story, the cluster. */
function storyOrClusterOf(header: TraceHeader): object {
  if (header.story === undefined) return { cluster: { ...header.cluster, ...comparedApart } };
  const { cluster, ...story } = storyWithOverrides(header.story, header.cluster);
  return {
    story,
    cluster: { ...cluster, ...comparedApart },
    files: Object.fromEntries(header.story.files),
  };
}

function storyWithOverrides(
  { file, text, set }: RecordedStory,
  cluster?: ClusterSpec,
): { readonly cluster?: object; readonly set?: object } {
  const source = new YamlSource(file, text);
  const ofObjects = applyOverrides(source, set, () => componentsIn(cluster)).map(
    ({ field, value }) => [field, value] as const,
  );
  const story = source.value as { readonly cluster?: object };
  return ofObjects.length === 0 ? story : { ...story, set: Object.fromEntries(ofObjects) };
}

/** Compares the modules of add-ons by their hashes, so one that was only moved or renamed is the same. */
function differingAddons(...clusters: (ClusterSpec | undefined)[]): SetUpDifference[] {
  const [one = [], other = []] = clusters.map((cluster) => cluster?.addons);
  if (one.map(({ hash }) => hash).join() === other.map(({ hash }) => hash).join()) return [];
  const describe = (modules: typeof one) => modules.map(describeModule).join(', ') || undefined;
  return [{ what: 'add-ons', values: [describe(one), describe(other)] }];
}

/** Returns the names of the built-in components, and of the add-ons that have settings. No module is loaded for that. */
function componentsIn(...clusters: (ClusterSpec | undefined)[]): string[] {
  return Object.keys(Object.assign({}, componentFlags, ...clusters.map((cluster) => cluster?.settings)));
}

/** Compares settings by their flags. A setting that was not given has its default; that of an add-on is not known. */
function differingSettings(a: ClusterSpec | undefined, b: ClusterSpec | undefined): SetUpDifference[] {
  return componentsIn(a, b).flatMap((component) => {
    const componentSettings = [a, b].map((cluster) => cluster?.settings[component] ?? {});
    const names = new Set(componentSettings.flatMap((settings) => Object.keys(settings)));
    return [...names].flatMap((name): SetUpDifference[] => {
      const flag = componentFlags[component]?.[name];
      const values = componentSettings.map((settings) => formatSetting(flag, settings[name]));
      return values[0] === values[1] ? [] : [{ what: `${component}.${name}`, values: [values[0], values[1]] }];
    });
  });
}

function formatSetting(flag: Flag<unknown> | undefined, setting: unknown): string | undefined {
  const value = setting === undefined ? flag?.fallback : (flag?.read(setting) ?? setting);
  // Only a duration has a unit.
  const isSpan = typeof value === 'number' && flag?.read('1s') === parseDuration('1s');
  return isSpan ? formatDuration(value) : typeof value === 'string' ? value : JSON.stringify(value);
}
