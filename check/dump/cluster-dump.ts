/** A dump: the objects of a running cluster at one moment, with their statuses. */

import { templateOf } from '../../cluster/manifests/pod-templates.ts';
import type { FilePosition } from '../../cluster/manifests/problem.ts';
import { isMirror } from '../../protocol/kubernetes/kinds/core/pod/pod-facts.ts';
import { withMeta } from '../../protocol/kubernetes/meta.ts';
import type { KubernetesObject, Pod } from '../../protocol/objects.ts';
import type { ManifestName } from '../../story/application/application.ts';
import { findRecordedKind, type ImportedRecording, sourceKeyOf } from '../../story/import/recording.ts';

/** Finds the objects of a dump by kind and name. */
export class ClusterDump {
  /** The file or the context that it was read from. */
  readonly source: string;
  readonly recording: ImportedRecording;
  readonly #byKey: ReadonlyMap<string, KubernetesObject>;
  readonly #byKind: ReadonlyMap<string, readonly KubernetesObject[]>;

  constructor(source: string, recording: ImportedRecording, objects = recording.objects.map(withNamespace)) {
    this.source = source;
    this.recording = recording;
    this.#byKey = new Map(objects.map((one) => [sourceKeyOf(nameOfObject(one)), one]));
    this.#byKind = Map.groupBy([...this.#byKey.values()], ({ kind }) => kind);
  }

  /** Whether it says where pods run. Otherwise it is only a list of manifests. */
  get hasPlacedPods(): boolean {
    const isPlaced = (pod: Pod) => templateOf(pod) && pod.spec.nodeName && pod.status?.phase && !isMirror(pod);
    return this.recording.isDump && this.all<Pod>('Pod').some(isPlaced);
  }

  all<T extends KubernetesObject>(kind: string): readonly T[] {
    return (this.#byKind.get(kind) ?? []) as readonly T[];
  }

  find<T extends KubernetesObject>(kind: string, namespace = '', name = ''): T | undefined {
    return this.#byKey.get(sourceKeyOf({ kind, namespace, name })) as T | undefined;
  }

  /** Returns whether a kind was read, even if the cluster has no object of it. */
  has(kind: string): boolean {
    return this.#byKind.has(kind) || this.recording.listedKinds.has(kind);
  }

  positionOf(name: ManifestName): FilePosition {
    return this.recording.positions.get(sourceKeyOf(name)) ?? { file: this.source };
  }

  /** Returns the dump with some objects added or replaced. */
  with(objects: readonly KubernetesObject[]): ClusterDump {
    return new ClusterDump(this.source, this.recording, [...this.#byKey.values(), ...objects]);
  }
}

/** Returns the kind, namespace and name of an object. */
export function nameOfObject({ kind, metadata: { namespace = '', name } }: KubernetesObject): ManifestName {
  return { kind, namespace, name };
}

function withNamespace(object: KubernetesObject): KubernetesObject {
  const isMissing = !object.metadata.namespace && findRecordedKind(object.apiVersion, object.kind)?.namespaced;
  return isMissing ? withMeta(object, { namespace: 'default' }) : object;
}
