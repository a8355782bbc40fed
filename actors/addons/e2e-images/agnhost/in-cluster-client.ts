/** `agnhost inclusterclient` calls the API server's `/healthz` again and again, and logs a hash of the token that it sends. */

import { sha256 } from '@noble/hashes/sha2.js';
import { utf8ToBytes } from '@noble/hashes/utils.js';
import { defineProgram, type Process } from '../../../programs/program.ts';
import { readFlags } from '../go-flags.ts';
import { fatal, klog } from '../go-log.ts';

const tokenPath = '/var/run/secrets/kubernetes.io/serviceaccount/token';

/** Returns the header with the pod's token. Without a token the program ends, as `rest.InClusterConfig` fails. */
export function authorizationOf(process: Pick<Process, 'readFile' | 'log' | 'now' | 'exit'>): string | undefined {
  const token = process.readFile(tokenPath);
  if (token === undefined) fatal(process, `err: open ${tokenPath}: no such file or directory`);
  return token && `Bearer ${token}`;
}

export const inClusterClient = defineProgram<undefined, number>({
  initialState: () => undefined,
  onStart(process) {
    const flags = readFlags(process, { 'poll-interval': 30 });
    if (flags === undefined) return;
    klog(process, 'main.go:61', 'started');
    const intervalMs = flags['poll-interval'] * 1000;
    if (authorizationOf(process) !== undefined) process.setTimer(intervalMs, intervalMs);
  },
  onTimer(process, intervalMs) {
    const { KUBERNETES_SERVICE_HOST, KUBERNETES_SERVICE_PORT } = process.env;
    const authorization = authorizationOf(process) ?? '';
    const hash = sha256(utf8ToBytes(`salt|${authorization}`)).toBase64();
    klog(process, 'main.go:79', 'calling /healthz');
    klog(process, 'main.go:96', `authz_header=${hash.replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '')}`);
    const url = `https://${KUBERNETES_SERVICE_HOST}:${KUBERNETES_SERVICE_PORT}/healthz`;
    process.call({ url, headers: { authorization }, timeoutMs: 30_000 }, intervalMs);
    process.setTimer(intervalMs, intervalMs);
  },
  onResponse(process, { status, body, error }) {
    if (status === 200) return;
    klog(process, 'main.go:82', 'status=failed');
    klog(process, 'main.go:83', `error checking /healthz: ${error ?? body}`);
  },
});
