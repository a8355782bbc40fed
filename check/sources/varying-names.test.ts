/** Which Jobs may get another name each time they are deployed. */

import { expect, test } from 'vitest';
import { filesInMemory } from '../../cluster/files/files.ts';
import { readLocated } from '../../cluster/manifests/manifests.ts';
import { PipelineGaps } from './pipeline-gaps.ts';
import { findVaryingNames } from './varying-names.ts';

const revision = { part: '.Release.Revision', isCertain: true };
const maybeRevision = { ...revision, isCertain: false };

test.each<[string, string | undefined, boolean, object?]>([
  ['awesome-migrate', 'name: awesome-migrate', false],
  ['migrate-1', 'name: migrate-1', false],
  ['migrate-1', 'name: migrate-1', true],
  ['migrate-12', 'name: {{ .Values.name }}', true],
  ['migrate-1', 'name: migrate-{{ .Release.Revision }}', true, revision],
  ['migrate-1', 'name: {{ include "job" . }}', true, maybeRevision],
  ['migrate-1', undefined, true, maybeRevision],
  ['migrate-some-tag', 'name: migrate-<TAG>', false, { part: '<TAG>', isCertain: false }],
])('the Job %s, written as "%s"; in a chart: %j', (name, line, isOfChart, expected) => {
  const position = { file: 'rendered', line: 1 };
  const value = { apiVersion: 'batch/v1', kind: 'Job', metadata: { name } };
  const { manifests } = readLocated([{ value, position, locate: () => position }]);
  const gaps = new PipelineGaps(() => ({ file: 'job.yaml', line: 2 }));
  gaps.standIn('<TAG>');
  const files = filesInMemory(line === undefined ? {} : { 'job.yaml': `metadata:\n  ${line}\n` });
  const names = findVaryingNames(manifests, isOfChart ? ['rendered'] : [], gaps, files);
  expect([...names.values()][0]).toEqual(expected);
});
