/** Runs the commands of `probe/` in the pods of a test cluster. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BuiltInProgram } from '../../actors/programs/built-in-program.ts';
import type { Omission } from '../../protocol/assumptions.ts';
import type { KubernetesObject, Pod } from '../../protocol/objects.ts';
import { buildGoPackage } from '../../runtimes/go/build/build-package.ts';
import { goProgram } from '../../runtimes/go/program.ts';
import { startTestCluster, type TestCluster, type TestClusterOptions } from '../test-cluster.ts';

export const folder = join(import.meta.dirname, 'probe');
let programs: BuiltInProgram[];

export function startCluster(options: TestClusterOptions = {}): TestCluster {
  const images = [{ image: 'probe', workload: { program: 'probe', ports: [] } }];
  return startTestCluster({ nodes: 2, images, programs, ...options });
}

export function create(cluster: TestCluster, kind: string, name: string, fields: object, apiVersion = 'v1'): void {
  cluster.create({ apiVersion, kind, metadata: { name, labels: { app: name } }, ...fields } as KubernetesObject);
}

/** Starts a pod with the name of its command. */
export function start(
  cluster: TestCluster,
  args: string[],
  container: object = {},
  spec: object = {},
  name = args[0] ?? '',
) {
  const containers = [{ name: 'main', image: 'probe', args, ...container }];
  create(cluster, 'Pod', name, { spec: { restartPolicy: 'Never', containers, ...spec } });
}

export const endOf = (cluster: TestCluster, name: string) =>
  cluster.get<Pod>('pods', name).status?.containerStatuses?.[0]?.state?.terminated;

export function finish(cluster: TestCluster, name: string, withinMs = 120_000): string[] {
  cluster.until(`${name} ends`, () => endOf(cluster, name) !== undefined, { withinMs, everyMs: withinMs / 120 });
  return cluster.logs(name);
}

export function run(cluster: TestCluster, args: string[], container: object = {}, spec: object = {}): string[] {
  const name = `run-${cluster.pods().length}`;
  start(cluster, args, container, spec, name);
  return finish(cluster, name);
}

/** Returns a list that gets what a cluster names as not simulated in its containers. */
export function notSimulatedIn(cluster: TestCluster, name: Omission['name'] = 'commands'): string[] {
  const subjects: string[] = [];
  cluster.engine.record({
    reported(_address, evidence) {
      if (evidence.type === 'omission.found' && evidence.omission.name === name)
        subjects.push(evidence.omission.subject);
    },
  });
  return subjects;
}

export function buildProbe(): void {
  const { file } = buildGoPackage(folder);
  programs = [goProgram('probe', () => readFileSync(file))];
}
