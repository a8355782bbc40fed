/**
 * The state of a run in memory: the run can go back to it any number of times, and then does the same again.
 *
 * A run is plain data that is reachable from its engine. This remembers what each object holds, and writes it back into
 * the same objects, so that everything that knows them sees the earlier state. `#private` fields and the variables of
 * functions cannot be reached: they must not change, except caches. A function can `keep` its state instead. For a
 * WeakMap, use `SavableWeakMap`.
 */

import { Envelope } from './core/envelope.ts';
import { type SavedObject, SavesItself } from './saves-itself.ts';

/** The fields of requests and actors whose values never change, although another value may take their place. */
const constantFields: readonly string[] = ['body', 'chartState'];

const keptByEngine = new WeakMap<object, object[]>();

/** Returns the objects that only functions of a run know. They are a root of its state. */
export function keptOf(engine: object): object[] {
  return keptByEngine.getOrInsert(engine, []);
}

/** Returns an object that only a function will know, and adds it to the state of a run. */
export function keep<State extends object>(engine: object, state: State): State {
  keptOf(engine).push(state);
  return state;
}

/** Saves an object, and adds all that it holds to `held`. */
type SaveObject = (object: object, held: unknown[]) => SavedObject;

/** The state of all objects that are reachable from some roots. */
export class SavedState {
  readonly #saved: SavedObject[] = [];

  /**
   * Saves the present state. `constants` never change, nor does what is only reachable through them. The same holds for
   * messages, API objects, and the states of statecharts.
   */
  constructor(roots: readonly object[], constants: Iterable<object> = []) {
    const known = new Set<unknown>(constants);
    const waiting: unknown[] = [...roots];
    while (waiting.length > 0) {
      const value = waiting.pop();
      if (typeof value !== 'object' || value === null || known.has(value) || isConstant(value)) continue;
      known.add(value);
      this.#saved.push(saverOf(value)(value, waiting));
    }
  }

  /** Takes all objects back to this state. */
  restore(): void {
    for (const saved of this.#saved) saved.restore();
  }

  /** Frees what it has outside the heap, such as real processes. It cannot be restored afterwards. */
  release(): void {
    for (const saved of this.#saved) saved.release?.();
  }
}

/** Returns whether an object is a message or an API object. Those never change. */
function isConstant(object: object): boolean {
  return object instanceof Envelope || 'metadata' in object;
}

function saverOf(object: object): SaveObject {
  if (Array.isArray(object)) return saveList as SaveObject;
  if (object instanceof Map) return saveMap as SaveObject;
  if (object instanceof Set) return saveSet as SaveObject;
  if (object instanceof SavesItself) return () => object.save();
  return ArrayBuffer.isView(object) ? (saveNumbers as SaveObject) : saveFields;
}

// What has not changed is not written again: it may be frozen by now, and most of it never changes.

function saveFields(object: object, held: unknown[]): SavedObject {
  const fields = object as Record<string, unknown>;
  const names = Object.keys(fields);
  const values = Object.values(fields);
  for (const [i, value] of values.entries()) if (!constantFields.includes(names[i] as string)) held.push(value);
  return {
    restore: () => {
      const present = Object.keys(fields);
      // The order counts, too: the fields from the first difference on are added again.
      let same = 0;
      while (same < present.length && present[same] === names[same]) same++;
      for (let i = present.length - 1; i >= same; i--) delete fields[present[i] as string];
      for (let i = 0; i < names.length; i++) {
        const name = names[i] as string;
        if (i >= same || !Object.is(fields[name], values[i])) fields[name] = values[i];
      }
    },
  };
}

function saveList(list: unknown[], held: unknown[]): SavedObject {
  const items = list.slice();
  for (const item of items) held.push(item);
  return {
    restore: () => {
      if (list.length !== items.length) list.length = items.length;
      for (let i = 0; i < items.length; i++) if (list[i] !== items[i]) list[i] = items[i];
    },
  };
}

function saveMap(map: Map<unknown, unknown>, held: unknown[]): SavedObject {
  const keys = [...map.keys()];
  const values = [...map.values()];
  for (let i = 0; i < keys.length; i++) held.push(keys[i], values[i]);
  return {
    restore: () => {
      if (map.size === keys.length && (map.size === 0 || (yields(map.keys(), keys) && yields(map.values(), values))))
        return;
      map.clear();
      for (let i = 0; i < keys.length; i++) map.set(keys[i], values[i]);
    },
  };
}

/** Returns whether an iterator yields the items in their order. It has as many. */
function yields(iterator: Iterable<unknown>, items: readonly unknown[]): boolean {
  let i = 0;
  for (const item of iterator) if (item !== items[i++]) return false;
  return true;
}

function saveSet(set: Set<unknown>, held: unknown[]): SavedObject {
  const values = [...set];
  for (const value of values) held.push(value);
  return {
    restore: () => {
      if (set.size === values.length && yields(set, values)) return;
      set.clear();
      for (const value of values) set.add(value);
    },
  };
}

function saveNumbers({ buffer, byteOffset, byteLength }: ArrayBufferView): SavedObject {
  const bytes = new Uint8Array(buffer, byteOffset, byteLength);
  const saved = bytes.slice();
  return { restore: () => bytes.set(saved) };
}
