/**
 * Tests of the script for charts, with three small charts. Without helm on the machine, `helm-stand-in.mjs` installs
 * them: it fills in the templates, and applies them with kubectl.
 */

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { findCharts } from './chart-folder.ts';
import { type ChartOptions, installChart, tryChart } from './installation.ts';
import { formatRow } from './result-table.ts';
import { reconcileTeams, serveWebhooks, type Team } from './teams-controller.ts';
import { UpProcess, untilLine } from './up-process.ts';

const hasHelm = spawnSync('helm', ['version']).status === 0;
const hasKubectl = spawnSync('kubectl', ['version', '--client']).status === 0;
const installing = test.skipIf(!hasHelm && !hasKubectl);
const options: ChartOptions = {
  helm: hasHelm ? 'helm' : join(import.meta.dirname, 'helm-stand-in.mjs'),
  speed: 10,
  timeoutSeconds: 600,
  isWholeLife: hasHelm,
};
const own = join(import.meta.dirname, 'own');
const teams = '/apis/example.com/v1/namespaces/teams/teams';

installing('charts with hooks, storage and tests become Ready', async () => {
  const [ledger = '', site = ''] = findCharts(own);
  const cluster = await UpProcess.start(options.speed);
  onTestFinished(() => cluster.stop());
  for (const chart of [ledger, site])
    expect(await tryChart(cluster, chart, options)).toMatchObject({ isReady: true, problem: '' });
});

installing('says why a chart is not Ready', async () => {
  const chart = join(own, 'site');
  const cluster = await UpProcess.start(options.speed, ['--missing-image', 'nginx:1.29']);
  onTestFinished(() => cluster.stop());
  const result = await installChart(cluster, chart, { ...options, timeoutSeconds: 100 });
  expect(result).toMatchObject({ isInstalled: true, isReady: false });
  expect(formatRow(result)).toMatch(
    /^\| site +\| yes +\| no +\| \d+ s +\| helm install: .*: server waits: ImagePullBackOff/,
  );
});

installing('a real controller with webhooks takes the place of a simulated one', async () => {
  const cluster = await UpProcess.start(5);
  onTestFinished(() => cluster.stop());
  await installChart(cluster, join(own, 'teams'), { ...options, isWholeLife: false });
  const certificates = join(cluster.folder, 'certs');
  const webhooks = await serveWebhooks(certificates);
  onTestFinished(webhooks.stop);
  const address = `127.0.0.1:${webhooks.port}`;
  const forward = cluster.run(
    'cluster',
    'forward',
    'teams',
    '--namespace',
    'teams',
    '--to',
    address,
    '--certs',
    certificates,
  );
  onTestFinished(() => void forward.kill('SIGINT'));
  await untilLine(forward, /requests to teams:443/);
  onTestFinished(await reconcileTeams(cluster.kubeconfig));
  const create = (name: string, members: string[]) =>
    cluster.client.create<Team>(teams, {
      apiVersion: 'example.com/v1',
      kind: 'Team',
      metadata: { name },
      spec: { members },
    });

  expect((await create('pirates', ['Anne', 'Mary'])).spec.size).toBe(2);
  await expect(create('nobody', [])).rejects.toThrow(
    'admission webhook "checks.example.com" denied the request: a team needs a member',
  );
  const readMembers = () => cluster.client.get('/api/v1/namespaces/teams/configmaps/pirates').catch(() => undefined);
  await expect.poll(readMembers, { timeout: 10_000 }).toMatchObject({ data: { members: 'Anne Mary' } });
});
