/** A path of Troupe's own beside those of kube-apiserver. It answers while no API server runs, and only administrators. */

import { failure } from '../../protocol/kubernetes/status.ts';
import type { HttpRequest, HttpResponse } from '../../protocol/rest/http.ts';
import { encodeStatus } from '../../protocol/rest/responses.ts';
import { StatusError } from '../../protocol/rest/status-error.ts';
import type { Authenticate } from '../authentication/authentication.ts';

/** A path, and what answers its requests. */
export interface OwnPath {
  readonly path: string;
  readonly handle: (request: HttpRequest) => Promise<HttpResponse>;
}

/** The group whose members may do everything. */
const administrators = 'system:masters';

/** Answers a request for the path, if its user is an administrator. */
export async function answerOwnPath(
  { path, handle }: OwnPath,
  authenticate: Authenticate,
  request: HttpRequest,
): Promise<HttpResponse> {
  try {
    const { user = { name: '' } } = await authenticate(request);
    if (user.groups?.includes(administrators)) return await handle(request);
    return encodeStatus(failure.forbidden('', '', `User "${user.name}" cannot post path "${path}"`));
  } catch (error) {
    if (error instanceof StatusError) return encodeStatus(error.status);
    throw error;
  }
}
