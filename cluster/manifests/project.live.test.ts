/** Tests folders of Kustomize and Helm, with programs that stand for the real ones. */

import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, expect, test, vi } from 'vitest';
import { formatProblem, readManifests } from './manifests.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-project-'));
afterAll(() => rmSync(folder, { recursive: true }));
afterEach(() => vi.unstubAllEnvs());

/** Makes a folder with these files. */
function folderWith(name: string, files: Readonly<Record<string, string>>): string {
  const path = join(folder, name);
  mkdirSync(path);
  for (const [file, text] of Object.entries(files)) writeFileSync(join(path, file), text);
  return path;
}

/** Lets only these programs be found. Each is a shell script. */
function install(name: string, programs: Readonly<Record<string, string>>): void {
  const path = folderWith(name, {});
  for (const [program, script] of Object.entries(programs)) {
    writeFileSync(join(path, program), `#!/bin/sh\n${script}\n`);
    chmodSync(join(path, program), 0o755);
  }
  vi.stubEnv('PATH', path);
}

/** Prints a ConfigMap that is named after the words of the command, without the folder. */
const printWords = (words: string) =>
  `printf 'apiVersion: v1\\nkind: ConfigMap\\nmetadata: { name: "%s" }\\n' "${words}"`;

const namesIn = (path: string) => readManifests([path]).manifests.map(({ object }) => object.metadata.name);
const problemsOf = (path: string) => readManifests([path]).problems.map(formatProblem).join('\n');

const kustomization = { 'kustomization.yaml': 'resources: [web.yaml]\n', 'web.yaml': 'kind: Missing\n' };
const chart = { 'Chart.yaml': 'apiVersion: v2\nname: shop\nversion: 0.1.0\n', 'values.yaml': 'replicas: 2\n' };

test('a folder of Kustomize is rendered by kubectl, and by kustomize where there is no kubectl', () => {
  const path = folderWith('kustomize', kustomization);
  install('both', { kubectl: printWords('kubectl-$1'), kustomize: printWords('kustomize-$1') });
  expect(namesIn(path)).toEqual(['kubectl-kustomize']);
  expect(namesIn(join(path, 'kustomization.yaml'))).toEqual(['kubectl-kustomize']);
  install('one', { kustomize: printWords('kustomize-$1') });
  expect(namesIn(path)).toEqual(['kustomize-build']);
});

test('a chart is rendered by helm, under its own name', () => {
  install('helm', { helm: printWords('$1-$2') });
  expect(namesIn(folderWith('chart', chart))).toEqual(['template-shop']);
});

test('where the tool is missing, the message has the command', () => {
  install('none', {});
  const path = folderWith('alone', kustomization);
  expect(problemsOf(path)).toContain('the folder needs Kustomize, but neither kubectl nor kustomize is installed');
  expect(problemsOf(path)).toContain(`kubectl kustomize ${path} > manifests.yaml`);
  const chartPath = folderWith('lone-chart', chart);
  expect(problemsOf(chartPath)).toContain('the folder needs Helm, but helm is not installed');
  expect(problemsOf(chartPath)).toContain(
    `helm template shop ${chartPath} --include-crds --skip-tests > manifests.yaml`,
  );
});

test.each([
  ['plain', 'error: no such file: base'],
  ['logged', 'E1230 05:39:23.149070 19 run.go:72] "command failed" err="no such file: base"'],
  ['long', 'E1230 05:39:23.149070 19 run.go:72] "command failed" err=<\n\tno such file:\n\t  base\n >'],
])('where the tool refuses the folder, its %s reason is shown', (name, error) => {
  install(`refusing-${name}`, { kubectl: `echo '${error}' >&2; exit 1` });
  const path = folderWith(`broken-${name}`, kustomization);
  expect(problemsOf(path)).toContain('cannot be rendered: error: no such file: base');
});
