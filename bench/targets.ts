/** The row of `troupe check .`: how long it takes to choose a target, and how that grows with the repository. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { stringify } from 'yaml';
import { TargetChoice } from '../check/targets/target-choice.ts';
import { wellBuilt } from '../check/testing/well-built-shop.ts';
import { repositoryDisk } from '../cluster/files/repository-disk.ts';
import type { Figures } from './shared/measure.ts';

/** Returns the files of an application: plain, as overlays or as a chart, each with two environments. */
function filesOf(index: number): Record<string, string> {
  const name = `part-${index}`;
  const objects = Object.values(wellBuilt(name, 2)).map((object) => stringify(object));
  const manifests = (folder: string) => objects.map((text, i) => [`${folder}/${i}.yaml`, text]);
  const layouts = [
    [...manifests('prod'), ...manifests('staging')],
    [
      ...manifests('base'),
      ['base/kustomization.yaml', `resources: [${objects.map((_, i) => `${i}.yaml`)}]`],
      ...['prod', 'staging'].map((folder) => [`${folder}/kustomization.yaml`, 'resources: [../base]']),
    ],
    [
      ...manifests('templates'),
      ['Chart.yaml', `apiVersion: v2\nname: ${name}\nversion: 1.0.0`],
      ...['values', 'values-prod', 'values-staging'].map((file) => [`${file}.yaml`, 'replicas: 2']),
    ],
  ];
  const own = layouts[index % layouts.length] ?? [];
  return Object.fromEntries(own.map(([path, text = '']) => [`apps/${name}/${path}`, text]));
}

/** Returns the seconds until the first of the targets in a repository of so many manifests is read. */
function secondsFor(fileCount: number): number {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-bench-'));
  try {
    for (let index = 0, written = 0; written < fileCount; index++) {
      for (const [path, text] of Object.entries(filesOf(index))) {
        mkdirSync(dirname(join(folder, path)), { recursive: true });
        writeFileSync(join(folder, path), text);
        written++;
      }
    }
    const startMs = performance.now();
    const choice = new TargetChoice([folder], { files: repositoryDisk([folder]) });
    const { target } = choice.read(choice.ofProduction[0]);
    if (target?.environment !== 'production') throw new Error('production was not chosen');
    choice.list([target]);
    return (performance.now() - startMs) / 1000;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Measures 5,000 files first, while nothing is compiled yet, as in a command. */
export function measureTargets(): Figures {
  const seconds = secondsFor(5000);
  const few = secondsFor(2000);
  const many = secondsFor(20_000);
  return { secondsFor5000Files: seconds, growthForTenTimesTheFiles: many / few };
}
