/** Parts of the page that only some runs offer, such as a terminal. Each is loaded when it is first shown. */

import { computed, signal } from '@preact/signals';
import type { ComponentType } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { narrowPage } from './element-size.ts';
import type { PagePart } from './page-part.ts';
import { closeSheet } from './panel/sheet.tsx';

const parts = signal<readonly PagePart[]>([]);
/** By their names, whether the parts are open that the viewer has opened or closed. */
const choices = signal<Readonly<Record<string, boolean>>>({});
const offered = computed(() => parts.value.filter((part) => part.isOffered()));

function isPartOpen(name: string): boolean {
  return choices.value[name] ?? parts.value.find((part) => part.name === name)?.isOpenAtFirst ?? false;
}

/** Tells the page which parts there are. */
export function offerParts(all: readonly PagePart[]): void {
  parts.value = all;
}

/** Opens or closes a part by its name; without `isOpen` the other way round. */
export function togglePart(name: string, isOpen = !isPartOpen(name)): void {
  const isBeside = parts.value.some((part) => part.name === name && part.place === 'dock');
  // On a phone both lie over the stage, and what was opened last is what the viewer wants to see.
  if (isOpen && isBeside && narrowPage.matches) closeSheet();
  choices.value = { ...choices.value, [name]: isOpen };
}

/** Returns the keys that open and close parts, each with what it does. */
export function partKeys(): Readonly<Record<string, readonly [about: string, act: () => unknown]>> {
  const keys = offered.value.flatMap(({ name, key }) => {
    return name === undefined || key === undefined ? [] : [[key, [name, () => togglePart(name)]] as const];
  });
  return Object.fromEntries(keys);
}

/** Draws the buttons for the parts that open and close. */
export function PartButtons() {
  return (
    <>
      {offered.value.map(({ name, key }) => {
        if (name === undefined) return null;
        const title = key === undefined ? name : `${name} (${key})`;
        const isOpen = isPartOpen(name);
        return (
          <button type="button" key={name} aria-pressed={isOpen} title={title} onClick={() => togglePart(name)}>
            {name}
          </button>
        );
      })}
    </>
  );
}

/** Draws the open parts of a place. */
export function PageParts({ place }: { place: PagePart['place'] }) {
  const shown = offered.value.filter((part) => {
    return part.place === place && (part.name === undefined || isPartOpen(part.name));
  });
  if (shown.length === 0) return null;
  const drawn = shown.map((part) => <LoadedPart key={parts.value.indexOf(part)} part={part} />);
  return <div class={`${place}-parts`}>{drawn}</div>;
}

function LoadedPart({ part }: { part: PagePart }) {
  const [loaded, setLoaded] = useState<{ readonly View: ComponentType } | 'failed' | undefined>(undefined);
  useEffect(() => {
    part.load().then(
      (View) => setLoaded({ View }),
      () => setLoaded('failed'),
    );
  }, [part]);
  if (loaded === undefined) return null;
  if (loaded === 'failed') return <p role="alert">This part of the page failed to load. Reload the page.</p>;
  return <loaded.View />;
}
