/** Leaves out the parts of an application that do not work and that visitors are not known to need. */

import type { Trial } from '../lab/trial/run-trial.ts';
import { findFailingFlows, start } from './baseline.ts';
import type { Obstacle } from './report/check-report.ts';
import type { ScenarioPlayer } from './scenarios/scenario-player.ts';
import { chainOf, type Flow, findUnsureCall, isAssumed, isOptional, withoutTwins } from './setup/flows.ts';
import { type CheckedApplication, TestBed } from './setup/test-bed.ts';

/** The part of an application that works. */
interface WorkingPart {
  readonly bed: TestBed;
  /** The run in which it started. */
  readonly trial: Trial;
  /** Why the other workloads and Services do not work. */
  readonly leftOut: readonly (Obstacle & { readonly name: string })[];
}

const isNeeded = (flow: Flow) => !isAssumed(flow) && !isOptional(flow) && findUnsureCall(flow) === undefined;

/** Returns the working part, or the obstacles if visitors need another. @throws BrokenRun */
export async function findWorkingPart(
  checked: CheckedApplication,
  player: ScenarioPlayer,
  seed: number,
): Promise<WorkingPart | { obstacles: Obstacle[] }> {
  const { application, flows } = checked;
  const avoiding = (isBroken: (flow: Flow) => boolean) => flows.filter((flow) => !chainOf(flow).some(isBroken));
  const { readyMs, stuck, trial } = await start(checked, player, seed);
  if (stuck.size > 0) {
    const needed = new Set(flows.filter(isNeeded).flatMap(({ workloads }) => workloads));
    const obstacles = [...stuck].filter(([name]) => needed.has(name)).map(([, obstacle]) => obstacle);
    if (obstacles.length > 0) return { obstacles };
    const workloads = application.workloads.filter(({ name }) => !stuck.has(name));
    const others = avoiding((flow) => flow.workloads.some((name) => stuck.has(name)));
    const rest = await findWorkingPart(
      { ...checked, application: { ...application, workloads }, flows: others },
      player,
      seed,
    );
    const leftOut = [...stuck].map(([name, obstacle]) => ({ ...obstacle, name }));
    return 'obstacles' in rest ? rest : { ...rest, leftOut: [...leftOut, ...rest.leftOut] };
  }
  const failing = await findFailingFlows(new TestBed({ ...checked, readyMs }, 'harsh'), player, seed);
  const obstacles = [...failing].filter(([flow]) => isNeeded(flow)).map(([, obstacle]) => obstacle);
  if (obstacles.length > 0) return { obstacles };
  const working = withoutTwins(avoiding((flow) => failing.has(flow)));
  const leftOut = [...failing].map(([{ service }, obstacle]) => ({ ...obstacle, name: service }));
  return { bed: new TestBed({ ...checked, readyMs, flows: working }, 'harsh'), trial, leftOut };
}
