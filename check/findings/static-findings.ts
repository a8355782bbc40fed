/** The weak points without a measured loss: data that is lost with a pod, wrong addresses, and probes that may never pass. */

import { probedPorts } from '../../actors/node/pod/container-worker/config/listening-ports.ts';
import { withoutVersion } from '../../protocol/image-reference.ts';
import type { Deployment } from '../../protocol/objects.ts';
import { wordsOf } from '../../story/application/learn/vocabulary.ts';
import { allowedStartMs, unlimitedStartMs } from '../../story/application/play/guesses.ts';
import { type DeployedWorkload, numbersInSettings, targetPortsOf } from '../../story/application/play/workloads.ts';
import type { CheckFinding, MistakeIdentity } from '../report/check-report.ts';
import { claimTemplatesOf } from '../setup/played-objects.ts';
import type { TestBed } from '../setup/test-bed.ts';

/** A finding without its place. */
export type StaticFinding = Pick<
  CheckFinding,
  'scenario' | 'headline' | 'explanation' | 'advice' | 'question' | 'asks'
> & { readonly identity?: MistakeIdentity };

/** The programs of stores that never keep data. */
const cacheProgram = /^(memcached?|varnish|(ha|twem)?proxy|proxysql|pgbouncer)$/;
/** Stores that are often only caches, or only pass messages on. */
const maybeCacheImage = /redis|valkey|keydb|dragonfly|nats|consul|hazelcast/;
/** The volumes that end with their pod. */
const passingVolumes = ['emptyDir', 'configMap', 'secret', 'projected', 'downwardAPI', 'ephemeral'];

/** Returns whether a store never keeps data. */
export function isCache({ main }: DeployedWorkload): boolean {
  // The registry and the folder of an image say nothing about its program.
  const name = withoutVersion(main.image ?? '')
    .split('/')
    .at(-1);
  return wordsOf(name ?? '').some((word) => cacheProgram.test(word));
}

/** Describes a server that is known not to finish its requests at SIGTERM, and whose rollout has lost some. */
export function describeAbruptStop({ name, onSigterm }: DeployedWorkload): StaticFinding {
  return {
    scenario: 'rollout',
    headline: `Each time you deploy ${name}, its requests in flight fail.`,
    explanation: `It ${onSigterm === 'exit' ? 'exits at once at SIGTERM' : 'ignores SIGTERM until it is killed'}, and clients keep their connections to the old pod until then.`,
    advice: `The fix is in its code: at SIGTERM, stop listening, finish the open requests, and then exit.`,
  };
}

/** Finds a database or queue without a lasting volume, also one inside a program. */
export function findLostData(workload: DeployedWorkload): StaticFinding | undefined {
  const { name, role, manifest, pod, main, replicas, localDatabase } = workload;
  const { image = '' } = main;
  const hasVolume = pod.spec.volumes?.some((volume) => !passingVolumes.some((kind) => kind in volume));
  const hasData = role === 'store' ? !isCache(workload) : localDatabase !== undefined;
  if (!hasData || hasVolume || claimTemplatesOf(workload).length > 0) return undefined;
  const isSure = !maybeCacheImage.test(image) && replicas === 1;
  // A rolling update would hang on the new disk.
  const hasStrategy =
    manifest.kind.kind === 'Deployment' && (manifest.object as Deployment).spec.strategy?.type !== 'Recreate';
  return {
    scenario: 'data',
    headline: `${name} loses its data with its pod.`,
    explanation: `It ${role === 'store' ? '' : `keeps a database in a file (${localDatabase}), and `}has no persistent volume.`,
    advice: `Give it a PersistentVolumeClaim${hasStrategy ? ' and the strategy Recreate' : ''}. If it can be refilled, accept the finding.`,
    ...(!isSure && { asks: 'data', question: `Is all data in ${name} safe to lose?` }),
  };
}

/** Finds a workload on a client's way whose probes would kill it during a slow start. */
export function findTightStart(workload: DeployedWorkload, bed: TestBed): StaticFinding | undefined {
  const { name, main, startupMs } = workload;
  const allowedMs = allowedStartMs(main);
  const isTight =
    startupMs === undefined &&
    allowedMs < Math.min(unlimitedStartMs(workload, 'harsh'), workload.startupMsMax ?? Number.POSITIVE_INFINITY);
  if (!isTight || bed.flowsTo(workload).length === 0) return undefined;
  const probe = main.startupProbe === undefined ? 'liveness' : 'startup';
  return {
    scenario: 'start',
    identity: { kind: 'start-limit' },
    headline: `A slow start can keep ${name} from ever getting ready.`,
    explanation: `Its ${probe} probe can kill it after ${allowedMs / 1000} seconds.`,
    advice: probe === 'liveness' ? 'Give it a startup probe.' : 'Raise the failureThreshold of its startup probe.',
    asks: 'start-limit',
    question: `Can ${name} take more than ${allowedMs / 1000} seconds to start?`,
  };
}

/** Finds the probes on ports that nothing else names. The simulated program answers there, and the real one may not. */
export function findUnknownProbePorts(workload: DeployedWorkload, bed: TestBed): StaticFinding[] {
  const { name, pod, main } = workload;
  const declared = pod.spec.containers.flatMap(({ ports = [] }) => ports.map(({ containerPort }) => containerPort));
  const named = [...declared, ...targetPortsOf(workload), ...numbersInSettings(main)];
  const unknown = probedPorts(main).filter((one) => !named.includes(one));
  if (main.ports === undefined || bed.flowsTo(workload).length === 0) return [];
  return unknown.map((port) => ({
    scenario: 'start',
    identity: { kind: 'probe-port', facts: [port] },
    headline: `If ${name} does not listen on port ${port}, it never gets ready.`,
    explanation: 'A probe or a hook uses that port, but neither the container nor a Service has it.',
    advice: 'Correct the port, or declare it in the container.',
    asks: 'probe-port',
    question: `Does ${name} listen on port ${port}?`,
  }));
}

/** Finds the addresses that miss their Services. Runs cannot show that: they make the call that seems to be meant. */
export function findWrongAddresses({ name }: DeployedWorkload, bed: TestBed): StaticFinding[] {
  const wrong = (bed.checked.application.wrongAddresses ?? []).filter(({ from }) => from === name);
  return wrong.map(({ to, address, setting }) => ({
    scenario: 'start',
    identity: { kind: 'address', names: [to] },
    headline: `No Service in these files matches the address ${address} that ${name} uses.`,
    explanation: `It is set in ${setting}, and seems to mean the Service ${to}.`,
    advice:
      'Correct the address. If it is unused, or leads to something that is deployed separately, accept the finding.',
  }));
}
