/** A cluster in virtual time, for tests of the programs in the e2e images. */

import type { Pod } from '../../protocol/objects.ts';
import type { TestCluster } from '../test-cluster.ts';

export const agnhostImage = 'registry.k8s.io/e2e-test-images/agnhost:2.63.0';

/** Creates a pod with one container of agnhost, and waits until that has started. */
export function startPod(cluster: TestCluster, name: string, container: object = {}, spec: object = {}): Pod {
  const containers = [{ name: 'main', image: agnhostImage, ...container }];
  const metadata = { name, labels: { app: name } };
  cluster.create({ apiVersion: 'v1', kind: 'Pod', metadata, spec: { restartPolicy: 'Never', containers, ...spec } });
  cluster.until(`${name} has started`, () => statusOf(cluster, name)?.containerID !== undefined);
  cluster.advance(100);
  return cluster.get<Pod>('pods', name);
}

/** Returns the status of a pod's first container. */
export function statusOf(cluster: TestCluster, name: string) {
  return cluster.get<Pod>('pods', name).status?.containerStatuses?.[0];
}

/** Waits until a pod's first container has ended, and returns its exit code. */
export function exitCodeOf(cluster: TestCluster, name: string): number | undefined {
  cluster.until(`${name} has ended`, () => statusOf(cluster, name)?.state?.terminated !== undefined);
  return statusOf(cluster, name)?.state?.terminated?.exitCode;
}
