/** Stands for OpenAPI documents as protobuf in browsers (`browser` in package.json): the kubectl of the page reads JSON. */

import { failure } from '../../../protocol/kubernetes/status.ts';
import { StatusError } from '../../../protocol/rest/status-error.ts';
import type * as V2 from './v2-message.ts';
import type * as V3 from './v3-message.ts';

async function refuse(): Promise<never> {
  throw new StatusError(failure.badRequest('protobuf is not supported in a browser'));
}

export const encodeV2 = refuse satisfies typeof V2.encodeV2;
export const encodeV3 = refuse satisfies typeof V3.encodeV3;
