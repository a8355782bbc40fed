/** Finds names in a story that stand for nothing, so that the run would measure something else than was meant. */

import { findImage } from '../../../actors/client/registry/catalogue.ts';
import { withoutVersion } from '../../../actors/client/registry/reference.ts';
import { fullNameOf, outsideAddress } from '../../../actors/client/resolver/outside-names.ts';
import { nodesOf } from '../../../deploy/cluster/cluster-spec.ts';
import type { Mistake } from '../../../deploy/input-error.ts';
import { textBefore } from '../../../protocol/cut-text.ts';
import { isIPv4 } from '../../../protocol/kubernetes/validation/ip-address.ts';
import { closestWord } from '../../../protocol/spelling.ts';
import type { YamlPath } from '../field-path.ts';
import type { Story } from '../format/story.ts';
import { allActions } from '../story-actions.ts';
import { nodeGroupsOf, withTextCapacity } from '../story-cluster.ts';
import type { StoryManifests } from '../story-manifests.ts';
import type { YamlSource } from '../yaml-source.ts';
import { findUnknownResources } from './node-objects.ts';

/** Returns a warning for each resource that no pod can request, image that no container uses, and host that is no Service. */
export function findWarnings(source: YamlSource, story: Story, manifests: StoryManifests): Mistake[] {
  const actions = allActions(story).map(([, action]) => action);
  const ofResources = findUnknownResources(source, story);
  // What a file of changes creates is only read while it is played.
  if (actions.some(({ play }) => play !== undefined)) return ofResources;
  const objects = [manifests.first, ...manifests.applied.values()].flat();
  const written = [objects.map(({ object }) => object), [...manifests.placed.values()], story.cluster?.nodes];
  const containerImages = imagesIn([...written, actions.map(({ patch }) => patch)]);
  const services = objects.filter(({ resource }) => resource === 'services').map(({ object }) => object.metadata.name);
  return [
    ...ofResources,
    ...imageWarnings(source, story, containerImages),
    ...hostWarnings(source, story, [...services, ...systemServices]),
  ];
}

/** The Services that a cluster has from the start. */
const systemServices = ['kubernetes', 'kube-dns', 'metrics-server'];

/** Returns the values of all fields `image` in a value. */
function imagesIn(value: unknown): string[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, inner]) =>
    key === 'image' && typeof inner === 'string' ? [inner] : imagesIn(inner),
  );
}

function imageWarnings(source: YamlSource, story: Story, used: readonly string[]): Mistake[] {
  const names = new Set(used.flatMap((image) => [withoutVersion(image), image]));
  return (story.cluster?.images ?? []).flatMap((entry, i) => {
    // The run names the unused images of a file among its assumptions.
    if (typeof entry === 'string') return [];
    // Another version of an image that is used may be meant for a change of the story.
    if (names.has(withoutVersion(entry.image)) || used.some((image) => findImage([entry], image) === entry)) return [];
    return [
      source.mistake(
        ['cluster', 'images', i, 'image'],
        `no container uses "${entry.image}"`,
        fixFor(entry.image, names),
      ),
    ];
  });
}

function hostWarnings(source: YamlSource, story: Story, services: readonly string[]): Mistake[] {
  const joined = allActions(story).flatMap(([, { join }]) => [join ?? []].flat().map(withTextCapacity));
  const nodes = nodesOf([...nodeGroupsOf(story.cluster), ...joined]).map(({ name }) => name);
  const traffic = (story.traffic ?? []).map(({ to }, i): [YamlPath, string] => [['traffic', i, 'to'], to]);
  const dependencies = (story.cluster?.images ?? []).flatMap((entry, i) =>
    ((typeof entry === 'string' ? undefined : entry.workload)?.dependencies ?? []).map(
      ({ target }, j): [YamlPath, string] => [
        ['cluster', 'images', i, 'workload', 'dependencies', j, 'target'],
        target,
      ],
    ),
  );
  return [...traffic, ...dependencies].flatMap(([path, target]) => {
    const host = textBefore(target.replace(/^\w+:\/\//, ''), ':/');
    // A pod of a headless Service has its own name before that of the Service.
    const isKnown = host.split('.', 2).some((name) => services.includes(name)) || nodes.includes(host);
    const isOutside = outsideAddress(fullNameOf(host)) !== undefined;
    if (isKnown || isOutside || isIPv4(host) || host === 'localhost' || host.includes('$')) return [];
    return [source.mistake(path, `there is no Service "${host}"`, fixFor(host.split('.', 1)[0] ?? '', services))];
  });
}

function fixFor(name: string, known: Iterable<string>): string {
  const close = closestWord(name, known);
  return close === undefined ? 'look at its name, or take it out' : `do you mean "${close}"?`;
}
