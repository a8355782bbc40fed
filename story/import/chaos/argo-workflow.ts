/** Finds the ChaosEngines in a workflow of Argo, in which Litmus wraps its experiments, and when it would run them. */

import { parseDocuments } from '../../../cluster/manifests/yaml-parser.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import { ignoreFields, untracked } from '../field-reads.ts';
import { argoForm } from './chaos-form.ts';
import {
  addPlan,
  type ExperimentPlan,
  NoCounterpartError,
  planExperiment,
  readDuration,
  readPart,
} from './experiment-plan.ts';
import { planChaosEngine } from './litmus.ts';
import type { LitmusDefaults } from './litmus-settings.ts';

/** The API group of Argo Workflows. */
export const argoGroup = 'argoproj.io/';

interface ArgoSpec {
  readonly entrypoint?: string;
  readonly templates?: readonly ArgoTemplate[];
  readonly arguments?: { readonly parameters?: readonly { name: string; value?: unknown }[] };
  /** Of a CronWorkflow. */
  readonly workflowSpec?: ArgoSpec;
}

interface ArgoTemplate {
  readonly name: string;
  readonly steps?: readonly (readonly ArgoStep[])[];
  readonly dag?: { readonly tasks?: readonly ArgoStep[] };
  readonly inputs?: { readonly artifacts?: readonly { readonly raw?: { readonly data?: string } }[] };
  readonly suspend?: { readonly duration?: string };
}

interface ArgoStep {
  readonly name: string;
  readonly template?: string;
  readonly dependencies?: readonly string[];
  readonly depends?: string;
}

/** Fields of a step that change neither whether its template runs, nor when. */
const stepFields = ['name', 'template', 'arguments', 'dependencies', 'depends', 'continueOn', 'hooks', 'onExit'];

/** More steps than any workflow has. */
const stepsMax = 10_000;

/** Returns the objects in the files that a workflow carries: ChaosEngines, ChaosExperiments, and others. */
export function objectsInWorkflow({ spec }: KubernetesObject & { spec?: unknown }): KubernetesObject[] {
  const { templates = [], ...others } = specOf(spec);
  return templates.flatMap((template) => carriedObjects(template, others));
}

/** Adds the engines of a workflow to a plan. */
export function planArgoWorkflow(
  plan: ExperimentPlan,
  object: KubernetesObject & { spec?: unknown },
  defaults: LitmusDefaults,
): void {
  const { kind, metadata } = object;
  planExperiment(plan, `${kind} ${metadata.name}`, object.spec, (record, differs) => {
    const spec = specOf(readPart<ArgoSpec>(argoForm, record));
    // What is left is who runs the workflow, and with which files.
    ignoreFields(record as object, ...Object.keys(untracked(record) as object));
    if (kind === 'CronWorkflow') differs('it runs once');
    addPlan(plan, new ArgoRun(metadata.name, spec, defaults).plan());
    return [];
  });
}

function specOf(record: unknown): ArgoSpec {
  const spec = (untracked(record) ?? {}) as ArgoSpec;
  return spec.workflowSpec ?? spec;
}

/** Follows the steps of one workflow. */
class ArgoRun {
  readonly #workflow: string;
  readonly #spec: ArgoSpec;
  readonly #defaults: LitmusDefaults;
  readonly #planned: ExperimentPlan = { actions: [], leftOut: [], differences: [] };
  #steps = 0;

  constructor(workflow: string, spec: ArgoSpec, defaults: LitmusDefaults) {
    this.#workflow = workflow;
    this.#spec = spec;
    this.#defaults = defaults;
  }

  plan(): ExperimentPlan {
    this.#runTemplate(this.#spec.entrypoint ?? '', 0, []);
    return this.#planned;
  }

