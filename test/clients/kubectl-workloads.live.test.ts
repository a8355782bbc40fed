/** kubectl and other workloads: DaemonSets, StatefulSets and autoscalers. */

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { LiveCluster, splitTable } from './live-cluster.ts';

let cluster: LiveCluster;
beforeAll(async () => {
  cluster = await LiveCluster.start({ speed: 60 });
});
afterAll(() => cluster.stop());

const read = async (line: string) => splitTable(await cluster.run(line)).join('\n');

/** Returns the manifest of a workload; `more` has further fields of its container. */
const workload = (kind: string, name: string, spec: string, more = '') => `apiVersion: apps/v1
kind: ${kind}
metadata: {name: ${name}}
spec:
  selector: {matchLabels: {app: ${name}}}
  template:
    metadata: {labels: {app: ${name}}}
    spec:
      containers:
      - name: main
        image: ${name}:1
${more}${spec}`;

describe('a DaemonSet', () => {
  it('is rolled out and rolled back node by node', async () => {
    await cluster.run('apply -f -', workload('DaemonSet', 'agent', ''));
    expect(await cluster.run('rollout status ds/agent --timeout=60s')).toContain('successfully rolled out');
    await cluster.run('set image ds/agent main=agent:2');
    await cluster.run('rollout status ds/agent --timeout=60s');
    const revisions = '1 | <none>\n2 | <none>';
    expect(await read('rollout history ds/agent')).toContain(revisions);
    // kubectl skips the rollback to the present revision from v1.34 on. Older ones send it, and nothing changes.
    expect(await cluster.run('rollout undo ds/agent --to-revision=2')).toMatch(/skipped rollback|rolled back/);
    expect(await read('rollout history ds/agent')).toContain(revisions);
    expect(await cluster.run('rollout undo ds/agent')).toBe('daemonset.apps/agent rolled back\n');
    await cluster.run('rollout status ds/agent --timeout=60s');
    const images = await cluster.run("get pods -l app=agent -o 'jsonpath={.items[*].spec.containers[0].image}'");
    expect(images).toBe('agent:1 agent:1 agent:1');
  });
});

describe('a StatefulSet', () => {
  it('keeps the data of its pods when they are replaced', async () => {
    const claims = `  replicas: 2
  serviceName: db
  volumeClaimTemplates:
  - metadata: {name: data}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
`;
    const mount = '        volumeMounts: [{name: data, mountPath: /data}]\n';
    await cluster.run('apply -f -', workload('StatefulSet', 'db', claims, mount));
    await cluster.run('rollout status sts/db --timeout=60s');
    expect(await read('get sts,pvc')).toMatch(/statefulset.apps\/db \| 2\/2 .*\/data-db-0 \| Bound \| pvc-/s);
    await cluster.run("exec db-1 -- sh -c 'echo mine > /data/name'");
    const uids = () => cluster.run("get pods -l app=db -o 'jsonpath={.items[*].metadata.uid}'");
    const before = (await uids()).split(' ');
    // kubectl reads a pod twice before it waits for its end. At this speed a new pod of the same name can be there at
    // the second look, and kubectl would wait for that one.
    await cluster.run('delete pod db-0 db-1 --wait=false');
    await expect
      .poll(async () => (await uids()).split(' ').filter((uid) => uid !== '' && !before.includes(uid)).length)
      .toBe(2);
    await cluster.run('rollout status sts/db --timeout=60s');
    expect(await cluster.run('exec db-1 -- cat /data/name')).toBe('mine\n');
  });
});

describe('an autoscaler', () => {
  it('adds replicas of a busy workload', async () => {
    await cluster.run('create deployment web --image=web --port=80');
    await cluster.run('set resources deployment web --requests=cpu=5m');
    await cluster.run('expose deployment web --port=80');
    await cluster.run('autoscale deployment web --cpu-percent=50 --max=5');
    await cluster.run("run load --image=busybox -- sh -c 'while sleep 0.05; do wget -q -O- http://web; done'");
    await expect
      .poll(() => read('describe hpa web'), { timeout: 30_000 })
      .toMatch(/SuccessfulRescale .* New size: [2-5]; reason: cpu resource/);
  });
});
