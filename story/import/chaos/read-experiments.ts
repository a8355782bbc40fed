/** Reads the experiments of Chaos Mesh and Litmus from YAML, as teams apply them to a real cluster. */

import { decodeBeginning } from '../../../cluster/manifests/text-file.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import { parseYamlDocuments } from '../formats/kwok.ts';
import { findFormError } from '../record-form.ts';
import { SkippedObjects } from '../recording.ts';
import { withoutNestedSecrets } from '../secrets.ts';
import { importError, type RecordingFile } from '../source.ts';
import { argoGroup, objectsInWorkflow, planArgoWorkflow } from './argo-workflow.ts';
import { litmusExperimentForm } from './chaos-form.ts';
import { planWorkflow } from './chaos-workflow.ts';
import { addPlan, type ExperimentPlan, NoCounterpartError, planExperiment } from './experiment-plan.ts';
import { litmusGroup, planChaosEngine } from './litmus.ts';
import type { LitmusDefaults, LitmusVariable } from './litmus-settings.ts';
import { placeExperiment, repeatExperiment } from './timed-experiment.ts';

/** The content of a file: experiments, and the other objects beside them, such as the application. */
export interface ExperimentFile {
  readonly plan: ExperimentPlan;
  readonly objects: readonly KubernetesObject[];
}

/** Returns whether a file has experiments, by themselves or in a workflow of Argo. */
export function hasExperiments({ head }: RecordingFile): boolean {
  const text = decodeBeginning(head);
  const isApplied =
    /(?:^|[{,])[ \t]*(?:- )?["']?apiVersion["']?[ \t]*:[ \t]*["']?(?:chaos-mesh\.org|litmuschaos\.io)\//m;
  return isApplied.test(text) || (text.includes(argoGroup) && text.includes(litmusGroup));
}

/** Objects of Litmus that are no experiments: the defaults of their settings, and their results. */
const litmusSupport: readonly string[] = ['ChaosExperiment', 'ChaosResult'];

/** Reads a file. @throws InputError */
export async function readExperiments(source: RecordingFile): Promise<ExperimentFile> {
  const plan: ExperimentPlan = { actions: [], leftOut: [], differences: [] };
  const all: KubernetesObject[] = [];
  for await (const object of parseYamlDocuments(source)) all.push(object);
  const workflows = all.filter(isArgoWorkflow);
  const defaults = defaultsIn([...all, ...workflows.flatMap(objectsInWorkflow)]);
  for (const object of all) planObject(plan, object, defaults);
  if (plan.actions.length > 0) {
    const skipped = new SkippedObjects();
    const objects = all.flatMap((object) => (isExperiment(object) ? [] : withoutNestedSecrets(object, skipped)));
    plan.leftOut.push(...skipped.lines.map((text) => ({ experiment: 'the application', text })));
    return { plan, objects };
  }
  const reasons = plan.leftOut.map(({ experiment, text }) => `\n    ${experiment}: ${text}`).join('');
  throw importError(
    source.path,
    `has no supported experiment${reasons}`,
    'docs/reference/imports.md lists the supported ones',
  );
}

function isArgoWorkflow({ apiVersion, kind }: KubernetesObject): boolean {
  return apiVersion.startsWith(argoGroup) && kind.endsWith('Workflow');
}

/** Returns whether an object belongs to an experiment, and not to the application that it breaks. */
function isExperiment(object: KubernetesObject): boolean {
  return [chaosMeshGroup, litmusGroup].some((group) => object.apiVersion.startsWith(group)) || isArgoWorkflow(object);
}

function planObject(plan: ExperimentPlan, object: KubernetesObject, defaults: LitmusDefaults): void {
  const { apiVersion, kind, metadata } = object;
  if (apiVersion.startsWith(chaosMeshGroup)) planChaosObject(plan, object);
  else if (isArgoWorkflow(object)) planArgoWorkflow(plan, object, defaults);
  else if (!apiVersion.startsWith(litmusGroup) || litmusSupport.includes(kind)) return;
  else if (kind === 'ChaosEngine') planChaosEngine(plan, object, defaults);
  else plan.leftOut.push({ experiment: `${kind} ${metadata.name}`, text: 'this kind is not supported' });
}

/** Returns the settings that the ChaosExperiments among some objects give, by the name of each. */
function defaultsIn(objects: readonly (KubernetesObject & { spec?: unknown })[]): LitmusDefaults {
  const experiments = objects.filter(({ kind }) => kind === 'ChaosExperiment');
  return new Map(
    experiments.map(({ metadata, spec }) => {
      const hasForm = findFormError(litmusExperimentForm, spec ?? {}) === undefined;
      const { definition } = (hasForm ? (spec ?? {}) : {}) as { definition?: { env?: readonly LitmusVariable[] } };
      const given = (definition?.env ?? []).filter(({ value }) => value !== undefined && value !== '');
      return [metadata.name, Object.fromEntries(given.map(({ name, value }) => [name, String(value)]))];
    }),
  );
}

/** The API group of Chaos Mesh. */
const chaosMeshGroup = 'chaos-mesh.org/';

/** Set to "true", it stops an experiment or a schedule. */
const pauseAnnotation = 'experiment.chaos-mesh.org/pause';

/** Adds an object of Chaos Mesh to a plan. */
export function planChaosObject(plan: ExperimentPlan, object: KubernetesObject & { spec?: object }): void {
  const { kind, metadata, spec } = object;
  const { name, namespace = 'default', annotations } = metadata;
  planExperiment(plan, `${kind} ${name}`, spec, (record, differs) => {
    if (annotations?.[pauseAnnotation] === 'true') throw new NoCounterpartError(`is paused by ${pauseAnnotation}`);
    const placement = { atMs: 0, namespace, differs };
    if (kind === 'Workflow') {
      addPlan(plan, planWorkflow(name, namespace, record));
      return [];
    }
    return kind === 'Schedule' ? repeatExperiment(record, placement) : placeExperiment(kind, record, placement);
  });
}
