/** Stands for the old OpenAPI document in browsers (`browser` in package.json): the kubectl of the page reads the new ones. */

import { failure } from '../../protocol/kubernetes/status.ts';
import { StatusError } from '../../protocol/rest/status-error.ts';

/** @throws StatusError, which says where the documents are */
export async function openApiV2(): Promise<never> {
  throw new StatusError(failure.badRequest('in a browser, OpenAPI documents are at /openapi/v3 only'));
}
