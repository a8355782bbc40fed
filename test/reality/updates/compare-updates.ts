/** Holds what `troupe check --base` says of an update against helm upgrade and kubectl apply on the real cluster. */

import { execFileSync } from 'node:child_process';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { helmDeployer, kubectlDeployer } from '../../../check/setup/deployer.ts';
import { manifestOf, type ShopObjects } from '../../../check/testing/well-built-shop.ts';
import { checkSmallUpdate } from '../../../check/update/testing/small-updates.ts';
import type { Deployment, Service } from '../../../protocol/objects.ts';
import { outputOf, toolsFolder, withMachines } from '../cluster/machines.ts';
import { clientAddresses, machineCount, RealCluster } from '../cluster/real-cluster.ts';
import { drawChange } from './drawn-changes.ts';

/** The cases mostly wait, so several run at once, each in its own namespace. */
const casesAtOnce = 7;
/** What has not completed by then hangs. */
const timeout = '--timeout=100s';

const describe = (end: string, hasLost: boolean) => `${end}, ${hasLost ? 'loses requests' : 'no loss'}`;

/** Returns what is wrong: more than one update in 20. */
export async function compareUpdates(seeds: readonly (number | string)[]): Promise<string[]> {
  execFileSync(join(import.meta.dirname, '../cluster/install.sh'), [toolsFolder], { stdio: 'inherit' });
  // A machine has its own /tmp, and cannot read root's home.
  copyFileSync(execFileSync('which', ['helm'], { encoding: 'utf8' }).trim(), join(toolsFolder, 'bin', 'helm'));
  const real = new Map<number | string, string>();
  await withMachines(machineCount, async (machines) => {
    const cluster = new RealCluster(machines);
    await cluster.start();
    const queue = [...seeds];
    const work = async () => {
      for (let seed = queue.shift(); seed !== undefined; seed = queue.shift()) {
        real.set(seed, await deploy(cluster, seed).catch((error) => `not measured: ${error}`));
        console.error(`update ${seed}: ${real.get(seed)}`);
      }
    };
    await Promise.all(Array.from({ length: casesAtOnce }, work));
  });
  let right = 0;
  for (const seed of seeds) {
    const { title, tool, base, head } = drawChange(seed);
    const { updates = [], unread = [] } = await checkSmallUpdate(
      base,
      head,
      tool === 'helm' ? helmDeployer : kubectlDeployer,
    );
    const { end = 'completes', lostSeconds = 0 } = updates[0] ?? {};
    const ours = unread[0]?.what ?? describe(end, lostSeconds > 0);
    right += Number(ours === real.get(seed));
    console.log(
      `update ${seed} (${title}): ${ours === real.get(seed) ? `right: ${ours}` : `WRONG\n  Linux   ${real.get(seed)}\n  Troupe  ${ours}`}`,
    );
  }
  console.log(`${right} of ${seeds.length} updates are right.`);
  return 20 * right < 19 * seeds.length ? ['updates'] : [];
}

async function deploy(cluster: RealCluster, seed: number | string): Promise<string> {
  const { tool, base, head } = drawChange(seed);
  const namespace = `update-${seed}`;
  const machine = cluster.node('node-2');
  const chart = `/run/${namespace}`;
  const run = (...words: string[]) => machine.run([...words, `--namespace=${namespace}`]);
  const apply = async (objects: ShopObjects) => {
    const file = await machine.write(`${chart}/templates/all.yaml`, manifestOf(objects));
    await (tool === 'helm'
      ? run('helm', 'upgrade', '--install', 'shop', chart, timeout, '--disable-openapi-validation')
      : run('kubectl', 'apply', '--filename', file));
    await run(
      'kubectl',
      'rollout',
      'status',
      `deployment/${(objects['deployment/web'] as Deployment).metadata.name}`,
      timeout,
    );
  };
  await machine.run(['mkdir', '--parents', `${chart}/templates`]);
  await machine.write(`${chart}/Chart.yaml`, { apiVersion: 'v2', name: 'shop', version: '1.0.0' });
  await run('kubectl', 'create', 'namespace', namespace);
  await apply(base);
  // kube-proxy has to learn of the pods.
  await pause(6000);
  const url = `http://${(cluster.find('services', namespace, 'web') as Service).spec.clusterIP}/`;
  const flow = { url, source: clientAddresses[0], ratePerSecond: 5, timeoutMs: 10_000 };
  const sender = cluster.visitors.startInNetwork('program', 'client', JSON.stringify(flow));
  const failed = outputOf(sender);
  const error = await apply(head).then(() => '', String);
  // The old pods have to stop.
  await pause(20_000);
  sender.stdin.end();
  const hasLost = Number(await failed) > 1;
  await run('kubectl', 'delete', 'deployments,jobs', '--all', '--wait=false');
  return describe(
    /is invalid/.test(error) ? 'refused' : /timed out/.test(error) ? 'hangs' : error || 'completes',
    hasLost,
  );
}
