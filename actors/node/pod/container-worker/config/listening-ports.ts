/**
 * The ports on which a container's program listens. Those that its spec declares are only information in Kubernetes: a
 * program also listens where its own probes, hooks and flags say, and a well-known server where it always does.
 */

import { isSidecar } from '../../../../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import { memoizeByObject } from '../../../../../protocol/memoize.ts';
import type { Container, ContainerPort, Pod } from '../../../../../protocol/objects.ts';
import type { ProbeHandler } from '../probe-handlers.ts';
import { isPlainServer, knownServerPorts } from './known-servers.ts';

/** The sources of a port, the surest first. Two containers of a pod cannot listen on the same port. */
const sources = [declaredPorts, flagPorts, usualPorts, handlerPorts];

/** Returns the ports of a container: those it declares, and the others on which its program listens. */
export function listeningPorts(pod: Pod, container: Container): readonly ContainerPort[] {
  const declared = container.ports ?? [];
  const others = undeclaredPorts(container).filter((port) => isOwner(pod, container, port));
  if (others.length === 0) return declared;
  return [...declared, ...others.map((containerPort) => ({ containerPort }))];
}

const undeclaredPorts = memoizeByObject((container: Container): readonly number[] => {
  const declared = declaredPorts(container);
  return [...new Set(sources.flatMap((portsOf) => portsOf(container)))].filter((port) => !declared.includes(port));
});

/** Returns the ports that a container opens only because its probes and hooks ask them. */
export function probedPorts(container: Container): readonly number[] {
  const named = [...declaredPorts(container), ...flagPorts(container)];
  return [...new Set(handlerPorts(container))].filter((port) => !named.includes(port));
}

/** Returns whether a port is this container's and not another's, whose port it may only probe. */
function isOwner({ spec }: Pod, container: Container, port: number): boolean {
  const containers = [...spec.containers, ...(spec.initContainers ?? []).filter(isSidecar)];
  for (const portsOf of sources) {
    const owner = containers.find((one) => portsOf(one).includes(port));
    if (owner !== undefined) return owner.name === container.name;
  }
  return true;
}

function declaredPorts({ ports = [] }: Container): readonly number[] {
  return ports.map(({ containerPort }) => containerPort);
}

/** Returns the ports of a well-known server that declares none, or of an official image that declares only usual ones. */
function usualPorts({ image = '', ports = [] }: Container): readonly number[] {
  const usual = knownServerPorts(image) ?? [];
  const isUsual = ports.every(({ containerPort }) => usual.includes(containerPort));
  return ports.length === 0 || (isUsual && isPlainServer(image)) ? usual : [];
}

/** Flags that name an address to listen on, such as `--health-probe-bind-address=:8081`, and those that name a port. */
const addressFlag = /(^|[-.])(addr|address|bind|listen)$/;
const portFlag =
  /^((bind|listen|serve|server|http|https|grpc|secure|insecure|metrics|health|healthz|probe|webhook|admin|web)[-.])*port$/;

/** Returns the ports in a program's flags. An address of another host is one that it calls. */
function flagPorts({ command = [], args = [] }: Container): readonly number[] {
  const words = [...command, ...args];
  // BusyBox's web server, also in a script.
  const [, httpdPort] = /\bhttpd [^;&|]*?-[a-z]*p ?(\d+)/.exec(words.join(' ')) ?? [];
  if (httpdPort !== undefined) return validPort(httpdPort);
  return words.flatMap((word, i) => {
    const [, name = '', inline] = /^--?([\w.-]+)(?:=(.*))?$/.exec(word) ?? [];
    const value = inline ?? words[i + 1] ?? '';
    if (portFlag.test(name)) return validPort(value);
    const [, port = ''] = /^(?:|0\.0\.0\.0|127\.0\.0\.1|localhost|\[::1?\]|\*):(\d+)$/.exec(value) ?? [];
    return addressFlag.test(name) ? validPort(port) : [];
  });
}

/** Returns the ports that a container's probes and hooks ask. A well-known server does not listen there for them. */
function handlerPorts(container: Container): readonly number[] {
  const { image = '', livenessProbe, readinessProbe, startupProbe, lifecycle } = container;
  const isKnown = isPlainServer(image) && !isConfigured(container);
  if (isKnown) return [];
  const handlers = [startupProbe, livenessProbe, readinessProbe, lifecycle?.postStart, lifecycle?.preStop];
  return handlers.flatMap((handler: ProbeHandler | undefined) => {
    const { httpGet, tcpSocket, grpc } = handler ?? {};
    const host = (httpGet ?? tcpSocket)?.host ?? '';
    const isOwn = host === '' || host === 'localhost' || host.startsWith('127.');
    return isOwn ? validPort(`${(httpGet ?? tcpSocket ?? grpc)?.port ?? ''}`) : [];
  });
}

/** Returns whether a server may have other settings than those of its image. */
function isConfigured({ command, args, env, envFrom, volumeMounts = [] }: Container): boolean {
  const hasMounts = volumeMounts.some(({ mountPath }) => !mountPath.startsWith('/var/run/secrets/'));
  return hasMounts || (command ?? args ?? env ?? envFrom) !== undefined;
}

/** Returns the number of a port, or nothing for a name, which stands for a declared port, and for 0, which is none. */
function validPort(text: string): readonly number[] {
  const port = /^\d+$/.test(text) ? Number(text) : 0;
  return port > 0 && port < 65_536 ? [port] : [];
}
