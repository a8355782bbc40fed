/** The type of the patches that users write. */

import type { PatchType } from '../../messages/api.ts';
import { findResource } from '../resources.ts';

/** Returns the type for a resource: a strategic merge patch, as in kubectl, or for a custom kind a JSON merge patch. */
export function patchTypeFor(resource: string): PatchType {
  return findResource(resource) === undefined ? 'merge' : 'strategic';
}
