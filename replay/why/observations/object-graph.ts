/** How closely the objects of a run are related: by the names and selectors in their fields, and by what is said of them. */

import { isJsonObject } from '../../../protocol/json-object.ts';
import { addToSet } from '../../../protocol/multimap.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import { type Observation, subjectOf, weights } from './observation.ts';
import { controlPlane } from './process-observations.ts';

/** Nothing is related through more references than this. */
export const distanceMax = 4;
/** The distance of a step to or from what many objects share: a node, a namespace, the control plane. */
const sharedDistance = 2;
/** Names that every namespace has. */
const commonNames = ['default', 'kubernetes', 'kube-root-ca.crt', 'kube-system'];

/** The subjects of a run, and the references between them. It knows no kind's fields, only the API's conventions. */
export class ObjectGraph {
  readonly #byName = new Map<string, Set<string>>();
  /** By `NAMESPACE KEY=VALUE` of a label of their pods. */
  readonly #byLabel = new Map<string, Set<string>>();
  readonly #neighbours = new Map<string, Set<string>>();

  constructor(facts: RunFacts, observations: readonly Observation[]) {
    const objects = facts.objects.versions.all.flatMap(({ last, versions }) => {
      const subject = subjectOf(facts, last);
      return [...new Set([versions[0]?.value ?? last, last])].map((object) => ({ subject, object }));
    });
    for (const { subject, object } of objects) this.#index(subject, object);
    for (const { subject, object } of objects) {
      const { metadata, ...fields } = object;
      const { namespace = '', ownerReferences } = metadata;
      this.#linkFields(subject, namespace, { ...fields, ownerReferences, status: undefined });
      // A namespace depends on what is in it, but not the other way round.
      if (namespace !== '') addToSet(this.#neighbours, `/namespace/${namespace}`, subject);
    }
    for (const { subject, text, weight, code } of observations)
      if (subject !== controlPlane && (weight >= weights.problem || code === 'call'))
        this.#link(subject, this.mentionedIn(text));
  }

  /** Returns the subjects whose objects a text names. */
  mentionedIn(text: string): string[] {
    const words = text.match(/[a-z0-9][a-z0-9.-]*/g) ?? [];
    const names = words.flatMap((word) => [word.replace(/\.$/, ''), word.split('.')[0] ?? '']);
    return [...new Set(names.flatMap((name) => [...(this.#byName.get(name) ?? [])]))];
  }

  /** Returns whether a subject refers to another, or another to it. */
  hasReferences(subject: string): boolean {
    return [...(this.#neighbours.get(subject) ?? [])].some((other) => other !== subject);
  }

  /** Returns the distance of each related subject from the nearest of some. */
  distancesFrom(subjects: readonly string[]): Map<string, number> {
    const distances = new Map([[controlPlane, sharedDistance]]);
    for (const subject of subjects) distances.set(subject, 0);
    for (let distance = 0; distance < distanceMax; distance++)
      for (const [subject] of [...distances].filter(([, one]) => one === distance))
        for (const other of this.#neighbours.get(subject) ?? []) {
          const isShared = isSharedSubject(other) || (distance > 0 && isSharedSubject(subject));
          const next = distance + (isShared ? sharedDistance : 1);
          if (next < (distances.get(other) ?? distanceMax + 1)) distances.set(other, next);
        }
    return distances;
  }

  #index(subject: string, { kind, metadata: { name, namespace, labels = {} } }: KubernetesObject): void {
    if (!commonNames.includes(name)) addToSet(this.#byName, name, subject);
    if (kind !== 'Pod') return;
    for (const [key, value] of Object.entries(labels)) addToSet(this.#byLabel, `${namespace} ${key}=${value}`, subject);
    addToSet(this.#byLabel, `${namespace}`, subject);
  }

  /** Follows each field whose name ends in `name`, `host` or `selector`. */
  #linkFields(subject: string, namespace: string, part: object): void {
    const meant = 'namespace' in part ? String(part.namespace) : namespace;
    for (const [key, value] of Object.entries(part)) {
      if (typeof value === 'string' && /(name|host)$/i.test(key) && !('image' in part)) {
        const named = [...(this.#byName.get(value) ?? [])];
        this.#link(
          subject,
          named.filter((other) => other.startsWith(`${meant}/`) || other.startsWith('/')),
        );
      } else if (isJsonObject(value) && /^(podS|s)elector$/.test(key))
        this.#link(subject, this.#select(namespace, value));
      else if (typeof value === 'object' && value !== null) this.#linkFields(subject, namespace, value);
    }
  }

  #select(namespace: string, { matchLabels, matchExpressions, ...plain }: Record<string, unknown>): string[] {
    const keys = Object.entries(matchLabels ?? plain).map(([key, value]) => `${namespace} ${key}=${value}`);
    const first = this.#byLabel.get(keys[0] ?? namespace) ?? [];
    return [...first].filter((subject) => keys.every((key) => this.#byLabel.get(key)?.has(subject)));
  }

  #link(subject: string, others: readonly string[]): void {
    for (const other of others) {
      addToSet(this.#neighbours, subject, other);
      addToSet(this.#neighbours, other, subject);
    }
  }
}

/** Returns whether many unrelated workloads refer to a subject. */
export function isSharedSubject(subject: string): boolean {
  return subject.startsWith('/node/') || subject.startsWith('/namespace/');
}
