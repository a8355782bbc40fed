/** The steps of `troupe cluster forward`: a pod for the process, the Service's selector, and both undone at the end. */

import { setTimeout as sleep } from 'node:timers/promises';
import { type RestClient, RestError } from '../../../gateway/live/rest-client.ts';
import { isReady } from '../../../protocol/kubernetes/conditions.ts';
import type { Pod, Service } from '../../../protocol/objects.ts';
import { InputError } from '../../../protocol/text/input-error.ts';
import {
  findPort,
  forwardingPod,
  forwardingPodName,
  forwardPatch,
  isForwarded,
  restorePatch,
} from './forwarded-service.ts';

/** The Service, and its port if it has several. */
export interface ForwardTarget {
  readonly namespace: string;
  readonly name: string;
  readonly port: string | undefined;
}

const pollMs = 200;
const checkEveryMs = 2_000;

/** Leads the traffic of a Service to a process, and returns when it does. @throws InputError, RestError */
export async function startForward(
  client: RestClient,
  target: ForwardTarget,
  { address, nodes }: { readonly address: string; readonly nodes?: string[] | undefined },
  signal: AbortSignal,
  print: (line: string) => void,
): Promise<void> {
  const { services, pods, podPath } = pathsOf(target);
  const service = await readService(client, services, target);
  const port = findPort(service, target.port);
  if (port === undefined) throw unknownPort(service, target);
  // A pod is left over if an earlier command was killed.
  await deletePod(client, podPath);
  await client.create(pods, forwardingPod(service, port, address, nodes));
  await client.patch(services, forwardPatch(service));
  while (!signal.aborted && !isReady(await client.get<Pod>(podPath))) await sleep(pollMs);
  const shown = `${target.name}:${port.port} in ${target.namespace}`;
  if (!signal.aborted) print(`requests to ${shown} go to ${address}; Ctrl-C ends it`);
}

/**
 * Keeps the traffic of a Service until the signal fires, also if somebody applies the Service again. @throws RestError
 */
export async function keepForward(client: RestClient, target: ForwardTarget, signal: AbortSignal): Promise<void> {
  const { services } = pathsOf(target);
  while (!signal.aborted) {
    await sleep(checkEveryMs, undefined, { signal }).catch(() => {});
    if (signal.aborted) return;
    const service = await readService(client, services, target);
    if (!isForwarded(service)) await client.patch(services, forwardPatch(service));
  }
}

/** Gives a Service back to its own pods. Returns false if it was not forwarded. @throws InputError, RestError */
export async function endForward(client: RestClient, target: ForwardTarget): Promise<boolean> {
  const { services, podPath } = pathsOf(target);
  const patch = restorePatch(await readService(client, services, target));
  if (patch !== undefined) await client.patch(services, patch);
  await deletePod(client, podPath);
  return patch !== undefined;
}

function pathsOf({ namespace, name }: ForwardTarget) {
  const base = `/api/v1/namespaces/${encodeURIComponent(namespace)}`;
  const pods = `${base}/pods`;
  return {
    services: `${base}/services/${encodeURIComponent(name)}`,
    pods,
    podPath: `${pods}/${forwardingPodName(name)}`,
  };
}

async function readService(client: RestClient, path: string, { namespace, name }: ForwardTarget): Promise<Service> {
  try {
    return await client.get<Service>(path);
  } catch (error) {
    if (!(error instanceof RestError) || error.status.code !== 404) throw error;
    const fix = `see kubectl get services --all-namespaces, and name the namespace with -n`;
    throw new InputError([
      { file: 'troupe cluster forward', what: `there is no Service ${name} in namespace ${namespace}`, fix },
    ]);
  }
}

function unknownPort({ spec }: Service, { name, port }: ForwardTarget): InputError {
  const ports = (spec.ports ?? []).map((one) =>
    one.name === undefined ? String(one.port) : `${one.port} (${one.name})`,
  );
  const what = port === undefined ? `${name} has several ports` : `${name} has no port ${port}`;
  const fix = `name one of ${ports.join(', ')}, such as ${name}:${spec.ports?.[0]?.port}`;
  return new InputError([{ file: 'troupe cluster forward', what, fix }]);
}

async function deletePod(client: RestClient, path: string): Promise<void> {
  try {
    await client.delete(path);
    // The name is free when the pod is gone.
    for (;;) {
      await client.get(path);
      await sleep(pollMs);
    }
  } catch (error) {
    if (!(error instanceof RestError) || error.status.code !== 404) throw error;
  }
}
