/** Leaves out the parts of an application that do not work while nothing happens. */

import type { Trial } from '../../lab/runs/trial/run-trial.ts';
import {
  chainOf,
  distinctFlows,
  type Flow,
  isAssumed,
  isNeeded,
  isOptional,
} from '../../story/application/play/flows.ts';
import type { WiringMistake, WrittenApplication } from '../mistakes/mistake.ts';
import type { ScenarioPlayer } from '../scenarios/scenario-player.ts';
import { type CheckedApplication, TestBed } from '../setup/test-bed.ts';
import { type Failure, findFailingFlows, start } from './baseline.ts';

/** A workload or Service that does not work. */
export interface BrokenPart extends Failure {
  readonly name: string;
  /** Whether clients are known to need it. */
  readonly isNeeded: boolean;
  /** The flow that fails at it. */
  readonly flow?: Flow;
}

/** The part of an application that works. */
interface WorkingPart {
  /** Its test bed, and the run in which it started. Absent if what is left is not worth playing. */
  readonly playable?: { readonly bed: TestBed; readonly trial: Trial };
  readonly broken: readonly BrokenPart[];
}

/** Returns whether clients need a part that fails for a reason that a check cannot tell. */
export const isObstacle = ({ isNeeded, isMistake }: BrokenPart) => isNeeded && !isMistake;

/** Returns the working part. @throws BrokenRun */
export async function findWorkingPart(
  checked: CheckedApplication,
  player: ScenarioPlayer,
  seed: number,
): Promise<WorkingPart> {
  const { application, flows } = checked;
  const avoiding = (isBroken: (flow: Flow) => boolean) => flows.filter((flow) => !chainOf(flow).some(isBroken));
  const { readyMs, stuck, trial } = await start(checked, player, seed);
  if (stuck.size > 0) {
    const needed = new Set(flows.filter(isNeeded).flatMap(({ workloads }) => workloads));
    const workloads = application.workloads.filter(({ name }) => !stuck.has(name));
    const broken = [...stuck].map(([name, one]) => ({
      ...one,
      name,
      isNeeded: needed.has(name) || workloads.length === 0,
    }));
    if (broken.some(isObstacle) || workloads.length === 0) return { broken };
    const others = avoiding((flow) => flow.workloads.some((name) => stuck.has(name)));
    const rest = await findWorkingPart(
      { ...checked, application: { ...application, workloads }, flows: others },
      player,
      seed,
    );
    return { ...rest, broken: [...broken, ...rest.broken] };
  }
  const failing = await findFailingFlows(new TestBed({ ...checked, readyMs }, 'harsh'), player, seed);
  // A caller that may need a workload without pods is worth a question, too.
  const isMissed = (flow: Flow, { kind }: Failure) =>
    isNeeded(flow) || (kind === 'no-pods' && !isOptional(flow) && !isAssumed(flow));
  const broken = [...failing].map(([flow, one]) => ({
    ...one,
    name: flow.service,
    flow,
    isNeeded: isMissed(flow, one),
  }));
  if (broken.some(isObstacle)) return { broken };
  const working = distinctFlows(avoiding((flow) => failing.has(flow)));
  return { playable: { bed: new TestBed({ ...checked, readyMs, flows: working }, 'harsh'), trial }, broken };
}

/** Returns the mistakes among the parts that clients need, and that have failed in a run. */
export function mistakesOf(
  broken: readonly BrokenPart[],
  { workloads, application }: WrittenApplication,
): WiringMistake[] {
  const sentenceOf = (text: string) =>
    `${text.replace(/^(clients|check|give|correct|declare)\b/, (word) => word.charAt(0).toUpperCase() + word.slice(1))}.`;
  return broken.flatMap(({ what, fix, position, story, flow, isNeeded, isMistake, ...part }) => {
    const workload = workloads.find((one) => one.name === part.workload);
    if (workload === undefined || !isNeeded || !isMistake) return [];
    const { call, service } = flow ?? {};
    const question =
      part.question ||
      (call?.origin.source === 'guess' && `Does ${call.from} call ${service}?`) ||
      (call && application.hasOtherPolicies && 'Does a policy of another kind allow this call?');
    return {
      scenario: 'start',
      workload,
      identity: { kind: part.kind, names: [call?.from ?? [], service ?? []].flat() },
      headline: sentenceOf(what),
      explanation: 'This happens without any fault, so nothing behind it was simulated.',
      advice: sentenceOf(fix),
      ...(question && { question }),
      ...(part.kind === 'no-pods' && { asks: 'scaled-to-zero' }),
      ...(story && { story }),
      position: position ?? workload.manifest.position,
    };
  });
}
