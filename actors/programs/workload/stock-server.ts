/** What a stock server does beyond its description: a web server serves the files of its container, and nginx logs to files. */

import { volumePathOf } from '../../../kernel/files/mounts.ts';
import { reportOmission } from '../../../protocol/assumptions.ts';
import { textBefore } from '../../../protocol/cut-text.ts';
import { withoutVersion } from '../../../protocol/image-reference.ts';
import type { BuiltInProcess, ServedRequest } from '../built-in-program.ts';
import { stockPage } from '../catalogue.ts';
import { stockServerOf, stockServers } from '../stock-servers.ts';
import { respondAsDescribed } from './described-response.ts';

type ServerProcess = BuiltInProcess;

const accessLog = '/var/log/nginx/access.log';

/** Starts a stock server. */
export function startStockServer(process: ServerProcess): void {
  const { workload, input } = process;
  const { config } = input;
  const { stock = 'nginx' } = workload;
  const { root, ready } = stockServers[stock];
  if (ready !== undefined) process.log(ready, 'stderr');
  if (root !== undefined && stockServerOf(config, workload) === undefined)
    assume(process, 'its configuration is not read');
  if (logsToFiles(process)) process.fetchVolumes(undefined);
}

function assume({ actor, input: { config } }: ServerProcess, reason: string): void {
  const subject = withoutVersion(config.image);
  const text = `${subject} in the container ${config.name} is assumed to answer every path: ${reason}`;
  reportOmission(actor, { name: 'pages', subject, text });
}

/** In the image, the logs of nginx are links to its output. A volume hides the links. */
function logsToFiles({ workload, input }: Pick<ServerProcess, 'workload' | 'input'>): boolean {
  return workload.stock === 'nginx' && volumePathOf(input.config, accessLog) !== undefined;
}

/** Returns whether a stock server reads or writes a volume for a request. */
export function usesVolumes(process: Pick<ServerProcess, 'workload' | 'input'>, path: string): boolean {
  const { config } = process.input;
  const root = stockServerOf(config, process.workload)?.root;
  if (root === undefined) return false;
  const files = ['/index.html', textBefore(path, '?')];
  return logsToFiles(process) || files.some((file) => volumePathOf(config, root + file) !== undefined);
}

function appendLog(process: ServerProcess, path: string, text: string): void {
  process.fileSystem().write(path, text, 0o644, true);
  process.saveFiles();
}

/** Answers a request to a stock web server. Returns false if the process is none. */
export function serveStockPage(process: ServerProcess, request: ServedRequest): boolean {
  const { config } = process.input;
  const root = stockServerOf(config, process.workload)?.root;
  if (root === undefined) return false;
  if (volumePathOf(config, `${root}/index.html`) === undefined || !process.mayFetchVolumes())
    servePage(process, request, root);
  else {
    // Other containers may have changed the pages.
    process.hold(request);
    process.fetchVolumes(request);
  }
  return true;
}

/** Continues when the contents of the volumes have come: with a request, or with the start. */
export function continueStockServer(process: ServerProcess, note: ServedRequest | undefined): void {
  if (note === undefined) {
    for (const path of [accessLog, '/var/log/nginx/error.log']) appendLog(process, path, '');
    return;
  }
  const request = process.heldRequest(note.id);
  if (request !== undefined) servePage(process, request, stockServers[process.workload.stock ?? 'nginx'].root ?? '');
}

function servePage(process: ServerProcess, request: ServedRequest, root: string): void {
  const { method, clientIp } = request;
  const isNginx = process.workload.stock === 'nginx';
  const path = root + textBefore(request.path, '?').replace(/\/\.\.(?=\/|$)/g, '');
  const file = path.endsWith('/') ? `${path}index.html` : path;
  let body = process.readFile(file);
  let status = 200;
  if (body === undefined) {
    const isFolder = process.stat(path)?.type === 'directory';
    if (volumePathOf(process.input.config, file) && !process.listFiles().some((one) => one.startsWith(`${root}/`)))
      assume(process, 'nothing that is simulated has filled the volume with its pages');
    else if (process.stat(file)?.type === 'file') status = 403;
    else if (!isFolder) status = 404;
    else if (file === path) status = 301;
    // Apache lists a directory without an index.
    else if (isNginx) status = 403;
  } else if (isNginx && method !== 'GET' && method !== 'HEAD') status = 405;
  if (status !== 200 || body === stockPage) body = undefined;
  if (logsToFiles(process))
    appendLog(
      process,
      accessLog,
      `${clientIp} - - "${method} ${request.path} HTTP/1.1" ${status} ${body?.length ?? 0}\n`,
    );
  if (status === 301) process.respond(request, { status, headers: { location: `${path.slice(root.length)}/` } });
  else if (body === undefined) respondAsDescribed(process, request, status);
  else
    process.respond(request, { headers: { 'content-type': /\.html?$/.test(file) ? 'text/html' : 'text/plain' }, body });
}
