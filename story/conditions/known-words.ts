/** The statuses and Event reasons of Kubernetes. A claim that nothing has a misspelled one would hold in every run. */

import { closestWord, editsBetween } from '../../protocol/spelling.ts';
import type { YamlPath } from '../field-path.ts';
import type { CountComparison } from '../format/basic-values.ts';
import type { StoryValidator } from '../validation/story-validator.ts';
import { parseComparison, satisfies } from '../value-formats.ts';

const wordsIn = (text: string) => text.trim().split(/\s+/);

/** What kubectl shows under STATUS for a node. */
export const nodeStatuses = ['Ready', 'NotReady', 'Unknown'].flatMap((one) => [one, `${one},SchedulingDisabled`]);

/** What it shows for a pod: a phase, or the reason of the pod or of a container. */
const podStatuses = wordsIn(`
  Pending Running Succeeded Failed Unknown Completed Error Terminating NotReady SchedulingGated
  ContainerCreating PodInitializing CrashLoopBackOff OOMKilled ContainerStatusUnknown RestartingAllContainers
  ErrImagePull ImagePullBackOff ErrImageNeverPull InvalidImageName ImageInspectError RegistryUnavailable
  SignatureValidationFailed CreateContainerConfigError CreateContainerError RunContainerError StartError
  ContainerCannotRun PreCreateHookError PreStartHookError PostStartHookError
  Evicted Preempting DeadlineExceeded NodeLost NodeShutdown Shutdown Terminated
  NodeAffinity NodeName NodePorts TaintToleration UnexpectedAdmissionError TopologyAffinityError SysctlForbidden
  AppArmor PodOSNotSupported PodOSSelectorNodeLabelDoesNotMatch
`);

/** The statuses with a number or the name of a resource. */
const variableStatus = /^(?:Init:\d+\/\d+|(?:Init:)?(?:Signal|ExitCode):\d+|OutOf\S+)$/;

/** The reasons that stories are likely to name. There are more, and any program may record its own. */
const eventReasons = wordsIn(`
  Scheduled FailedScheduling Preempted Preempting Pulling Pulled Created Started Starting Killing Failed BackOff
  Unhealthy ProbeWarning Evicted EvictionThresholdMet OOMKilling SystemOOM SandboxChanged ExceededGracePeriod
  FailedMount FailedAttachVolume FailedCreatePodSandBox FailedKillPod FailedPostStartHook FailedPreStopHook
  ErrImageNeverPull InspectFailed NetworkNotReady DNSConfigForming FreeDiskSpaceFailed
  NodeReady NodeNotReady NodeSchedulable NodeNotSchedulable NodeHasDiskPressure NodeHasNoDiskPressure
  NodeHasInsufficientMemory NodeHasSufficientMemory NodeHasInsufficientPID NodeHasSufficientPID
  RegisteredNode RemovingNode Rebooted Shutdown TaintManagerEviction LeaderElection
  SuccessfulCreate SuccessfulDelete FailedCreate FailedDelete FailedUpdate ScalingReplicaSet FailedDaemonPod
  Completed BackoffLimitExceeded DeadlineExceeded SawCompletedJob MissSchedule JobAlreadyActive TooManyMissedTimes
  SuccessfulRescale FailedRescale FailedGetScale FailedGetResourceMetric FailedComputeMetricsReplicas
  FailedBinding Provisioning ProvisioningFailed ProvisioningSucceeded WaitForFirstConsumer VolumeResizeFailed
  EnsuringLoadBalancer EnsuredLoadBalancer SyncLoadBalancerFailed
  TriggeredScaleUp NotTriggerScaleUp ScaleDown ScaleDownFailed ScaledUpGroup FailedToScaleUpGroup
`);

/** Returns whether a condition holds if nothing matches it. */
export function allowsNone(count: CountComparison | undefined): boolean {
  return count !== undefined && satisfies(parseComparison(count), 0);
}

/** Returns whether the story has code of the user, which may have statuses and reasons of its own. */
export function hasOwnWords({ story }: StoryValidator): boolean {
  return (story.cluster?.addons ?? []).length > 0;
}

/** Refuses a status that no pod can have. An add-on may write any, so there only a slip of the pen is refused. */
export function checkPodStatus(validator: StoryValidator, path: YamlPath, status: string): void {
  const known = status.startsWith('Init:') ? podStatuses.map((one) => `Init:${one}`) : podStatuses;
  if (variableStatus.test(status)) return;
  if (!hasOwnWords(validator) || findMeant(status, known) !== undefined)
    validator.expectKnown(path, status, 'pod status', known);
}

/** Returns the reason that was probably meant: one of Kubernetes, or one of those that a run has `recorded`. */
export function findMeantReason(reason: string, recorded: readonly string[] = []): string | undefined {
  return findMeant(reason, [...eventReasons, ...recorded]);
}

/** Real words are often close to each other, such as FailedCreate and FailedUpdate, so few edits are allowed. */
function findMeant(word: string, known: readonly string[]): string | undefined {
  const close = known.includes(word) ? undefined : closestWord(word, known);
  const editsMax = word.length < 12 ? 1 : 2;
  return close !== undefined && editsBetween(word.toLowerCase(), close.toLowerCase()) <= editsMax ? close : undefined;
}
