/** Converts a Workflow of Chaos Mesh: its experiments begin and end when the workflow would begin and end them. */

import { formatMs } from '../../value-formats.ts';
import { ignoreFields, untracked } from '../field-reads.ts';
import { workflowForm } from './chaos-form.ts';
import { type ExperimentPlan, NoCounterpartError, planExperiment, readDuration, readPart } from './experiment-plan.ts';
import { embeddedSpec, placeExperiment, repeatExperiment } from './timed-experiment.ts';

/** A workflow, and the template that it begins with. */
interface WorkflowSpec {
  readonly entry?: string;
  readonly templates?: readonly WorkflowTemplate[];
}

/** A node of a workflow. */
interface WorkflowTemplate extends Readonly<Record<string, unknown>> {
  readonly name: string;
  readonly templateType?: string;
  readonly deadline?: string;
  readonly children?: readonly string[];
}

/** More parts than any workflow has. One whose parts contain each other several times could have billions. */
const partsMax = 10_000;

/** Parts that do something other than break the cluster. They take no time here. */
const otherWork: Readonly<Record<string, string>> = {
  Task: 'its container is not run, it takes no time, and its conditional branches are skipped',
  StatusCheck: 'put its checks under expect; it takes no time here',
};

/** Returns the experiments of a workflow at the times when it would begin them. @throws NoCounterpartError */
export function planWorkflow(workflow: string, namespace: string, record: unknown): ExperimentPlan {
  const plan: ExperimentPlan = { actions: [], leftOut: [], differences: [] };
  const spec = readPart<WorkflowSpec>(workflowForm, record);
  const { entry = '', templates = [] } = untracked(spec) as WorkflowSpec;
  // Each template is planned as an experiment of its own, which knows its fields.
  ignoreFields(spec, 'entry', 'templates');
  const byName = new Map(templates.map((template) => [template.name, template]));
  let parts = 0;

  /** Adds a template that begins at a time, while `endMs` ends all that contain it. Returns when it is over. */
  function add(name: string, atMs: number, endMs: number, parents: readonly string[]): number {
    if (++parts > partsMax) throw new NoCounterpartError(`has more than ${partsMax} parts`);
    const template = byName.get(name);
    const { templateType = '' } = template ?? {};
    const experiment = `${templateType || 'template'} ${name} of workflow ${workflow}`;
    const problem = problemOf(template, { isNested: parents.includes(name), atMs, endMs });
    if (problem !== undefined || template === undefined) {
      plan.leftOut.push({ experiment, text: problem ?? '' });
      return Math.min(atMs, endMs);
    }
    const { children = [], deadline } = template;
    const deadlineMs = readDuration(deadline);
    const ownEndMs = Math.min(endMs, deadlineMs === undefined ? Number.POSITIVE_INFINITY : atMs + deadlineMs);
    const path = [...parents, name];
    if (templateType === 'Serial') return children.reduce((fromMs, child) => add(child, fromMs, ownEndMs, path), atMs);
    if (templateType === 'Parallel')
      return Math.max(atMs, ...children.map((child) => add(child, atMs, ownEndMs, path)));
    if (templateType === 'Suspend') return ownEndMs;
    planExperiment(plan, experiment, template, (own, differs) => {
      const fields = own as WorkflowTemplate;
      ignoreFields(fields, 'name', 'templateType', 'deadline');
      const limitMs = ownEndMs === Number.POSITIVE_INFINITY ? undefined : ownEndMs - atMs;
      const placement = { atMs, limitMs, namespace, differs };
      if (templateType === 'Schedule') return repeatExperiment(fields.schedule, placement);
      return placeExperiment(templateType, embeddedSpec(fields, templateType), placement);
    });
    return ownEndMs;
  }
  add(entry, 0, Number.POSITIVE_INFINITY, []);
  return plan;
}

/** Returns why a template does nothing; undefined where it does something. */
function problemOf(
  template: WorkflowTemplate | undefined,
  { isNested, atMs, endMs }: { isNested: boolean; atMs: number; endMs: number },
): string | undefined {
  if (template === undefined) return 'the workflow has no such template';
  if (isNested) return 'it contains itself';
  if (atMs === Number.POSITIVE_INFINITY) return 'it never starts: the step before it has no deadline';
  if (atMs >= endMs) return `it never starts: the deadline expires first, after ${formatMs(endMs)}`;
  return otherWork[template.templateType ?? ''];
}
