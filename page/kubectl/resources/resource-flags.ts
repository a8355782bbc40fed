/** The flags with which verbs choose objects: files, selectors and namespaces. */

import { booleanFlag, listFlag, numberFlag, textFlag } from '../../../protocol/kubernetes/kubectl/flags.ts';

/** `-f`, `-k` and `-R`. */
export const fileFlags = { filename: listFlag('f'), kustomize: textFlag('k'), recursive: booleanFlag('R') };

/** `-l`. */
export const selectorFlag = { selector: textFlag('l') };

/** Everything with which `get` and `describe` choose objects. */
export const selectionFlags = {
  ...fileFlags,
  ...selectorFlag,
  'all-namespaces': booleanFlag('A'),
  'chunk-size': numberFlag(500),
};
