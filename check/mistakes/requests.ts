/** The mistakes that keep requests from a workload: in selectors, ports and network policies. */

import { matchesLabels, selectorFromLabelSelector } from '../../protocol/kubernetes/selectors/label-selectors.ts';
import type { LabelSelector, NetworkPolicy, Service } from '../../protocol/objects.ts';
import { listWords } from '../../protocol/text/lists.ts';
import { isForMonitoring, wordsOf } from '../../story/application/learn/vocabulary.ts';
import { mayListen } from '../../story/application/play/programs.ts';
import {
  type DeployedWorkload,
  objectNameOf,
  ownSelectorOf,
  targetPortOf,
  targetPortsOf,
} from '../../story/application/play/workloads.ts';
import { type Change, setField, setInContainer } from '../../story/application/remedies/changes.ts';
import { admitsController, type PolicyPeer, resemblesController } from './ingress-peers.ts';
import { formatLabels, type MistakeFinder, type WrittenApplication } from './mistake.ts';

/** Returns the Services of which a workload is the first. */
export function servicesOf(workload: DeployedWorkload, { application }: WrittenApplication) {
  return application.services.flatMap((known) => {
    const manifest = workload.services.find(({ object }) => object.metadata.name === known.object.name);
    return manifest && known.workloads[0] === workload.name
      ? [{ known, manifest, service: manifest.object as Service }]
      : [];
  });
}

/** Finds a Service whose selector misses the workload that it is for. */
export const findStraySelector: MistakeFinder = (workload, written) =>
  servicesOf(workload, written).flatMap(({ known, manifest, service }) => {
    if (known.meantBy === undefined) return [];
    const { name, pod } = workload;
    const isOnlyWayIn =
      written.workloads.length === 1 &&
      workload.main.ports !== undefined &&
      written.application.entries.some((one) => one.service === known.name && one.origin.source !== 'guess');
    const isSure = known.meantBy === 'name' || isOnlyWayIn;
    const labels = ownSelectorOf(workload)?.matchLabels ?? pod.metadata.labels;
    return {
      identity: { kind: 'stray-selector', names: [known.name] },
      headline: `The Service ${known.name} selects no pods, so all requests to it fail.`,
      explanation: `It selects ${formatLabels(service.spec.selector)}, which the pods of ${name} do not have.`,
      advice: `${isSure ? 'Set' : 'If it is meant for them, set'} its selector to ${formatLabels(labels)}.`,
      ...(!isSure && { asks: 'selector', question: `Is the Service ${known.name} meant for ${name}?` }),
      restsOn: { absence: true },
      position: manifest.locate('spec.selector'),
      repairs: [setField(manifest, 'a selector', ['spec', 'selector'], labels)],
    };
  });

/** Finds a port of a Service that gets requests, and leads to none of the ports of its pods. */
export const findWrongTargetPort: MistakeFinder = (workload, written) =>
  servicesOf(workload, written).flatMap(({ known, manifest, service }) =>
    (service.spec.ports ?? []).flatMap(({ port, targetPort }, index) => {
      const flows = written.flows.filter((one) => one.service === known.name && (one.call ?? one.entry).port === port);
      const behind = written.workloads.filter(({ name }) => known.workloads.includes(name));
      if (flows.length === 0 || behind.some((one) => mayListen(one, targetPortOf(service, port, one.pod)))) return [];
      const { name, main } = workload;
      const target = targetPort || port;
      const declared = (main.ports ?? []).filter((one) => !isForMonitoring(wordsOf(one.name ?? '')));
      const numbers = declared.map(({ containerPort }) => containerPort);
      const has =
        numbers.length > 0 ? `It declares ${listWords(numbers.map(String))}.` : 'It declares none for requests.';
      const mistake = {
        identity: { kind: 'target-port', facts: [target], names: [known.name] },
        headline: `Requests to ${known.name}:${port} go to the port ${target}, which ${name} does not declare.`,
        restsOn: { ports: true },
        position: manifest.locate(`spec.ports[${index}].targetPort`),
      };
      if (typeof target === 'number')
        return {
          ...mistake,
          explanation: `${has} A program can also listen on a port that is not declared.`,
          advice: 'If it listens there, declare the port in its container. If not, correct the targetPort.',
          asks: 'target-port',
          question: `Does ${name} listen on port ${target}?`,
          repairs: behind.map(declareTargetPorts),
        };
      const guessed = numbers[0] ?? main.ports?.[0]?.containerPort ?? port;
      return {
        ...mistake,
        explanation: `${has} No port has that name, so all these requests fail.`,
        advice: `Give the name ${target} to the port on which its program listens, or set the targetPort to that port.`,
        repairs: [setField(manifest, 'a port', ['spec', 'ports', index, 'targetPort'], guessed)],
      };
    }),
  );

