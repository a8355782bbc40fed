/** Containers of pods and templates, in the words of `kubectl describe`. */

import type * as core from '../../../protocol/api-types/core-v1.ts';
import { quoted } from '../../../protocol/kubernetes/field-errors.ts';
import type { Container, ContainerState, ContainerStatus, Pod, Probe } from '../../../protocol/objects.ts';
import { envLines } from './environment-variables.ts';
import {
  flagText,
  goText,
  indentOf,
  keysOf,
  line,
  lineIf,
  lineOrNone,
  sortBy,
  type TextMap,
  timeText,
} from './lines.ts';

/** Describes containers. Without a `pod` they are those of a template, which have no states and stand further in. */
export function containerLines(
  title: string,
  containers: readonly core.Container[] = [],
  statuses: readonly ContainerStatus[] = [],
  pod?: Pod,
): string {
  const isTemplate = pod === undefined;
  const texts = containers.map((container) => {
    const status = statuses.find(({ name }) => name === container.name);
    return `  ${isTemplate ? ' ' : ''}${container.name}:\n${detailLines(container, status, pod)}`;
  });
  return `${isTemplate ? '  ' : ''}${title}:${containers.length === 0 ? ' <none>' : ''}\n${texts.join('')}`;
}

function detailLines(container: Container, status: ContainerStatus | undefined, pod: Pod | undefined): string {
  const { image, securityContext, command, args, resources } = container;
  return [
    status === undefined ? '' : line('Container ID', status.containerID, 2),
    line('Image', image, 2),
    status === undefined ? '' : line('Image ID', status.imageID, 2),
    portLine('Port', container.ports, 'containerPort'),
    portLine('Host Port', container.ports, 'hostPort'),
    seccompLines(securityContext?.seccompProfile, 2),
    wordLines('Command', command),
    wordLines('Args', args),
    status === undefined ? '' : statusLines(status),
    resourceLines(resources, 2),
    probeLine('Liveness', container.livenessProbe),
    probeLine('Readiness', container.readinessProbe),
    probeLine('Startup', container.startupProbe),
    envLines(container, pod),
    mountLines(container),
  ].join('');
}

function portLine(title: string, ports: readonly core.ContainerPort[] = [], field: 'containerPort' | 'hostPort') {
  const texts = ports.map((port) => `${port[field] ?? 0}/${port.protocol}`);
  return lineOrNone(ports.length > 1 ? `${title}s` : title, texts.join(', '), 2);
}

/** Describes a profile of seccomp. The one of a container names its file further in. */
export function seccompLines(profile: core.SeccompProfile | undefined, level: number): string {
  if (profile === undefined) return '';
  const { type, localhostProfile } = profile;
  const file = type === 'Localhost' ? line('LocalhostProfile', localhostProfile, level === 0 ? 0 : level + 1) : '';
  return line('SeccompProfile', type, level) + file;
}

function wordLines(title: string, words: readonly string[] = []): string {
  if (words.length === 0) return '';
  const lines = words.flatMap((word) => word.split('\n'));
  return `${indentOf(2)}${title}:\n${lines.map((text) => `${indentOf(3)}${text}\n`).join('')}`;
}

/** Describes requests and limits of a container or a pod. */
export function resourceLines({ limits, requests }: core.ResourceRequirements = {}, level: number): string {
  return amountLines('Limits', limits, level) + amountLines('Requests', requests, level);
}

function amountLines(title: string, amounts: TextMap = {}, level: number): string {
  const names = keysOf(amounts);
  if (names.length === 0) return '';
  return `${indentOf(level)}${title}:\n${names.map((name) => line(name, amounts[name], level + 1)).join('')}`;
}

function statusLines({ state = {}, lastState = {}, ready, restartCount }: ContainerStatus): string {
  return [
    stateLines('State', state),
    lastState.terminated ? stateLines('Last State', lastState) : '',
    line('Ready', flagText(ready), 2),
    line('Restart Count', restartCount, 2),
  ].join('');
}

function stateLines(title: string, { running, waiting, terminated }: ContainerState): string {
  if (running) return line(title, 'Running', 2) + line('Started', timeText(running.startedAt), 3);
  if (!terminated) return line(title, 'Waiting', 2) + lineIf('Reason', waiting?.reason, 3);
  const { reason, message, exitCode, signal, startedAt, finishedAt } = terminated;
  return [
    line(title, 'Terminated', 2),
    lineIf('Reason', reason, 3),
    lineIf('Message', message, 3),
    line('Exit Code', exitCode, 3),
    lineIf('Signal', signal || '', 3),
    line('Started', timeText(startedAt), 3),
    line('Finished', timeText(finishedAt), 3),
  ].join('');
}

function probeLine(title: string, probe: Probe | undefined): string {
  if (probe === undefined) return '';
  const { initialDelaySeconds = 0, timeoutSeconds, periodSeconds, successThreshold, failureThreshold } = probe;
  const times = `delay=${initialDelaySeconds}s timeout=${timeoutSeconds}s period=${periodSeconds}s`;
  const counts = `#success=${successThreshold} #failure=${failureThreshold}`;
  return line(title, `${probeText(probe)} ${times} ${counts}`, 2);
}

function probeText({ exec, httpGet, tcpSocket, grpc }: Probe & { grpc?: core.GRPCAction }): string {
  if (exec) return `exec ${goText(exec.command ?? [])}`;
  if (httpGet) {
    const { scheme = 'HTTP', host = '', port, path = '' } = httpGet;
    return `http-get ${scheme.toLowerCase()}://${host.includes(':') ? `[${host}]` : host}:${port}${escapePath(path)}`;
  }
  if (tcpSocket) return `tcp-socket ${tcpSocket.host ?? ''}:${tcpSocket.port}`;
  return grpc ? `grpc <pod>:${grpc.port} ${grpc.service ?? ''}` : 'unknown';
}

/** Escapes a path as Go's `URL.String`, for which a question mark is a part of the path. */
function escapePath(path: string): string {
  return encodeURI(path).replaceAll('?', '%3F').replaceAll('#', '%23');
}

function mountLines({ volumeMounts = [], volumeDevices = [] }: Container): string {
  const mounts = sortBy(volumeMounts, ({ mountPath }) => mountPath).map(({ mountPath, name, readOnly, subPath }) => {
    const path = subPath ? `,path=${quoted(subPath)}` : '';
    return `${indentOf(3)}${mountPath} from ${name} (${readOnly ? 'ro' : 'rw'}${path})\n`;
  });
  const none = mounts.length === 0 ? '\t<none>' : '';
  const devices = sortBy(volumeDevices, ({ devicePath }) => devicePath).map(
    ({ devicePath, name }) => `${indentOf(3)}${devicePath} from ${name}\n`,
  );
  const deviceText = devices.length === 0 ? '' : `${indentOf(2)}Devices:${none}\n${devices.join('')}`;
  return `${indentOf(2)}Mounts:${none}\n${mounts.join('')}${deviceText}`;
}
