/** Formats a story as people write it: short values on one line, with comments at the top. */

import { Document, isCollection, isMap, isScalar, isSeq, type Node, Scalar, visit } from 'yaml';
import { yamlOptions } from '../../../cluster/manifests/manifests.ts';
import type { Story } from '../../../story/format/story.ts';
import { writtenStory } from '../../../story/story-addons.ts';

/** Longer values have a line for each part. */
const lineMax = 80;

/** Returns the text of a story's file, with a comment at the top. `folder` is where the file will be. */
export function storyText(story: Story, comment: readonly string[], folder?: string): string {
  const document = new Document(writtenStory(story, folder), { ...yamlOptions, aliasDuplicateObjects: false });
  visit(document, {
    Collection: (_key, node, above) => {
      const depth = above.filter((one) => isMap(one) || isSeq(one)).length;
      const isItem = isSeq(above.at(-1)) && depth === 2;
      const isList = isSeq(node) && depth === 1;
      if (depth === 0 || isItem || isList || JSON.stringify(node).length > lineMax || hasList(node)) return undefined;
      node.flow = true;
      return visit.SKIP;
    },
  });
  const about = document.get('about', true);
  if (isScalar(about) && String(about.value).length > lineMax) about.type = Scalar.BLOCK_FOLDED;
  document.commentBefore = comment.map((line) => ` ${line}`).join('\n');
  return document.toString({ lineWidth: 120 });
}

/** Returns whether a value has a list of maps or lists in it. Their items get lines of their own. */
function hasList(node: unknown): boolean {
  if (isSeq(node)) return node.items.some(isCollection);
  return isMap(node) && node.items.some(({ value }) => hasList(value as Node));
}
