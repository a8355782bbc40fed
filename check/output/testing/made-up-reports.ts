/** Reports of checks for tests, without playing anything. */

import type { AppWorkload } from '../../../story/application/application.ts';
import type { Change } from '../../../story/application/remedies/changes.ts';
import type { CheckFinding, CheckReport, ScenarioName } from '../../report/check-report.ts';

const objectOf = (name: string) => ({ kind: 'Deployment', namespace: 'default', name });

/** Returns the finding with a key such as `pod/ui`, and its losses under both guesses. */
export function findingOf(key: string, kind: number, harsh: number, rest: Partial<CheckFinding> = {}): CheckFinding {
  const [scenario = '', workload = ''] = key.split('/');
  return {
    key,
    scenario: scenario as ScenarioName,
    workload,
    loss: { kind, harsh },
    isLasting: false,
    headline: `Requests to ${workload} fail for ${kind} to ${harsh} seconds.`,
    explanation: 'It has only one pod.',
    chain: [...new Set(['ui', workload])],
    isAssumed: false,
    object: objectOf(workload),
    position: { file: `${workload}.yaml`, line: 1, column: 1 },
    ...rest,
  };
}

/** Returns a change of a Deployment's field. */
export function changeOf(name: string, title: string, path: string, value: unknown, file = `${name}.yaml`): Change {
  const steps = path.split('.').map((step) => (/^\d+$/.test(step) ? Number(step) : step));
  return { type: 'set', title, object: objectOf(name), path: steps, value, position: { file, line: 7, column: 3 } };
}

/** Returns a report. Those findings that have a `question` are its questions. */
export function reportOf(all: readonly CheckFinding[], rest: Partial<CheckReport> = {}): CheckReport {
  const results = rest.results ?? all;
  const names = [...new Set(results.map(({ workload }) => workload))];
  const workloads = names.map(
    (name): AppWorkload => ({ name, object: objectOf(name), container: name, role: 'server' }),
  );
  const entries = [{ service: 'ui', port: 80, origin: { source: 'manifests', detail: '' } } as const];
  const findings = all.filter(({ question }) => question === undefined);
  return {
    verdict: findings.length > 0 ? 'found' : 'nothing-found',
    application: { entries, workloads, services: [], calls: [] },
    cluster: { nodes: 6, zones: 3 },
    seed: 1,
    findings,
    questions: all.filter(({ question }) => question !== undefined),
    results,
    obstacles: [],
    notTried: [],
    assumptions: [],
    ...rest,
  };
}
