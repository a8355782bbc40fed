/** The output for people: its width and colours, wrapped lines and elapsed times. */

import type pc from 'picocolors';

/** An output for text. */
export interface TextOutput {
  print(text: string): void;
  /** Width in columns. */
  width: number;
  colours: ReturnType<typeof pc.createColors>;
}

/** Formats a time since the start: `2:05.3`, `1:00:00.0`. */
export function formatElapsed(ms: number): string {
  const tenths = Math.floor(ms / 100);
  const seconds = `${String(Math.floor(tenths / 10) % 60).padStart(2, '0')}.${tenths % 10}`;
  const minutes = Math.floor(tenths / 600);
  if (minutes < 60) return `${minutes}:${seconds}`;
  return `${Math.floor(minutes / 60)}:${String(minutes % 60).padStart(2, '0')}:${seconds}`;
}

/** Formats a time to the ms: `0:31.696`. */
export function formatExactly(ms: number): string {
  return formatElapsed(ms) + String(Math.floor(ms) % 100).padStart(2, '0');
}

/** Formats how long something took. Below a second it is in ms: `27.7ms`, `0:01.5`, `2:05.3`. */
export function formatLength(ms: number): string {
  return ms > 0 && ms < 1000 ? `${Number(ms.toPrecision(3))}ms` : formatElapsed(ms);
}

/** Breaks a text at spaces into lines of at most `width`. Only a single longer word exceeds it. */
export function wrap(text: string, width: number): string[] {
  const lines: string[] = [];
  let line = '';
  for (const word of text.split(/\s+/)) {
    if (line !== '' && line.length + 1 + word.length > width) {
      lines.push(line);
      line = word;
    } else line = line === '' ? word : `${line} ${word}`;
  }
  return [...lines, line];
}
