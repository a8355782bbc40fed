/** The metrics server of a tab sleeps until somebody asks it, and then has no figures for a while. */

import type { HttpRequest, HttpResponse } from '../../protocol/rest/http.ts';

/** How long its first figures may take, in ms of the run. */
export const wakingMs = 60_000;

/** Returns whether a response lacks the figures that were asked for. */
export function lacksMetrics({ url }: HttpRequest, { status, body }: HttpResponse): boolean {
  if (!url.startsWith('/apis/metrics.k8s.io/v1beta1/')) return false;
  const text = body instanceof Uint8Array ? new TextDecoder().decode(body) : body;
  return status !== 200 || (typeof text === 'string' && text.includes('"items":[]'));
}
