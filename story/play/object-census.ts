/** Remembers the names and labels of all objects that a run has had or has asked for, also after they are gone. */

import { deepEqual } from '../../protocol/deep-equal.ts';
import { appendTo } from '../../protocol/multimap.ts';
import type { KubernetesObject, Labels } from '../../protocol/objects.ts';
import type { ObjectWrite } from '../invariants/cluster/stored-objects.ts';

/** What selects an object. An object whose labels have changed has several. */
export interface ObjectIdentity {
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string | undefined;
    readonly labels?: Labels | undefined;
  };
}

/** Tells an object that is gone or was refused from one that a story has misspelled. It only observes. */
export class ObjectCensus {
  private readonly byResource = new Map<string, ObjectIdentity[]>();

  /** Returns the identities of a resource, which is named with its group. */
  of(resource: string): readonly ObjectIdentity[] {
    return this.byResource.get(resource) ?? [];
  }

  /** Returns whether any object of any resource passes a test. */
  some(isMeant: (identity: ObjectIdentity) => boolean): boolean {
    return [...this.byResource.values()].some((identities) => identities.some(isMeant));
  }

  /** Handles the next write that etcd has committed. */
  handleWrite({ resource, now, before }: ObjectWrite): void {
    if (now === undefined) return;
    if (before === undefined || !hasSameLabels(now, before)) this.add(resource, now);
  }

  /** Adds an object, and the pods that it asks for. */
  add(resource: string, object: ObjectIdentity): void {
    const { name, namespace, labels } = object.metadata;
    appendTo(this.byResource, resource, { kind: object.kind, metadata: { name, namespace, labels } });
    const ofPods = podLabelsOf(object);
    if (ofPods !== undefined) this.add('pods', { kind: 'Pod', metadata: { name, namespace, labels: ofPods } });
  }
}

function hasSameLabels(a: KubernetesObject, b: KubernetesObject): boolean {
  return deepEqual(a.metadata.labels, b.metadata.labels) && deepEqual(podLabelsOf(a), podLabelsOf(b));
}

/** The part of a workload that leads to the labels of its pods. */
interface Workload {
  readonly spec?: {
    readonly template?: { readonly metadata?: { readonly labels?: Labels } };
    readonly jobTemplate?: Workload;
  };
}

function podLabelsOf(object: object): Labels | undefined {
  const { spec } = object as Workload;
  return (spec?.jobTemplate?.spec ?? spec)?.template?.metadata?.labels;
}
