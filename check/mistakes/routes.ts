/** The mistakes in Ingresses and routes. */

import type { Service } from '../../protocol/objects.ts';
import { listWords } from '../../protocol/text/lists.ts';
import type { ListenerMismatch, WrongRoute } from '../../story/application/application.ts';
import type { FoundMistake, MistakeFinder } from './mistake.ts';
import { servicesOf } from './requests.ts';

/** Finds an Ingress or a route that cannot bring requests to a workload's Service. */
export const findWrongRoute: MistakeFinder = (workload, written) =>
  servicesOf(workload, written).flatMap(({ known, service }) =>
    (written.application.wrongRoutes ?? [])
      .filter(({ to }) => to === known.name)
      .map((wrong) => ({ ...describeRoute(wrong, service), position: wrong.position })),
  );

const listenerAdvice: Readonly<Record<ListenerMismatch['field'], string>> = {
  name: 'Correct sectionName in the parentRefs of the route.',
  port: 'Correct the port in the parentRefs of the route.',
  kind: 'Attach it to a listener whose protocol and allowedRoutes.kinds allow this kind.',
  namespace: 'Admit its namespace with allowedRoutes.namespaces in the listener.',
  hostname: 'Correct the hostnames of the route, or add a listener for them.',
};

function describeRoute(
  { route, to, host, isGuess, port, isTargetPort, endpointPorts, lacks, listener }: WrongRoute,
  { metadata, spec }: Service,
): Omit<FoundMistake, 'position'> {
  if (host !== undefined)
    return {
      identity: { kind: 'route-service', names: [to] },
      headline: `The ${route} leads to the Service ${host}, which these files do not have${host === metadata.name ? ' in that namespace' : ''}.`,
      explanation: isGuess ? `It may mean ${to}, which nothing else is known to reach.` : `It seems to mean ${to}.`,
      advice: `Correct the ${host === metadata.name ? 'namespace' : 'name'}. If that Service is deployed separately, accept the finding.`,
      ...(isGuess && { question: `Is ${host} deployed separately?` }),
      restsOn: { absence: true },
    };
  if (listener !== undefined) {
    const { gateway, field, wanted, offered } = listener;
    return {
      identity: { kind: 'route-listener', facts: [field], names: [to] },
      headline: `No listener of the Gateway ${gateway} accepts the ${route}, so no client gets in that way.`,
      explanation: `The route needs one for the ${field} ${wanted.join(' or ')}, but finds only ${listWords([...offered])}.`,
      advice: listenerAdvice[field],
      restsOn: { names: [...wanted, ...offered] },
    };
  }
  if (lacks === 'grant')
    return {
      identity: { kind: 'route-grant', names: [to] },
      headline: `The ${route} may not use the Service ${to} of another namespace, so its requests fail.`,
      explanation: `No ReferenceGrant in the namespace ${metadata.namespace} allows it.`,
      advice:
        "Add one from the route's kind and namespace to the Service. If it is deployed separately, accept the finding.",
      restsOn: { absence: true, names: [metadata.namespace ?? ''] },
    };
  const restsOn = { ports: true, names: [String(port ?? '')] };
  const identity = { kind: 'route-port', facts: [port ?? ''], names: [to] };
  if (endpointPorts !== undefined)
    return {
      identity,
      headline: `The ${route} leads to the port ${port}, which no endpoint of ${to} has.`,
      explanation: "Its targetPort must be the name of a port of the Service, or the number of the pods' port.",
      advice: `Set spec.port.targetPort to ${endpointPorts.join(' or ')}.`,
      restsOn,
    };
  const ports = (spec.ports ?? []).map((one) => `${one.port}${one.name ? ` (${one.name})` : ''}`);
  return {
    identity,
    headline:
      lacks === 'port'
        ? `The ${route} has no port number for ${to}, which the Gateway API requires.`
        : `The ${route} leads to the port ${port} of ${to}, which that Service does not have.`,
    explanation: `No request gets through that way. The ports of the Service are: ${ports.join(', ')}.`,
    advice: `Use one of these ports in the ${route}.`,
    ...(isTargetPort && { question: 'Does your ingress controller accept the port of the pods in its place?' }),
    restsOn,
  };
}
