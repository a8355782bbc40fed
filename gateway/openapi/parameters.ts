/** The parameters of API requests, by name. */

/** A parameter. `type` is the type of its text in a query or path. */
export interface Parameter {
  readonly name: string;
  readonly in: 'query' | 'path';
  readonly type: 'string' | 'integer' | 'boolean';
  readonly description: string;
}

const table: Readonly<Record<string, readonly [type: Parameter['type'], description: string]>> = {
  allowWatchBookmarks: ['boolean', 'Requests watch events of type BOOKMARK, which report the progress of the watch.'],
  command: ['string', 'The remote command to execute, as an argv array; it is not run in a shell.'],
  container: ['string', 'The container; required if the pod has more than one.'],
  continue: ['string', 'The continue token from the previous response, to fetch the next page of the list.'],
  dryRun: ['string', '`All` runs every stage of the request without persisting any change.'],
  fieldManager: ['string', 'The name of the manager that owns these fields; at most 128 printable characters.'],
  fieldSelector: ['string', 'Restricts a list to objects whose fields match; by default everything.'],
  fieldValidation: ['string', 'How to handle unknown and duplicate fields: `Ignore`, `Warn` or `Strict`.'],
  follow: ['boolean', 'Follows the log of the container.'],
  force: ['boolean', 'Takes over fields that other managers own; for apply patches only.'],
  gracePeriodSeconds: ['integer', 'Seconds before the object is deleted; 0 deletes it immediately.'],
  insecureSkipTLSVerifyBackend: ['boolean', 'Skips verification of the certificate of the kubelet.'],
  labelSelector: ['string', 'Restricts a list to objects whose labels match; by default everything.'],
  limit: ['integer', 'The maximum number of items in one response.'],
  limitBytes: ['integer', 'The maximum number of bytes of log to return.'],
  name: ['string', 'The name of the object.'],
  namespace: ['string', 'The namespace of the object.'],
  orphanDependents: ['boolean', 'Superseded by propagationPolicy.'],
  path: ['string', 'The path to request from the proxied target.'],
  ports: ['integer', 'The ports to forward; required over WebSocket.'],
  pretty: ['string', 'Whether the response is pretty-printed.'],
  previous: ['boolean', 'Returns the log of the previous instance of the container.'],
  propagationPolicy: ['string', 'How dependents are deleted: `Orphan`, `Background` or `Foreground`.'],
  resourceVersion: ['string', 'The resource version to serve the request from; see resourceVersionMatch.'],
  resourceVersionMatch: ['string', 'How resourceVersion is applied: `Exact` or `NotOlderThan`.'],
  sendInitialEvents: ['boolean', 'Starts a watch with an event for each existing object, followed by a BOOKMARK.'],
  sinceSeconds: ['integer', 'Returns only the log of the last this many seconds.'],
  stderr: ['boolean', 'Whether standard error is streamed.'],
  stdin: ['boolean', 'Whether standard input is streamed.'],
  stdout: ['boolean', 'Whether standard output is streamed.'],
  tailLines: ['integer', 'The number of lines to return from the end of the log.'],
  timeoutSeconds: ['integer', 'The timeout of the list or watch, in seconds.'],
  timestamps: ['boolean', 'Prefixes each line with an RFC 3339 timestamp.'],
  tty: ['boolean', 'Allocates a terminal for the process.'],
  watch: ['boolean', 'Watches for changes instead of listing.'],
};

/** Returns a query parameter by name. */
export function queryParameter(name: string): Parameter {
  const [type, description] = table[name] ?? ['string', ''];
  return { name, in: 'query', type, description };
}

/** Makes a path parameter. `kind` is the kind whose name it is. */
export function pathParameter(name: string, kind: string): Parameter {
  const description = name === 'name' ? `name of the ${kind}` : (table[name]?.[1] ?? '');
  return { name, in: 'path', type: 'string', description };
}

const listing = [
  'continue',
  'fieldSelector',
  'labelSelector',
  'limit',
  'resourceVersion',
  'resourceVersionMatch',
  'sendInitialEvents',
  'timeoutSeconds',
];
const deleting = ['dryRun', 'gracePeriodSeconds', 'orphanDependents', 'propagationPolicy'];

/** The query parameters of each action. */
export const actionParameters: Readonly<Record<string, readonly string[]>> = {
  list: ['allowWatchBookmarks', ...listing, 'watch'],
  post: ['dryRun', 'fieldManager', 'fieldValidation'],
  put: ['dryRun', 'fieldManager', 'fieldValidation'],
  patch: ['dryRun', 'fieldManager', 'fieldValidation', 'force'],
  delete: deleting,
  deletecollection: [...deleting, ...listing],
};

const streams = ['container', 'stderr', 'stdin', 'stdout', 'tty'];
/** The query parameters of connecting subresources. */
export const connectionParameters: Readonly<Record<string, readonly string[]>> = {
  attach: streams,
  exec: ['command', ...streams],
  log: [
    'container',
    'follow',
    'insecureSkipTLSVerifyBackend',
    'limitBytes',
    'previous',
    'sinceSeconds',
    'tailLines',
    'timestamps',
  ],
  portforward: ['ports'],
  proxy: ['path'],
};
