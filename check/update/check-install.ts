/** Checks a first installation: for names that a chart uses twice, and for hooks and waves that wait for a later object. */

import { deepEqual } from '../../protocol/deep-equal.ts';
import { BrokenRun, hasOnlyTimedOut } from '../scenarios/scenario-player.ts';
import { TestBed } from '../setup/test-bed.ts';
import type { CheckInput } from '../start/check-input.ts';
import { repairApplication } from '../start/repaired-application.ts';
import { describeHang, findMissing, stepsOfWaves, stuckIndexOf } from './deployment-steps.ts';
import { type DeploymentReport, findingsOfHarms, type Harm, notSimulated } from './harm.ts';
import { mention, type Release, readRelease } from './release.ts';
import { SimulatedRelease } from './simulated-release.ts';
import { wavesOf } from './waves.ts';

/** Returns what keeps a first installation from completing. */
export async function checkInstall(input: CheckInput): Promise<DeploymentReport> {
  const release = readRelease(input);
  const repeated = findRepeatedNames(input, release);
  try {
    return { found: findingsOfHarms('install', [...repeated, ...(await findHang(input, release))], input) };
  } catch (error) {
    return { found: findingsOfHarms('install', repeated, input), ...notSimulated('install', error, input) };
  }
}

/** Helm creates each object, so the API server refuses the second. Argo CD applies only the last. */
function findRepeatedNames({ release }: CheckInput, { deployer: { tool } }: Release): Harm[] {
  return [...Map.groupBy(release?.overwritten ?? [], ({ last }) => last)].flatMap(([last, same]) => {
    if (tool !== 'Helm' && same.every(({ earlier }) => deepEqual(earlier.object, last.object))) return [];
    const times = same.length === 1 ? 'twice' : `${same.length + 1} times`;
    return {
      subject: last,
      headline: `The chart renders ${mention(last)} ${times}, so ${tool === 'Helm' ? 'helm install fails' : `${tool} applies only the last`}.`,
      explanation: `${tool === 'Helm' ? 'The API server refuses the second, as it already exists. ' : ''}A cluster can have only one of them, and the last was simulated.`,
      advice: 'Give each its own name, or remove the copy.',
    };
  });
}

/** Runs only if something seems to wait for a later object. @throws BrokenRun */
async function findHang(input: CheckInput, release: Release): Promise<Harm[]> {
  if (release.hooks.length === 0 && release.deployer.tool !== 'Argo CD') return [];
  const { seed = 1, play } = input;
  const { checked } = repairApplication(input);
  const to = new SimulatedRelease(release, new TestBed(checked, 'kind'));
  const { steps, waits } = stepsOfWaves(wavesOf(release), to, new Map());
  const [last, wait] = [...waits].find(([, one]) => findMissing(one, to)) ?? [];
  if (last === undefined || wait === undefined) return [];
  const bed = new TestBed(checked, 'kind', [], undefined, () => []);
  const plot = { name: 'a first installation', traffic: [], story: steps.slice(0, steps.indexOf(last) + 1) };
  const trial = await play(bed.jobOf(plot, false), seed);
  if (!hasOnlyTimedOut(trial)) throw new BrokenRun({ bed, plot }, trial);
  // A workload that never starts has a finding of its own.
  if (steps[stuckIndexOf(trial)] !== last) return [];
  const harm = describeHang('A first installation', wait, to, trial);
  return [{ ...harm, story: bed.write({ ...plot, about: harm.headline }, seed) }];
}