/** Lets a program listen wherever its Services lead, so that the runs keep the routes and policies as they are written. */
function declareTargetPorts(workload: DeployedWorkload): Change {
  const undeclared = targetPortsOf(workload).filter((port) => !mayListen(workload, port));
  const ports = [...(workload.main.ports ?? []), ...undeclared.map((containerPort) => ({ containerPort }))];
  return setInContainer(workload, 'a port', ['ports'], ports);
}

/** Finds the policies that admit no client to an entry. The runs admit them all the same. */
export const findClosedEntry: MistakeFinder = (workload, { manifests, application, workloads }) => {
  const { name, pod, object } = workload;
  const selects = (selector: LabelSelector | undefined, one: DeployedWorkload) =>
    matchesLabels(selectorFromLabelSelector(selector ?? {}), one.pod.metadata.labels);
  const policies = manifests.filter((one) => {
    if (one.kind.kind !== 'NetworkPolicy' || objectNameOf(one).namespace !== object.namespace) return false;
    const { podSelector, policyTypes = [] } = (one.object as NetworkPolicy).spec ?? {};
    return (policyTypes.length === 0 || policyTypes.includes('Ingress')) && selects(podSelector, workload);
  });
  const [first] = policies;
  if (first === undefined) return [];
  return application.entries.flatMap((entry) => {
    const known = application.services.find((one) => one.name === entry.service && one.workloads.includes(name));
    const service = workload.services.find((one) => one.object.metadata.name === known?.object.name)?.object as Service;
    // Clients that are only assumed may be the clients that the policies admit.
    if (service === undefined || !['manifests', 'cluster'].includes(entry.origin.source)) return [];
    const target = targetPortOf(service, entry.port, pod) ?? 0;
    const portName = pod.spec.containers
      .flatMap(({ ports = [] }) => ports)
      .find((one) => one.containerPort === target)?.name;
    const rules = policies
      .flatMap((one) => (one.object as NetworkPolicy).spec?.ingress ?? [])
      .filter(
        ({ ports = [] }) =>
          ports.length === 0 ||
          ports.some(
            ({ port = target, endPort = port }) => port === portName || (+port <= target && target <= +endPort),
          ),
      );
    const peers = rules.flatMap(({ from = [] }) => from);
    if (rules.some(({ from = [] }) => from.length === 0) || peers.some((one) => one.ipBlock || admitsController(one)))
      return [];
    const isOwnPod = ({ namespaceSelector, podSelector }: PolicyPeer) =>
      namespaceSelector === undefined &&
      Object.keys(podSelector?.matchLabels ?? {}).length > 0 &&
      workloads.some((one) => selects(podSelector, one));
    const question = application.hasOtherPolicies
      ? `Does a policy of another kind admit clients to ${name}?`
      : peers.some((one) => !isOwnPod(one) || resemblesController(one)) &&
        'Is your ingress controller admitted, by these rules or by a policy that is deployed separately?';
    const names = listWords(policies.map((one) => one.object.metadata.name));
    return {
      identity: { kind: 'closed-entry', names: [entry.service] },
      headline: `${policies.length === 1 ? `The NetworkPolicy ${names} shuts` : `The NetworkPolicies ${names} shut`} clients out of ${name}.`,
      explanation: `No rule is known to admit an ingress controller or a load balancer to its port ${target}.`,
      advice: 'Add an ingress rule for them. If a policy that is deployed separately has one, accept the finding.',
      ...(question && { question }),
      restsOn: { ports: true },
      position: first.position,
    };
  });
};
