/** Runs the cluster of one test: an API server alone, or with controllers and nodes, until the test ends it. */

import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import type { ClusterSpec } from '../../cluster/cluster-spec.ts';
import { writeOutput } from '../../cluster/files/output-file.ts';
import { outputKinds } from '../../engine/disk/output-kinds.ts';
import { EphemeralCluster } from '../../lab/controller/cluster/ephemeral-cluster.ts';
import { clusterSpecOf } from '../../story/story-cluster.ts';
import { readGatewayOptions } from '../live/gateway-options.ts';
import { readCertificates } from './certificates.ts';
import { endWithParent } from './end-with-parent.ts';
import { type EnvtestParts, parseParts, partsVariable } from './parts.ts';
import type { ServerFlags } from './server-flags.ts';
import { controlPath, TestControl } from './test-control.ts';

/** The variable that names a folder in which the traces of all API servers are kept, each by its package and process. */
const tracesVariable = 'TROUPE_TRACES';
/**
 * ms between two writes that depend on each other, as with the real etcd. Some tests need it: a deleted pod is seen as
 * ending before it is gone. The host works up to 2 ms ahead, and would send both at once.
 */
const fsyncMs = 3;
/** ms of virtual time until an API server without nodes answers. */
const startAloneMs = 2_000;

/** Serves until the process is told to end, or its parent ends. */
export async function serveTest(flags: ServerFlags, env: NodeJS.ProcessEnv): Promise<void> {
  const { own, ignored } = flags;
  for (const flag of new Set(ignored)) warn(`${flag} is ignored`);
  const parts = parseParts(env[partsVariable]);
  const { credentials, ...certificates } = await readCertificates(flags);
  const { close, ...files } = readGatewayOptions({
    tokenFile: own['token-auth-file'],
    auditLog: own['audit-log-path'],
    auditPolicy: own['audit-policy-file'],
  });
  const folder = mkdtempSync(join(tmpdir(), 'troupe-envtest-'));
  process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
  const record = { path: keptTrace(env) ?? join(folder, 'run.troupe'), level: 'inputs' } as const;
  const control = new TestControl((path) => {
    writeOutput(path, { ...outputKinds.trace, makesFolders: true }, readFileSync(record.path));
  });
  let cluster: EphemeralCluster | undefined;
  endWithParent(async () => {
    await close?.();
    await cluster?.live.stop();
    process.exit();
  });
  cluster = await EphemeralCluster.start({
    spec: specOf(flags, parts),
    seed: process.pid,
    speed: 1,
    warn,
    record,
    // In a container, a process gets the same ID at each run.
    keepsEarlierTrace: true,
    credentials,
    fsyncMs,
    gateway: {
      ...files,
      ...certificates,
      hasControllers: parts.hasControllers,
      ownPath: { path: controlPath, handle: control.handle },
    },
    listen: { port: Number(own['secure-port'] ?? 6443), address: own['bind-address'] ?? '127.0.0.1' },
    ...(!parts.hasControllers && { startMs: startAloneMs }),
  });
  control.attach(cluster);
  await cluster.running;
}

/** Returns where the trace stays after the test, if it is to stay. A test runs in the folder of its package. */
function keptTrace({ [tracesVariable]: traces }: NodeJS.ProcessEnv): string | undefined {
  if (!traces) return undefined;
  mkdirSync(traces, { recursive: true });
  return resolve(traces, `${basename(process.cwd())}-${process.pid}.troupe`);
}

function specOf({ settings }: ServerFlags, { hasControllers, nodes }: EnvtestParts): ClusterSpec {
  const spec = clusterSpecOf({ name: 'envtest', cluster: { nodes, settings: { 'kube-apiserver': settings } } });
  if (hasControllers) return spec;
  return { ...spec, controlPlane: { ...spec.controlPlane, scheduler: 0, 'controller-manager': 0, dns: 0 } };
}

function warn(message: string): void {
  process.stderr.write(`kube-apiserver of Troupe: ${message}\n`);
}
