/** `agnhost test-webserver` serves the files of its container, as Go's file server does. */

import { defineProgram, type HttpRequest, type HttpResponse, type Process } from '../../../programs/program.ts';
import { readFlags } from '../go-flags.ts';

const headers = {
  'cache-control': 'private',
  'access-control-allow-origin': '*',
  'access-control-allow-credentials': 'true',
  'access-control-allow-methods': 'GET, POST, OPTIONS',
};
const contentTypes: Readonly<Record<string, string>> = {
  html: 'text/html; charset=utf-8',
  json: 'application/json',
  jpg: 'image/jpeg',
};

export const testWebserver = defineProgram<object, HttpRequest>({
  initialState: () => ({}),
  onStart(process) {
    const flags = readFlags(process, { port: 80 });
    if (flags !== undefined) process.listen(flags.port);
  },
  // Other containers may have written to the volumes.
  onRequest: (process, request) => process.syncFiles(request),
  onSynced(process, request) {
    const [path = '/'] = request.path.split('?');
    const response = serve(process, path.startsWith('/') ? path : `/${path}`);
    process.respond(request, { ...response, headers: { ...headers, ...response.headers } });
  },
});

function serve(process: Process, path: string): HttpResponse {
  const folder = path.endsWith('/') ? path : `${path}/`;
  const inside = process.listFiles().flatMap((file) => (file.startsWith(folder) ? file.slice(folder.length) : []));
  if (inside.length === 0) return serveFile(process, path);
  if (path !== folder) return { status: 301, headers: { location: `${path.slice(path.lastIndexOf('/') + 1)}/` } };
  if (inside.includes('index.html')) return serveFile(process, `${folder}index.html`);
  const names = [...new Set(inside.map((name) => name.slice(0, name.indexOf('/') + 1) || name))].sort();
  const links = names.map((name) => `<a href="${name}">${name}</a>\n`).join('');
  const body = `<!doctype html>\n<meta name="viewport" content="width=device-width">\n<pre>\n${links}</pre>\n`;
  return { headers: { 'content-type': 'text/html; charset=utf-8' }, body };
}

function serveFile(process: Process, path: string): HttpResponse {
  const body = process.readFile(path);
  const type = body === undefined ? undefined : contentTypes[/\.(html|json|jpg)$/.exec(path)?.[1] ?? ''];
  const headers = { 'content-type': type ?? 'text/plain; charset=utf-8' };
  return body === undefined ? { status: 404, headers, body: '404 page not found\n' } : { headers, body };
}
