/** A text field for YAML: the browser's own, with lines, colours, completion and mistakes around it. */

import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { FoundMistake } from '../../editing/editing-requests.ts';
import type { SuggestedWord } from '../../editing/manifest-words.ts';
import type { Suggestions } from '../../editing/suggested-words.ts';
import { WordList, walkWords } from '../terminal/word-list.tsx';
import {
  breakLine,
  indentLines,
  outdentLines,
  type TextEdit,
  type TextRange,
  takeWord,
  toggleComment,
} from './text-edits.ts';
import { TextLayer } from './text-layer.tsx';

const noWords: Suggestions = { from: 0, indent: 0, words: [] };

/** A place in a text, from 1. */
export interface CursorPosition {
  readonly line: number;
  readonly column: number;
}

interface TextFieldProps {
  readonly name: string;
  readonly text: string;
  readonly mistakes: readonly FoundMistake[];
  readonly isShown: boolean;
  /** The place to go to, once it changes. */
  readonly place: CursorPosition | undefined;
  change(text: string): void;
  suggest(text: string, at: number): Promise<Suggestions>;
}

/** Draws the field. */
export function TextField({ name, text, mistakes, isShown, place, change, suggest }: TextFieldProps) {
  const field = useRef<HTMLTextAreaElement>(null);
  const [offered, setOffered] = useState(noWords);
  const [active, setActive] = useState(0);
  /** After Escape, Tab leaves the field, for those who use the page by keys. */
  const leavesByTab = useRef(false);
  useLayoutEffect(() => {
    if (isShown) field.current?.focus({ preventScroll: true });
  }, [isShown]);
  useLayoutEffect(() => {
    if (place !== undefined && field.current !== null) showPlace(field.current, place);
  }, [place]);

  const range = (): TextRange => ({ from: field.current?.selectionStart ?? 0, to: field.current?.selectionEnd ?? 0 });
  const offer = async (isAsked: boolean) => {
    const asked = field.current!;
    const { value, selectionStart } = asked;
    const suggestions = await suggest(value, selectionStart);
    if (asked.value !== value || asked.selectionStart !== selectionStart) return;
    const typed = value.slice(suggestions.from, selectionStart);
    const isDone = suggestions.words.some((word) => word.text === typed);
    setOffered(isAsked || (typed !== '' && !isDone) ? suggestions : noWords);
    setActive(0);
  };
  const edit = (made: TextEdit) => {
    applyEdit(field.current!, made);
    setOffered(noWords);
  };
  const choose = (word: SuggestedWord) => {
    const { from, to } = range();
    const rest = text.slice(to).split('\n', 1)[0] ?? '';
    // What follows the word may be there already.
    edit(takeWord({ from: offered.from, to }, offered.indent, rest.trim() === '' ? word : { text: word.text }));
    if (word.opens !== undefined && from === to) void offer(true);
  };
  const handleKey = (event: KeyboardEvent) => {
    if (event.isComposing) return;
    const { key, shiftKey } = event;
    const isCommand = event.ctrlKey || event.metaKey;
    const isOffered = offered.words.length > 0;
    if (isCommand && key === '/') edit(toggleComment(text, range()));
    else if (event.ctrlKey && key === ' ') void offer(true);
    else if (isCommand || event.altKey) return;
    else if (isOffered && (key === 'ArrowDown' || key === 'ArrowUp'))
      setActive(walkWords(key, active, offered.words.length)!);
    else if (isOffered && (key === 'Enter' || (key === 'Tab' && !shiftKey))) choose(offered.words[active]!);
    else if (isOffered && key === 'Escape') setOffered(noWords);
    else if (key === 'Tab' && !leavesByTab.current) edit((shiftKey ? outdentLines : indentLines)(text, range()));
    else if (key === 'Enter') edit(breakLine(text, range()));
    else {
      leavesByTab.current = key === 'Escape' || (leavesByTab.current && ['Tab', 'Shift'].includes(key));
      return;
    }
    event.preventDefault();
    event.stopPropagation();
  };
  const lines = text.split('\n').length;
  const before = text.slice(0, offered.from).split('\n');
  return (
    <div class="text-field">
      <pre class="numbers" aria-hidden="true">
        {Array.from({ length: lines }, (_, i) => i + 1).join('\n')}
      </pre>
      <div class="text">
        <TextLayer text={text} mistakes={mistakes} />
        <textarea
          ref={field}
          value={text}
          aria-label={name}
          aria-autocomplete="list"
          aria-controls="suggestions"
          aria-activedescendant={offered.words.length > 0 ? `suggestions-${active}` : undefined}
          autocomplete="off"
          autocapitalize="off"
          autocorrect="off"
          spellcheck={false}
          wrap="off"
          onInput={({ currentTarget, inputType }) => {
            change(currentTarget.value);
            if (inputType === 'insertText') void offer(false);
            else setOffered(noWords);
          }}
          onKeyDown={handleKey}
          onBlur={() => setOffered(noWords)}
        />
        {offered.words.length > 0 && (
          <div class="suggestions" style={{ top: `${before.length}lh`, left: `${before.at(-1)!.length}ch` }}>
            <WordList id="suggestions" words={offered.words} active={active} choose={choose} />
          </div>
        )}
      </div>
    </div>
  );
}

/** Changes the text as if it was typed, so that the browser can undo it. */
function applyEdit(field: HTMLTextAreaElement, { from, to, insert, selected }: TextEdit): void {
  field.setSelectionRange(from, to);
  // No other way of changing a text field can be undone.
  if (insert === '' && from !== to) document.execCommand('delete');
  else document.execCommand('insertText', false, insert);
  field.setSelectionRange(selected.from, selected.to);
}

function showPlace(field: HTMLTextAreaElement, { line, column }: CursorPosition): void {
  const at =
    field.value
      .split('\n')
      .slice(0, line - 1)
      .join('\n').length +
    (line > 1 ? 1 : 0) +
    column -
    1;
  field.focus({ preventScroll: true });
  field.setSelectionRange(at, at);
  const { height } = field.getBoundingClientRect();
  const lineHeight = height / Math.max(1, field.value.split('\n').length);
  field.closest('.text-field')?.scrollTo({ top: Math.max(0, (line - 4) * lineHeight), left: 0 });
}
