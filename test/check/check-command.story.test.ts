/** The built `troupe check` in a git repository, from the first finding to a pull request. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { weakening } from '../../bench/pull-requests/pull-requests.ts';
import type { ListedTarget } from '../../check/report/check-report.ts';
import { manifestOf, wellBuilt } from '../../check/testing/well-built-shop.ts';
import { ShopRepository } from './shop-repository.ts';

const web = wellBuilt('web', 2);
const repository = new ShopRepository(web);
afterAll(() => repository.remove());
const read = (file: string) => readFileSync(join(repository.folder, file), 'utf8');
const changed = (title: string) => manifestOf(weakening[title]?.(web) ?? {});
const check = (...words: string[]) => repository.troupe('check', 'k8s', '--jobs=1', '--nodes=1', ...words);

test('a pull request that removes a readiness probe fails in all reports, and --fix puts the probe back', () => {
  const weak = `# The shop\n${changed('no readiness probe for web')}`;
  repository.write(weak);
  const { status, stdout } = check('--base=main', '--fix', '--github', '--junit=r.xml', '--sarif=r.sarif');
  expect(stdout).toMatch(/^New: Each time you deploy web, requests fail/m);
  expect(stdout).toMatch(/^::error file=k8s\/shop.yaml,line=2,title=web/m);
  expect(read('summary.md')).toContain('**Worse than main');
  expect(read('r.xml')).toMatch(/name="rollout\/web"[^>]*><failure/);
  expect(JSON.parse(read('r.sarif')).runs[0].results[0]).toMatchObject({ ruleId: 'rollout', baselineState: 'new' });
  const probe = ['readinessProbe:', '  tcpSocket:', '    port: 8080', '  periodSeconds: 2'];
  expect(read('k8s/shop.yaml')).toBe(
    weak.replace('---', `${probe.map((line) => `${' '.repeat(10)}${line}\n`).join('')}---`),
  );
  expect(status).toBe(0);
  expect(repository.troupe('run', '.troupe/rollout-web.yaml', '--quiet').stdout).toContain('FAILED');
});

test('the fixed manifests have no finding, and the application file is written', () => {
  const { status, stdout, stderr } = check('--json');
  expect(JSON.parse(stdout)).toMatchObject({ conclusion: 'passed', findings: [], cluster: { nodes: 1 } });
  expect(stderr).toContain('troupe-app.yaml');
  expect(read('troupe-app.yaml')).toContain('web');
  expect(status).toBe(0);
});

test('a Service that leads nowhere is a finding, and fails a pull request', () => {
  repository.write(manifestOf(web).replace('targetPort: 8080', 'targetPort: 8081'));
  expect(check('--base=main')).toMatchObject({
    status: 1,
    stdout: expect.stringContaining('New: Requests to web:80 go to the port 8081'),
  });
});

test('bad input has the exit code 3 and a report, and bad usage has 2', () => {
  repository.write('kind: [');
  const { status, stdout } = check('--json');
  expect(JSON.parse(stdout).obstacles[0]).toMatchObject({ position: { file: 'k8s/shop.yaml', line: 1 } });
  expect([status, check('--zones=4').status]).toEqual([3, 2]);
});

test('of several targets, a pull request plays those of production that it changes; others come from standard input', () => {
  const fleet = new ShopRepository(web);
  onTestFinished(() => fleet.remove());
  for (const name of ['prod-eu', 'prod-us', 'dev']) fleet.write(manifestOf(web), `k8s/${name}/shop.yaml`);
  fleet.git('rm', 'k8s/shop.yaml');
  fleet.git('add', '.');
  fleet.git('commit', '--message=second');
  const checkAll = () =>
    JSON.parse(fleet.troupe('check', '.', '--base=main', '--json', '--jobs=1', '--nodes=1').stdout);
  const weak = changed('no readiness probe for web');
  fleet.write(weak, 'k8s/dev/shop.yaml');
  expect(checkAll()).toMatchObject({ conclusion: 'passed', results: [] });
  fleet.write(weak, 'k8s/prod-us/shop.yaml');
  const { conclusion, targets } = checkAll();
  expect([conclusion, targets.filter(({ isChecked }: ListedTarget) => isChecked)]).toMatchObject([
    'failed',
    [{ name: 'k8s/prod-us' }],
  ]);
  const piped = fleet.pipe(weak, 'check', '-', '--all', '--jobs=1', '--nodes=1');
  expect([piped.status, piped.stdout]).toEqual([0, expect.stringMatching(/by hand.*readinessProbe/s)]);
});
