/** Finds names in a story that stand for nothing, so that the run would measure something else than was meant. */

import { fullNameOf, outsideAddress } from '../../actors/network/resolver/outside-names.ts';
import { findEntry } from '../../actors/outside/registry/catalogue.ts';
import { nodesOf } from '../../cluster/cluster-spec.ts';
import { textBefore } from '../../protocol/cut-text.ts';
import { withoutVersion } from '../../protocol/image-reference.ts';
import { isIPv4 } from '../../protocol/kubernetes/validation/ip-address.ts';
import type { Service } from '../../protocol/objects.ts';
import { closestWord } from '../../protocol/spelling.ts';
import type { Mistake } from '../../protocol/text/input-error.ts';
import { whyNoFastForward } from '../fast-forward.ts';
import type { YamlPath } from '../field-path.ts';
import type { Story } from '../format/story.ts';
import { allActions } from '../story-actions.ts';
import { nodeGroupsOf, normalizeGroup } from '../story-cluster.ts';
import type { StoryManifests } from '../story-manifests.ts';
import { parseObjectName } from '../value-formats.ts';
import type { YamlSource } from '../yaml-source.ts';
import { findUnknownResources } from './node-objects.ts';

/** Returns a warning for each resource that no pod can request, image that no container uses, and target that no Service serves. */
export function findWarnings(source: YamlSource, story: Story, manifests: StoryManifests): Mistake[] {
  const actions = allActions(story).map(([, action]) => action);
  const ofCluster = [...findUnknownResources(source, story), ...fastForwardWarnings(source, story)];
  // What a file of changes creates is only read while it is played.
  if (actions.some(({ play }) => play !== undefined)) return ofCluster;
  const objects = [manifests.first, ...manifests.applied.values()].flat();
  const written = [objects.map(({ object }) => object), [...manifests.placed.values()], story.cluster?.nodes];
  const containerImages = imagesIn([...written, actions.map(({ patch }) => patch)]);
  const services = objects.filter(({ resource }) => resource === 'services').map(({ object }) => object as Service);
  return [...ofCluster, ...imageWarnings(source, story, containerImages), ...hostWarnings(source, story, services)];
}

function fastForwardWarnings(source: YamlSource, story: Story): Mistake[] {
  const why = story.cluster?.fastForward ? whyNoFastForward(story) : undefined;
  if (why === undefined) return [];
  return [source.mistake(['cluster', 'fastForward'], `has no effect, because ${why}`, 'remove one of the two')];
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
    if (names.has(withoutVersion(entry.image)) || used.some((image) => findEntry([entry], image) === entry)) return [];
    return [
      source.mistake(
        ['cluster', 'images', i, 'image'],
        `no container uses "${entry.image}"`,
        fixFor(entry.image, names),
      ),
    ];
  });
}

function hostWarnings(source: YamlSource, story: Story, objects: readonly Service[]): Mistake[] {
  const services = [...objects.map(({ metadata }) => metadata.name), ...systemServices];
  const joined = allActions(story).flatMap(([, { join }]) => [join ?? []].flat().map(normalizeGroup));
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
    const [host = '', port = target.startsWith('https:') ? '443' : '80'] = textBefore(
      target.replace(/^\w+:\/\//, ''),
      '/',
    ).split(':');
    // A pod of a headless Service has its own name before that of the Service.
    const isKnown = host.split('.', 2).some((name) => services.includes(name));
    const isOutside = outsideAddress(fullNameOf(host)) !== undefined;
    if (isOutside || nodes.includes(host) || isIPv4(host) || host === 'localhost' || host.includes('$')) return [];
    const name = textBefore(host, '.');
    if (!isKnown) return [source.mistake(path, `there is no Service "${host}"`, fixFor(name, services))];
    const ports = portsOf(story, objects, name);
    if (ports.length === 0 || !/^\d+$/.test(port) || ports.includes(Number(port))) return [];
    return [source.mistake(path, `Service "${name}" has no port ${port}`, `use port ${ports.join(' or ')}`)];
  });
}

/** Returns the ports that the Services with a name ever have; none if any port might work. */
function portsOf(story: Story, services: readonly Service[], name: string): number[] {
  const named = services.filter(({ metadata }) => metadata.name === name);
  // Their names resolve to other addresses, where the Service's ports do not matter.
  const isDirect = named.some(({ spec }) => spec?.clusterIP === 'None' || spec?.type === 'ExternalName');
  const patched = allActions(story).flatMap(([, { patch = {} }]) => Object.keys(patch).map(parseObjectName));
  if (isDirect || patched.some((one) => one?.kind.kind === 'Service' && one.name === name)) return [];
  return [...new Set(named.flatMap(({ spec }) => spec?.ports ?? []).map(({ port }) => port))];
}

function fixFor(name: string, known: Iterable<string>): string {
  const close = closestWord(name, known);
  return close === undefined ? 'check the name, or remove it' : `did you mean "${close}"?`;
}
