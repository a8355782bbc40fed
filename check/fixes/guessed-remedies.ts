/** Finds the remedies that rest on a guess: those that would be different without the repairs of the mistakes. */

import { type DeployedWorkload, findWorkloads } from '../../story/application/play/workloads.ts';
import type { Change } from '../../story/application/remedies/changes.ts';
import { remedies } from '../../story/application/remedies/remedies.ts';
import { changeKey } from '../report/object-changes.ts';
import type { CheckedApplication } from '../setup/test-bed.ts';

/** Returns the titles of the changes that must not be offered for a workload of the repaired application. */
export function findGuessedChanges(
  workload: DeployedWorkload,
  repaired: CheckedApplication,
  { manifests, application, flows }: Pick<CheckedApplication, 'manifests' | 'application' | 'flows'>,
): Set<string> {
  // Where only a port suggests that a Service is meant for the workload, it says nothing about its program.
  const services = application.services.filter(({ meantBy }) => meantBy !== 'port');
  const written = { ...repaired, manifests, flows, application: { ...application, services } };
  const asWritten = findWorkloads(written.application, manifests).filter(({ name }) => name === workload.name);
  const certain = new Set(asWritten.flatMap((one) => possibleChanges(one, written)).map(changeKey));
  const guessed = possibleChanges(workload, repaired).filter((change) => !certain.has(changeKey(change)));
  return new Set(guessed.map(({ title }) => title));
}

function possibleChanges(workload: DeployedWorkload, checked: CheckedApplication): Change[] {
  const patient = { workload, deployed: checked, troubles: new Set<never>() };
  return Object.values(remedies).flatMap(({ helps, changesFor }) => (helps ? changesFor(patient) : []));
}
