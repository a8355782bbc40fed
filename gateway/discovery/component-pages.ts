/** `/statusz` and `/flagz` of kube-apiserver: what runs since when, and with which flags. */

import { failure } from '../../protocol/kubernetes/status.ts';
import { writeYaml } from '../../protocol/kubernetes/write-yaml.ts';
import { serverVersion } from '../../protocol/rest/discovery/server-version.ts';
import type { HttpRequest, HttpResponse } from '../../protocol/rest/http.ts';
import { readRanges } from '../../protocol/rest/negotiation.ts';
import { StatusError } from '../../protocol/rest/status-error.ts';

const component = 'kube-apiserver';
const group = 'config.k8s.io';
const versions: ReadonlySet<string> = new Set(['v1alpha1', 'v1beta1']);

/** Answers `/statusz`. The paths are the first parts of all paths that are served. @throws StatusError 406 */
export function statuszResponse(
  request: HttpRequest,
  startTimeSeconds: number,
  nowSeconds: number,
  paths: readonly string[],
  version?: string,
): HttpResponse {
  const { goVersion, major, minor } = serverVersion(version);
  const uptimeSeconds = Math.max(0, Math.floor(nowSeconds - startTimeSeconds));
  const binaryVersion = `${major}.${minor}.0`;
  const fields = {
    startTime: new Date(startTimeSeconds * 1000).toISOString().replace('.000Z', 'Z'),
    uptimeSeconds,
    goVersion,
    binaryVersion,
    emulationVersion: `${major}.${minor}`,
    paths: [...new Set(paths.map((path) => `/${path.split('/')[1]}`))].filter((path) => !isApiPath(path)).sort(),
  };
  return respond(request, 'Statusz', fields, [
    `Started: ${fields.startTime}`,
    `Up: ${uptimeText(uptimeSeconds)}`,
    `Go version: ${goVersion}`,
    `Binary version: ${binaryVersion}`,
    `Emulation version: ${fields.emulationVersion}`,
    `Paths: ${fields.paths.join(' ')}`,
  ]);
}

/** Answers `/flagz`. @throws StatusError 406 */
export function flagzResponse(request: HttpRequest, flags: Readonly<Record<string, string>>): HttpResponse {
  const sorted = Object.entries(flags).sort(([a], [b]) => (a < b ? -1 : 1));
  const lines = sorted.map(([name, value]) => `${name}=${value}`);
  return respond(request, 'Flagz', { flags: Object.fromEntries(sorted) }, lines);
}

/** Paths that are no help in finding a fault. */
function isApiPath(path: string): boolean {
  return ['/', '/apis', '/api', '/openid', '/openapi', '/.well-known'].includes(path);
}

function uptimeText(seconds: number): string {
  const twoDigits = (value: number) => String(Math.floor(value) % 60).padStart(2, '0');
  return `${Math.floor(seconds / 3600)} hr ${twoDigits(seconds / 60)} min ${twoDigits(seconds)} sec`;
}

/** Answers with text for people, or with an object where the client names its kind. */
function respond(request: HttpRequest, kind: string, fields: object, lines: readonly string[]): HttpResponse {
  const { accept = '' } = request.headers;
  const ranges =
    accept.trim() === '' ? [{ type: 'text/plain', parameters: new Map<string, string>() }] : readRanges(accept);
  for (const { type, parameters } of ranges) {
    const version = parameters.get('v') ?? '';
    if (parameters.get('as') === kind && parameters.get('g') === group && versions.has(version)) {
      const object = { kind, apiVersion: `${group}/${version}`, metadata: { name: component }, ...fields };
      if (type === 'application/json')
        return { status: 200, headers: { 'content-type': type }, body: JSON.stringify(object) };
      if (type === 'application/yaml')
        return { status: 200, headers: { 'content-type': type }, body: writeYaml(object) };
    }
    const isText = ['text/plain', 'text/*', '*/*'].includes(type) && !parameters.has('as');
    if (isText) return text(kind, lines);
  }
  throw new StatusError(
    failure.notAcceptable(
      'only the following media types are accepted: text/plain, application/json, application/yaml',
    ),
  );
}

function text(kind: string, lines: readonly string[]): HttpResponse {
  const warning =
    'Warning: This endpoint is not meant to be machine parseable, has no formatting compatibility guarantees and is for debugging purposes only.';
  const body = `\n${component} ${kind.toLowerCase()}\n${warning}\n\n${lines.join('\n')}\n`;
  return { status: 200, headers: { 'content-type': 'text/plain; charset=utf-8' }, body };
}
