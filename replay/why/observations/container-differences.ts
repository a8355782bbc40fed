/** What the containers of a failing run were started with, and those of the healthy runs were not. No object shows that. */

import { deepEqual } from '../../../protocol/deep-equal.ts';
import { listWords } from '../../../protocol/text/lists.ts';
import { differingFields } from '../../diff/fields.ts';
import { changedSpecFields } from '../explain/changed-fields.ts';
import { type ContainerRun, uidOf } from '../facts/process-courses.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import { describeField, once } from './object-differences.ts';
import { subjectOf, weights, withoutChance } from './observation.ts';
import type { ObservationTotal } from './run-observations.ts';

const namesMax = 4;

/** Compares the last container of each workload and name: its variables, and the description of its image. */
export function compareContainers(facts: RunFacts, healthy: readonly RunFacts[], atMs: number): ObservationTotal[] {
  const ofHealthy = healthy.map((run) => containersAt(run, atMs));
  return [...containersAt(facts, atMs)].flatMap(([key, { subject, run }]) => {
    const others = ofHealthy.flatMap((containers) => containers.get(key)?.run ?? []);
    const [other] = others;
    if (other === undefined) return [];
    const first = facts.processes.runs.get(uidOf(run.address))?.find(({ name }) => name === run.name) ?? run;
    // Restarts do not change what a container has got.
    const since = deepEqual(first.input.config.env, run.input.config.env) ? first : run;
    const title = `The container ${run.name} of ${run.input.pod}`;
    const program = changedSpecFields(run.input.workload, other.input.workload)
      .filter(({ one, other }) => typeof (one ?? other) !== 'string')
      .map((field) => describeField({ ...field, path: field.path.replace(/^spec\./, '') }));
    const texts = [
      ...describeVariables(run, others),
      ...(program.length > 0 ? [`runs a program with ${listWords(program, 2)}`] : []),
    ];
    return texts.map((text) => once('config', subject, `${title} ${text}`, weights.problem, since));
  });
}

/** Only names are told, since a value may be from a Secret. */
function describeVariables(run: ContainerRun, healthy: readonly ContainerRun[]): string[] {
  const [first = [], ...rest] = healthy.map(({ input }) => differingFields(run.input.config.env, input.config.env));
  const fields = first
    .filter(({ path }) => rest.every((all) => all.some((one) => one.path === path)))
    .sort((a, b) => a.path.length - b.path.length);
  const parts = {
    'has variables that it lacks in the healthy run': fields.filter(({ other }) => other === undefined),
    'lacks variables that it has in the healthy run': fields.filter(({ one }) => one === undefined),
    'has other values than in the healthy run': fields.filter(
      ({ one, other }) =>
        one !== undefined && other !== undefined && withoutChance(String(one)) !== withoutChance(String(other)),
    ),
  };
  return Object.entries(parts).flatMap(([words, some]) => {
    const names = some.map(({ path }) => path);
    return names.length === 0 ? [] : `${words}: ${listWords(names, namesMax)}`;
  });
}

function containersAt(facts: RunFacts, atMs: number): Map<string, { subject: string; run: ContainerRun }> {
  const last = new Map<string, { subject: string; run: ContainerRun }>();
  for (const [uid, { pod }] of facts.objects.pods) {
    const subject = subjectOf(facts, pod);
    for (const run of facts.processes.runs.get(uid) ?? [])
      if (run.atMs <= atMs) last.set(`${subject} ${run.name}`, { subject, run });
  }
  return last;
}
