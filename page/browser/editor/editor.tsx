/** The editor: the story that is played, its manifests, and other files for the cluster. */

import { useEffect, useState } from 'preact/hooks';
import { togglePart } from '../page-parts.tsx';
import { selection } from '../viewer.ts';
import { doMainAction, FileActions } from './file-actions.tsx';
import { FileTabs } from './file-tabs.tsx';
import { MistakeList } from './mistake-list.tsx';
import { changeFile, isFolded, isOpen, openFiles, showFile, shownFile } from './open-files.ts';
import { openStory } from './story-files.ts';
import { beginChecks, mistakes, suggest } from './text-checks.ts';
import { type CursorPosition, TextField } from './text-field.tsx';

/** Draws the editor. */
export function Editor() {
  const [place, setPlace] = useState<CursorPosition | undefined>(undefined);
  useEffect(openStory, []);
  useEffect(() => {
    isOpen.value = true;
    return () => (isOpen.value = false);
  }, []);
  useEffect(beginChecks, []);
  useEffect(foldForSelection, []);
  const shown = shownFile.value;
  const handleKey = (event: KeyboardEvent) => {
    if (shown === undefined || !(event.ctrlKey || event.metaKey) || !['s', 'Enter'].includes(event.key)) return;
    event.preventDefault();
    doMainAction(shown);
  };
  return (
    <section class={isFolded.value ? 'editor folded' : 'editor'} aria-label="Editor" onKeyDown={handleKey}>
      <header>
        <FileTabs />
        <button type="button" class="close" aria-label="Close the editor" onClick={() => togglePart('Editor', false)}>
          ✕
        </button>
      </header>
      {openFiles.value.map(({ name, text }) => (
        // Only the text field knows how to undo, so it stays as long as its file is open.
        <div key={name} class="file" hidden={name !== shown?.name}>
          <TextField
            name={name}
            text={text}
            mistakes={name === shown?.name ? mistakes.value.filter(({ file }) => file === name) : []}
            isShown={name === shown?.name}
            place={name === shown?.name ? place : undefined}
            change={(changed) => changeFile(name, { text: changed, isEdited: true })}
            suggest={suggest}
          />
        </div>
      ))}
      <MistakeList
        mistakes={mistakes.value}
        show={({ file, line = 1, column = 1 }) => {
          showFile(file);
          setPlace({ line, column });
        }}
      />
      {shown !== undefined && <FileActions file={shown} />}
    </section>
  );
}

/** Makes room for the panel when something on the stage is selected. Returns a function that ends it. */
function foldForSelection(): () => void {
  const before = selection.peek();
  return selection.subscribe((selected) => {
    if (selected !== undefined && selected !== before) isFolded.value = true;
  });
}
