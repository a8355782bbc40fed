/** `agnhost liveness` is a server on port 8080 whose `/healthz` fails after 10 seconds. */

import { defineProgram, type HttpRequest, type HttpResponse } from '../../../programs/program.ts';
import { readFlags } from '../go-flags.ts';
import { notFound, urlOf } from '../go-http.ts';

export const liveness = defineProgram<{ startedMs: number }>({
  initialState: () => ({ startedMs: 0 }),
  onStart(process) {
    process.state.startedMs = process.monotonic();
    if (readFlags(process, {}) !== undefined) process.listen(8080);
  },
  onRequest: (process, request) =>
    process.respond(request, answer(request, (process.monotonic() - process.state.startedMs) / 1000)),
});

function answer(request: HttpRequest, seconds: number): HttpResponse {
  const { path, query } = urlOf(request);
  if (path === '/started') return { body: `${seconds}s` };
  if (path === '/healthz') return seconds > 10 ? { status: 500, body: `error: ${seconds}` } : { body: 'ok' };
  if (path !== '/redirect') return notFound;
  const location = query.get('loc') || '/';
  return { status: 302, headers: { location }, body: `<a href="${location}">Found</a>.\n\n` };
}
