/** What the processes of a run show: refused requests, failed calls, and lines of their logs. */

import { describeFields } from '../../../deploy/log/actor-names.ts';
import { findResource } from '../../../protocol/kubernetes/resources.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import { type LoggedRefusal, refusalMessage } from '../../../protocol/rest/logged-refusal.ts';
import { nodeOf } from '../../../protocol/subjects.ts';
import { describeWrite } from '../../../protocol/text/api-writes.ts';
import { describeFailure } from '../explain/tries.ts';
import { type FailedApiRequest, isRoutine } from '../facts/api-outcomes.ts';
import { type Complaint, errorReplyMessage, errorResponseMessage, lastLineMessage } from '../facts/complaint-log.ts';
import { uidOfWorker } from '../facts/process-courses.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import type { Try } from '../facts/try-log.ts';
import { type Observation, subjectOf, weights } from './observation.ts';

/** The subject of all that the control plane and the add-ons do. Any object can depend on it. */
export const controlPlane = 'control plane';

/** Returns the observations of all processes. */
export function observeProcesses(facts: RunFacts): Observation[] {
  return [
    ...facts.api.failed.flatMap((request) => observeRefusal(facts, request)),
    ...facts.complaints.all.flatMap((complaint) =>
      observeComplaint(facts, complaint).map((one) => ({ ...one, witness: complaint.witness })),
    ),
  ];
}

function podOfActor(facts: RunFacts, address: string): KubernetesObject | undefined {
  return facts.objects.pods.get(uidOfWorker(address))?.pod;
}

/** Returns what an actor belongs to: a workload, a node, or the control plane. */
function subjectOfActor(facts: RunFacts, address: string): string {
  const pod = podOfActor(facts, address);
  if (pod !== undefined) return subjectOf(facts, pod);
  const node = nodeOf(address);
  return node === undefined ? controlPlane : `/node/${node}`;
}

/** Returns the object that a request is for, even if it was never created. */
export function targetObjectOf(facts: RunFacts, { target }: FailedApiRequest): KubernetesObject | undefined {
  const kind = findResource(target.resource)?.kind ?? '';
  const stored = facts.objects.versions.find(kind, target.namespace, target.name ?? '')?.last;
  const sent = target.object as KubernetesObject | undefined;
  return stored ?? (sent && { ...sent, kind, metadata: { ...sent.metadata, namespace: target.namespace ?? '' } });
}

function observeRefusal(facts: RunFacts, request: FailedApiRequest): Observation[] {
  const { client, type, target, status, atMs, origin, witness } = request;
  // Components start together with the API server, so their first calls can have no answer.
  const isOfBoot = status === undefined && request.sentMs < (facts.events.all[0]?.atMs ?? 0);
  if (isOfBoot || target.resource.startsWith('events')) return [];
  const object =
    podOfActor(facts, client) ?? (target.resource.startsWith('leases') ? undefined : targetObjectOf(facts, request));
  const who = facts.isClient(client) ? 'A client' : facts.nameOf(client);
  const why = status?.message ?? 'the API server did not answer';
  const unexpected = status === undefined ? weights.problem : weights.refusal;
  const expected = type === 'object.create' ? weights.notable : weights.routine;
  const subject = object ? subjectOf(facts, object) : subjectOfActor(facts, client);
  const text = `${who} could not ${describeWrite(type, target)}: ${why}`;
  const weight = isRoutine(request) ? expected : unexpected;
  return [{ code: 'refusal', subject, text, weight, fromMs: atMs, origin, witness }];
}

function observeComplaint(facts: RunFacts, { address, message, fields = {}, atMs, isInfo }: Complaint): Observation[] {
  const who = facts.nameOf(address);
  const subject = subjectOfActor(facts, address);
  const observe = (code: Observation['code'], weight: number, text: string) => [
    { code, subject, text, weight, fromMs: atMs },
  ];
  const to = String(fields.to);
  // The run's log has what a user's program has printed and called, but not what it has looked up.
  const isInLog = message === lastLineMessage || (message === 'request failed' && fields.failure !== 'dns');
  if (isInLog && facts.processes.programs.has(address)) return [];
  switch (message) {
    case refusalMessage:
      return observeForbidden(facts, fields as unknown as LoggedRefusal, atMs);
    case 'request failed': {
      const note = fields as Try['note'];
      const weight = note.serves === undefined ? weights.problem : weights.routine;
      return subject === controlPlane
        ? []
        : observe('call', weight, `A call of ${who} to ${note.host} ${describeFailure(note)}`);
    }
    case errorResponseMessage: {
      const asked = facts.nameOf(to) === 'cloud' ? "the load balancer's health check" : facts.nameOf(to);
      return facts.isClient(to)
        ? []
        : observe('http-error', weights.warning, `${who} answered ${asked} with HTTP ${fields.status}`);
    }
    case errorReplyMessage:
      return observe('refusal', weights.notable, `${facts.nameOf(to)} got an error from ${who}: ${fields.text}`);
    case 'packet dropped':
      return observe('network', weights.refusal, `The kernel of ${nodeOf(address)} logged: ${fields.why}`);
    case lastLineMessage:
      return observe('log', weights.problem, `${who} exited after it logged: ${fields.text}`);
    default: {
      // A controller's sync also fails for a conflict, and an Event or a refusal mostly has the same error.
      const isMinor = isInfo || message === 'sync failed';
      if (/has been modified|Precondition failed/.test(String(fields.error))) return [];
      const weight = isMinor ? weights.notable : weights.problem;
      return observe('log', weight, `${who} logged: ${message}${describeFields(fields)}`);
    }
  }
}

/** The API server makes the calls for the HTTP requests of pods, so only its log tells whose they were. */
function observeForbidden(facts: RunFacts, refusal: LoggedRefusal, fromMs: number): Observation[] {
  const { from, user = '', verb, resource, isForbidden } = refusal;
  const [, namespace, name] = /^system:serviceaccount:([^:]+):(.+)$/.exec(user) ?? [];
  if (name === undefined || podOfActor(facts, from) !== undefined) return [];
  const why = isForbidden ? 'RBAC does not allow it' : 'the API server has no such resource';
  const text = `serviceaccount/${name} could not ${verb} ${resource}: ${why}`;
  return [{ code: 'refusal', subject: `${namespace}/serviceaccount/${name}`, text, weight: weights.refusal, fromMs }];
}
