/** Answers the requests of the page's editor. */

import { decodeTextFile } from '../../cluster/manifests/text-file.ts';
import { FileError } from '../../protocol/text/file-error.ts';
import type { Mistake } from '../../protocol/text/input-error.ts';
import { checkManifests, checkStory } from './checked-texts.ts';
import type { EditingAnswer, EditingRequest, ReadFiles, ReadTextFile } from './editing-requests.ts';
import { suggestWords } from './suggested-words.ts';

/** Returns the answer; undefined for requests that are not the editor's. */
export function answerEditing(request: unknown): EditingAnswer | undefined {
  const asked = request as EditingRequest;
  if (asked.do === 'suggest') return suggestWords(asked.text, asked.at);
  if (asked.do === 'read-files') return readFiles(asked.files);
  if (asked.do !== 'check') return undefined;
  const { story, manifests = {} } = asked;
  const checked = checkManifests(manifests);
  return { ...checked, mistakes: [...(story === undefined ? [] : checkStory(story)), ...checked.mistakes] };
}

function readFiles(files: Readonly<Record<string, Uint8Array>>): ReadFiles {
  const read: ReadTextFile[] = [];
  const mistakes: Mistake[] = [];
  for (const [name, bytes] of Object.entries(files)) {
    try {
      const text = decodeTextFile(name, [bytes]).replaceAll('\r\n', '\n');
      read.push({ name, text, isStory: isStory(text) });
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      mistakes.push({ file: name, what: error.what, fix: error.fix });
    }
  }
  return { files: read, mistakes };
}

/** Returns whether a text is a story: it has no kind, and a field that only stories have. */
function isStory(text: string): boolean {
  return !/^["']?(apiVersion|kind)\b/m.test(text) && /^(cluster|manifests|traffic|story|expect):/m.test(text);
}
