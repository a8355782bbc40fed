/** Finds nodes, pods and Services by a part of their name. */

import { useState } from 'preact/hooks';
import type { Selection } from './address-state.ts';
import { showDiagram, subjectOf } from './diagram/diagram-state.ts';
import { focusWhenDrawn } from './focus.ts';
import { diagramPlace, playhead, select } from './viewer.ts';

interface Found {
  readonly name: string;
  readonly kind: string;
  readonly selected: Selection;
}

const foundMax = 12;

/** Draws the field and what it finds. */
export function FindBox() {
  const [text, setText] = useState('');
  const [active, setActive] = useState(0);
  const found = text === '' ? [] : find(text.toLowerCase());
  const choose = (one: Found | undefined) => {
    if (one === undefined) return;
    select(one.selected);
    const subject = diagramPlace.value && subjectOf(one.selected);
    if (subject !== undefined) showDiagram(subject);
    setText('');
    focusWhenDrawn(subject === undefined ? '.panel' : '.diagram');
  };
  const handleKey = (event: KeyboardEvent) => {
    if (event.key === 'ArrowDown') setActive(Math.min(active + 1, found.length - 1));
    else if (event.key === 'ArrowUp') setActive(Math.max(0, active - 1));
    else if (event.key === 'Enter') choose(found[active]);
    else if (event.key === 'Escape') setText('');
    else return;
    event.preventDefault();
  };
  return (
    <div class="find">
      <input
        id="find"
        type="search"
        // biome-ignore lint/a11y/noRedundantRoles: it is a combobox without a datalist
        role="combobox"
        list={undefined}
        aria-label="Find"
        aria-expanded={found.length > 0}
        aria-controls="found"
        placeholder="Find"
        title="Find a pod, node or Service (/)"
        autocomplete="off"
        value={text}
        onInput={(event) => {
          setText(event.currentTarget.value);
          setActive(0);
        }}
        onKeyDown={handleKey}
      />
      {text !== '' && (
        <div id="found" role="listbox">
          {found.length === 0 && <p role="status">No pod, node or Service has this name at this time.</p>}
          {found.map((one, i) => (
            <button
              type="button"
              key={`${one.kind} ${one.name}`}
              role="option"
              tabIndex={-1}
              aria-selected={i === active}
              onClick={() => choose(one)}
            >
              {one.name} <span>{one.kind}</span>
            </button>
          ))}
        </div>
      )}
    </div>
  );
}

function find(text: string): Found[] {
  const { nodes, pods, services } = playhead.snapshot;
  const found: Found[] = [];
  for (const { key } of services.values())
    if (key.includes(text)) found.push({ name: key, kind: 'Service', selected: { is: 'service', key } });
  for (const { name } of nodes.values())
    if (name.includes(text)) found.push({ name, kind: 'node', selected: { is: 'node', name } });
  for (const { id, name, node } of pods.values()) {
    if (found.length >= foundMax) break;
    if (name.includes(text)) found.push({ name, kind: `pod on ${node || 'no node'}`, selected: { is: 'pod', id } });
  }
  return found.slice(0, foundMax);
}
