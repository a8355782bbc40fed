/** The pages of a kubelet's server, behind the proxy of its node: health, pods and the use of resources. */

import { failure } from '../../protocol/kubernetes/status.ts';
import type { NodePods, NodePodsGiven, NodeStats, NodeStatsGiven } from '../../protocol/messages/streaming.ts';
import type { HttpResponse } from '../../protocol/rest/http.ts';
import { StatusError } from '../../protocol/rest/status-error.ts';
import { clusterOf, nodeAddress } from '../../protocol/subjects.ts';
import { toRfc3339 } from '../../protocol/time.ts';
import { cadvisorMetrics, resourceMetrics } from './kubelet-metrics.ts';
import type { RouteOptions } from './route.ts';

/** Answers a request to a kubelet. @throws StatusError 503 if the kubelet does not reply */
export async function kubeletResponse({ client }: RouteOptions, node: string, path: string): Promise<HttpResponse> {
  const page = path.replace(/\/$/, '');
  const type = page === '/pods' ? 'node.pods' : 'node.stats';
  const kubelet = nodeAddress(clusterOf(client.address), node, 'kubelet');
  const reply = await client.request<NodePods | NodeStats>(kubelet, type, undefined, { deadlineMs: 10_000 });
  if (reply.type === 'node.pods-given') return podList((reply as NodePodsGiven).body.pods);
  if (reply.type !== 'node.stats-given') {
    throw new StatusError(
      failure.serviceUnavailable(`error trying to reach service: the kubelet of ${node} is not responding`),
    );
  }
  const stats = (reply as NodeStatsGiven).body;
  if (page === '/healthz') return text(200, 'ok');
  if (page === '/runningpods') return podList(stats.pods.map(runningPod));
  if (page === '/stats/summary') return json(summaryOf(node, stats));
  if (page === '/metrics/cadvisor') return text(200, cadvisorMetrics(stats));
  if (page === '/metrics/resource') return text(200, resourceMetrics(stats));
  return text(404, '404 page not found\n');
}

function podList(items: readonly object[]): HttpResponse {
  return json({ kind: 'PodList', apiVersion: 'v1', metadata: {}, items });
}

/** Makes a pod of what the container runtime knows about it. */
function runningPod({ name, namespace, containers }: NodeStatsGiven['body']['pods'][number]): object {
  const spec = { containers: containers.map(({ name, image }) => ({ name, image, resources: {} })) };
  return { metadata: { name, namespace }, spec, status: {} };
}

function text(status: number, body: string): HttpResponse {
  return { status, headers: { 'content-type': 'text/plain; charset=utf-8' }, body };
}

function json(value: object): HttpResponse {
  return { status: 200, headers: { 'content-type': 'application/json' }, body: JSON.stringify(value, undefined, 1) };
}

/** Makes the kubelet's `/stats/summary`: cumulative CPU time in ns, memory in bytes. */
function summaryOf(nodeName: string, { at, pods, cpu }: NodeStatsGiven['body']): object {
  const time = toRfc3339(at);
  const used = cpu === undefined ? {} : { cpu: { time, usageCoreNanoSeconds: Math.round(cpu.usedMs * 1e6) } };
  return {
    node: { nodeName, ...used },
    pods: pods.map(({ namespace, name, containers }) => ({
      podRef: { name, namespace },
      containers: containers.map(({ name, startedAt, usedCpuMs, memoryBytes }) => ({
        name: name,
        startTime: toRfc3339(startedAt),
        cpu: { time, usageCoreNanoSeconds: Math.round(usedCpuMs * 1e6) },
        memory: { time, workingSetBytes: memoryBytes },
      })),
    })),
  };
}
