/** Stands for the old OpenAPI document in browsers (`browser` in package.json): the kubectl of the page reads the new ones. */

import { failure } from '../../protocol/kubernetes/status.ts';
import { StatusError } from '../../protocol/rest/status-error.ts';
import type * as Original from './v2.ts';

/** @throws StatusError, which says where the documents are */
export const openApiV2 = (async () => {
  throw new StatusError(failure.badRequest('in a browser, OpenAPI documents are at /openapi/v3 only'));
}) satisfies typeof Original.openApiV2;
