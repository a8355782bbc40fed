/** The objects of a story as remedies see them, and the places in the story where a remedy's changes belong. */

import { type FieldPath, fieldAt } from '../../../cluster/manifests/field-values.ts';
import type { Manifest } from '../../../cluster/manifests/manifests.ts';
import { deepEqual } from '../../../protocol/deep-equal.ts';
import type { KubernetesObject, Service } from '../../../protocol/objects.ts';
import { learnApplication } from '../../../story/application/learn/learn-application.ts';
import { flowsOf } from '../../../story/application/play/flows.ts';
import { keyOfObject, objectNameOf } from '../../../story/application/play/workloads.ts';
import type { Change } from '../../../story/application/remedies/changes.ts';
import type { DeployedApplication } from '../../../story/application/remedies/patient.ts';
import type { PreparedStory } from '../../../story/prepared-story.ts';
import { objectAt } from '../facts/object-versions.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import { isScaledByStep, type SettingChange } from './setting-change.ts';
import { newManifestAt, ownerOf, type WrittenObject, writtenObjectsOf } from './written-objects.ts';

export class StoryObjects {
  readonly deployed: DeployedApplication;
  readonly #facts: RunFacts;
  readonly #written: ReadonlyMap<string, readonly WrittenObject[]>;
  readonly #stored = new Map<string, Manifest>();

  /** Takes the objects that the story writes as they were stored at a time, with the edits up to then and their defaults. */
  constructor(script: PreparedStory, facts: RunFacts, atMs: number) {
    const written = writtenObjectsOf(script, facts.header?.story?.files ?? new Map());
    this.#facts = facts;
    this.#written = Map.groupBy(written, ({ target }) => keyOfObject(objectNameOf({ object: target })));
    for (const [key, sources] of this.#written) {
      const manifest = sources.find((one) => one.manifest)?.manifest;
      if (manifest === undefined) continue;
      const { kind, metadata } = manifest.object;
      const list = facts.objects.versions.find(kind, metadata.namespace, metadata.name);
      const object = objectAt(list, atMs) ?? list?.last;
      if (object !== undefined) this.#stored.set(key, { ...manifest, object, locate: () => manifest.position });
    }
    this.deployed = deployedOf([...this.#stored.values()]);
  }

  /** Returns where a change belongs; undefined if the story has no place for it, or a step of it decides that field. */
  place(change: Change): SettingChange | undefined {
    if (change.type === 'add') {
      const { value, position } = change;
      const places = [{ source: newManifestAt(position), path: [] }];
      return { owner: ownerOf({ target: value }), names: [], value, isWritten: false, places };
    }
    const key = keyOfObject(change.object);
    const stored = this.#stored.get(key)?.object;
    if (stored === undefined) return undefined;
    if (change.path.join('.') === 'spec.replicas' && isScaledByStep(this.#facts, stored)) return undefined;
    const names = namesOf(stored, change.path);
    const possible = (this.#written.get(key) ?? []).flatMap((source) => {
      const path = pathIn(source.fields, names);
      return path ? [{ source, path, written: fieldAt(source.fields, path) }] : [];
    });
    const writing = possible.filter(({ written }) => written !== undefined);
    // Of several values that the story writes, only the one in force has failed.
    const inForce = writing.filter(({ written }) => deepEqual(written, fieldAt(stored, change.path)));
    // A patch keeps what it does not mention.
    const everywhere = possible.filter((one) => one.source.role !== 'patch' || writing.includes(one));
    const places = change.value === null ? writing : inForce.length > 0 ? inForce : everywhere;
    if (places.length === 0) return undefined;
    return { owner: ownerOf({ target: stored }), names, value: change.value, isWritten: writing.length > 0, places };
  }
}

/** The traffic of a story may enter at any Service. */
function deployedOf(manifests: readonly Manifest[]): DeployedApplication {
  const { application } = learnApplication({ manifests });
  const byKey = new Map(manifests.map((one) => [keyOfObject(objectNameOf(one)), one.object as Service]));
  const entries = application.services.map(({ name, object }) => ({
    service: name,
    port: byKey.get(keyOfObject(object))?.spec.ports?.[0]?.port ?? 0,
    origin: { source: 'guess', detail: 'a Service of the story' } as const,
  }));
  return { manifests, application, flows: flowsOf({ ...application, entries }) };
}

/** Replaces the indexes of a path by the names of their items. */
function namesOf(object: KubernetesObject, path: FieldPath): string[] {
  return path.map((step, i) =>
    typeof step === 'number' ? `[${fieldAt(object, [...path.slice(0, i + 1), 'name'])}]` : step,
  );
}

/** Does the opposite in a manifest or a patch. Returns undefined if that lacks an item. */
function pathIn(fields: object, names: readonly string[]): FieldPath | undefined {
  const path: (string | number)[] = [];
  for (const name of names) {
    const items = (fieldAt(fields, path) ?? []) as readonly { name?: string }[];
    const step = name.startsWith('[') ? items.findIndex((item) => `[${item.name}]` === name) : name;
    if (step === -1) return undefined;
    path.push(step);
  }
  return path;
}
