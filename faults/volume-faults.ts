/** The faults of a pod's volumes: they are full, or a file in them is damaged. */

import type { Engine } from '../engine/engine.ts';
import { pathsInContainer } from '../kernel/files/mounts.ts';
import { attributesKey, type ContentEdit, type FileTable } from '../protocol/files/changes.ts';
import type { PagedFile } from '../protocol/files/file-content.ts';
import { pageAt, pageBytes, pagesOf, storedOffset } from '../protocol/files/pages.ts';
import type { ContainerInput, VolumeDamage, VolumesFill } from '../protocol/messages/container.ts';
import {
  cloudVolumesFile,
  isFolder,
  isInCloud,
  nodeFoldersFile,
  podVolumesFile,
} from '../protocol/messages/volume-files.ts';
import { storedVolumes } from '../protocol/messages/volume-log.ts';
import { StarPattern } from '../protocol/star-pattern.ts';
import { injectWhenAlive, messageContent } from './actor-faults.ts';
import { affectContainers, containerInputOf, matchPods, type PodContainers } from './container-faults.ts';
import { type ActiveFault, activeFaultOn, type FaultContext } from './fault-context.ts';
import type { fileDamages } from './fault-definition.ts';
import { FaultError } from './fault-error.ts';
import type { PodTarget } from './fault-target.ts';

/** A file with data, and where it is kept. */
interface StoredFile {
  readonly keeper: string;
  readonly volume: string;
  readonly path: string;
  /** Its path in a container. */
  readonly shownPath: string;
  readonly content: PagedFile;
  readonly attributes: string | undefined;
}

/** Fills the volumes of pods. All containers of a pod notice that, even if the target names one. */
export function fillVolumes(context: FaultContext, target: PodTarget): ActiveFault {
  const pods = matchPods(context, target);
  const faults = pods.flatMap((pod) => {
    const volumes = [...volumesOf(context.engine, pod).keys()];
    const begin = messageContent<VolumesFill>('volumes.fill', { volumes });
    const end = messageContent<VolumesFill>('volumes.fill', {});
    return volumes.length === 0 ? [] : pod.all.map((one) => [one, { begin, end, isCumulative: true }] as const);
  });
  return faults.length > 0 ? affectContainers(context, faults) : withoutEffect(pods, 'no volume is mounted');
}

/** Damages one file in the volumes of each pod. The targets name the files and the places. @throws FaultError */
export function damageFiles(
  context: FaultContext,
  target: PodTarget,
  { damage = 'flip', file: pattern }: { readonly damage?: (typeof fileDamages)[number]; readonly file?: string },
): ActiveFault {
  const { engine, random } = context;
  const pods = matchPods(context, target);
  const isMeant = new StarPattern(pattern?.replace(/^(?![*/])/, '*/') ?? '*');
  const candidates = pods.map((pod) => filesOf(engine, pod).filter(({ shownPath }) => isMeant.test(shownPath)));
  const details = candidates.flatMap((files) => {
    const file = files[Math.floor(random() * files.length)];
    if (file === undefined) return [];
    const { keeper, volume, path, shownPath, content, attributes } = file;
    const at = storedOffset(content, Math.floor(random() * content.storedBytes));
    const bit = Math.floor(random() * 8);
    const edit: ContentEdit = damage === 'flip' ? flipOf(content, at, bit) : { do: 'resize', size: at };
    injectWhenAlive<VolumeDamage>(engine, keeper, 'volume.damage', { volume, change: { ...edit, path, attributes } });
    return `${shownPath} ${damage === 'flip' ? `has bit ${bit} flipped` : 'is cut off'} at offset ${at}`;
  });
  if (details.length === 0)
    return withoutEffect(pods, pattern === undefined ? 'no file has data' : `no file with data matches ${pattern}`);
  return { ...activeFaultOn(details), detail: details.join(', ') };
}

function withoutEffect(pods: readonly PodContainers[], why: string): ActiveFault {
  const containers = pods.flatMap(({ meant }) => meant);
  return { ...activeFaultOn(containers), affectedCount: () => 0, ...(containers.length > 0 && { detail: why }) };
}

function flipOf(content: PagedFile, at: number, bit: number): ContentEdit {
  const byte = pageAt(content, Math.floor(at / pageBytes)).charCodeAt(at % pageBytes);
  return { do: 'write', at, bytes: String.fromCharCode(byte ^ (1 << bit)) };
}

/** Returns the volumes that the containers of a target mount, each with those containers. */
function volumesOf(engine: Engine, { meant }: PodContainers): Map<string, ContainerInput[]> {
  const volumes = new Map<string, ContainerInput[]>();
  for (const input of meant.flatMap((address) => containerInputOf(engine, address) ?? []))
    for (const volume of Object.values(input.config.volumes ?? {}))
      volumes.set(volume, [input, ...(volumes.get(volume) ?? [])]);
  return volumes;
}

/** Reads the disks of the keepers, which are there even without power. @throws FaultError */
function filesOf(engine: Engine, pod: PodContainers): StoredFile[] {
  return [...volumesOf(engine, pod)].flatMap(([volume, inputs]) => {
    const [keeper, log] = keeperOf(engine, inputs[0] as ContainerInput, volume);
    const table: FileTable = storedVolumes(engine.inspectActor(keeper)?.disk[log] ?? [])[volume] ?? {};
    return Object.entries(table).flatMap(([path, stored]) => {
      const [shownPath] = inputs.flatMap(({ config }) => pathsInContainer(config, volume, path));
      if (shownPath === undefined || path.endsWith('\0')) return [];
      const content = pagesOf(stored);
      const attributes = table[attributesKey(path)] as string | undefined;
      return content.storedBytes === 0 ? [] : { keeper, volume, path, shownPath, content, attributes };
    });
  });
}

/** Returns the actor that keeps a volume, and the file of its disk that has it. @throws FaultError */
function keeperOf(engine: Engine, { pause, runtime }: ContainerInput, volume: string): [string, string] {
  if (!isFolder(volume)) return [pause, podVolumesFile];
  if (!isInCloud(volume)) return [runtime, nodeFoldersFile];
  const cloud = engine.actors().find((address) => engine.summarizeActor(address)?.kind === 'cloud');
  if (cloud !== undefined) return [cloud, cloudVolumesFile];
  const what = 'the cloud keeps a volume of this pod, and does not run on the host of its node';
  throw new FaultError('fault.whom', what, 'use a local volume, or a cluster in one process');
}