  /** Runs a template from a time on, and returns when it is over. */
  #runTemplate(name: string, atMs: number, parents: readonly string[]): number {
    if (++this.#steps > stepsMax) throw new NoCounterpartError(`has more than ${stepsMax} steps`);
    const template = this.#spec.templates?.find((one) => one.name === name);
    if (template === undefined) return this.#leaveOut(name, 'the workflow has no such template', atMs);
    if (parents.includes(name)) return this.#leaveOut(name, 'it contains itself', atMs);
    const path = [...parents, name];
    if (template.steps !== undefined)
      return template.steps.reduce(
        (fromMs, group) => Math.max(fromMs, ...group.map((step) => this.#runStep(step, fromMs, path))),
        atMs,
      );
    if (template.dag !== undefined) return this.#runTasks(template.dag.tasks ?? [], atMs, path);
    if (template.suspend !== undefined) return atMs + suspensionMs(template.suspend.duration);
    const engines = carriedObjects(template, this.#spec).filter(({ kind }) => kind === 'ChaosEngine');
    if (engines.length === 0) return this.#leaveOut(name, 'its container is not run, and takes no time', atMs);
    return engines.reduce((fromMs, engine) => planChaosEngine(this.#planned, engine, this.#defaults, fromMs), atMs);
  }

  #runStep(step: ArgoStep, atMs: number, path: readonly string[]): number {
    const unknown = Object.keys(step).filter((field) => !stepFields.includes(field));
    if (unknown.length > 0) return this.#leaveOut(step.name, `${unknown.join(', ')} is not supported`, atMs);
    return this.#runTemplate(step.template ?? '', atMs, path);
  }

  /** Runs tasks, each after those that it depends on. */
  #runTasks(tasks: readonly ArgoStep[], atMs: number, path: readonly string[]): number {
    const ends = new Map<string, number>();
    let waiting = tasks;
    while (waiting.length > 0) {
      const next = waiting.filter((task) => dependenciesOf(task, tasks).every((name) => ends.has(name)));
      if (next.length === 0) throw new NoCounterpartError('has tasks that depend on each other in a cycle');
      for (const task of next) {
        const beginMs = Math.max(atMs, ...dependenciesOf(task, tasks).map((name) => ends.get(name) ?? 0));
        ends.set(task.name, this.#runStep(task, beginMs, path));
      }
      waiting = waiting.filter((task) => !next.includes(task));
    }
    return Math.max(atMs, ...ends.values());
  }

  #leaveOut(name: string, text: string, atMs: number): number {
    this.#planned.leftOut.push({ experiment: `${name || 'entrypoint'} of workflow ${this.#workflow}`, text });
    return atMs;
  }
}

/** Returns the tasks before a task: a list of names, or an expression such as `a && b.Succeeded`. */
function dependenciesOf({ dependencies, depends = '' }: ArgoStep, tasks: readonly ArgoStep[]): readonly string[] {
  const named = dependencies ?? depends.match(/[\w-]+/g) ?? [];
  return tasks.map(({ name }) => name).filter((name) => named.includes(name));
}

/** Argo takes `20s`, and a number of seconds. */
function suspensionMs(duration = '0'): number {
  return /^\d+$/.test(duration) ? Number(duration) * 1000 : (readDuration(duration) ?? 0);
}

/** Returns the objects in the files of a template, with the workflow's parameters filled in. */
function carriedObjects({ inputs }: ArgoTemplate, { arguments: given }: ArgoSpec): KubernetesObject[] {
  const parameters = new Map((given?.parameters ?? []).map(({ name, value }) => [name, String(value ?? '')]));
  return (inputs?.artifacts ?? []).flatMap(({ raw }) => {
    const text = (raw?.data ?? '').replaceAll(
      /\{\{ ?workflow\.parameters\.([\w-]+) ?\}\}/g,
      (placeholder, name: string) => parameters.get(name) ?? placeholder,
    );
    return [...parseDocuments(text)].flatMap((document) => {
      const object = document.errors.length > 0 ? undefined : (document.toJS() as KubernetesObject | null);
      if (typeof object !== 'object' || typeof object?.metadata !== 'object') return [];
      const { metadata } = object;
      return [{ ...object, metadata: { ...metadata, name: metadata.name ?? metadata.generateName ?? 'unnamed' } }];
    });
  });
}
