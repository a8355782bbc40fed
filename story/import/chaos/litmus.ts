/** Converts the experiments of Litmus: those that a ChaosEngine runs, one after the other. */

import type { KubernetesObject } from '../../../protocol/objects.ts';
import { ignoreFields } from '../field-reads.ts';
import { engineForm } from './chaos-form.ts';
import {
  addPlan,
  checkUnread,
  type ExperimentPlan,
  NoCounterpartError,
  type NoteDifference,
  planExperiment,
  readPart,
} from './experiment-plan.ts';
import { litmusFaults } from './litmus-faults.ts';
import { type LitmusDefaults, LitmusSettings, type LitmusVariable } from './litmus-settings.ts';
import { applicationOf, type EngineApplication, type EngineTargets } from './litmus-targets.ts';

/** The API group of Litmus. */
export const litmusGroup = 'litmuschaos.io/';

interface EngineSpec extends EngineTargets {
  readonly annotationCheck?: unknown;
  readonly engineState?: string;
  readonly experiments?: readonly EngineExperiment[];
}

interface EngineExperiment {
  readonly name: string;
  readonly spec?: {
    readonly components?: { readonly env?: readonly LitmusVariable[] };
    readonly probe?: readonly unknown[];
  };
}

/** Fields that say how Litmus runs an engine, and not what it breaks. */
const engineSupport = [
  'chaosServiceAccount',
  'components',
  'monitoring',
  'jobCleanUpPolicy',
  'auxiliaryAppInfo',
  'defaultHealthCheck',
  'terminationGracePeriodSeconds',
];
const componentSupport = [
  'configMaps',
  'secrets',
  'experimentAnnotations',
  'experimentImage',
  'experimentImagePullSecrets',
  'nodeSelector',
  'statusCheckTimeouts',
  'resources',
  'tolerations',
];

/** Adds the experiments of a ChaosEngine to a plan, from a time on. Returns when they are over. */
export function planChaosEngine(
  plan: ExperimentPlan,
  { metadata, spec }: KubernetesObject & { spec?: unknown },
  defaults: LitmusDefaults,
  atMs = 0,
): number {
  const { name, namespace = 'default' } = metadata;
  let endMs = atMs;
  planExperiment(plan, `ChaosEngine ${name}`, spec, (record, differs) => {
    const engine = readPart<EngineSpec>(engineForm, record);
    ignoreFields(engine, ...engineSupport);
    if ((engine.engineState ?? 'active') !== 'active')
      throw new NoCounterpartError(`does not run: its engineState is ${engine.engineState}`);
    if (String(engine.annotationCheck) === 'true')
      differs('includes applications without the annotation litmuschaos.io/chaos');
    const application = applicationOf(engine, namespace);
    const own: ExperimentPlan = { actions: [], leftOut: [], differences: [] };
    for (const experiment of engine.experiments ?? [])
      endMs = planEngineExperiment(own, { engine: name, application, experiment, defaults, atMs: endMs });
    addPlan(plan, own);
    return [];
  });
  return endMs;
}

/** What is needed to plan one experiment of an engine. */
interface EngineStep {
  readonly engine: string;
  readonly application: EngineApplication;
  readonly experiment: EngineExperiment;
  readonly defaults: LitmusDefaults;
  readonly atMs: number;
}

/** Adds an experiment, and returns when it is over. */
function planEngineExperiment(
  plan: ExperimentPlan,
  { engine, application, experiment: { name, spec }, defaults, atMs }: EngineStep,
): number {
  const variables = spec?.components?.env ?? [];
  ignoreFields(spec?.components, ...componentSupport);
  ignoreFields(spec, 'probe', 'rank');
  const settings = new LitmusSettings(name, variables, defaults);
  let endMs = atMs;
  planExperiment(plan, `${name} of ChaosEngine ${engine}`, {}, (_, differs: NoteDifference) => {
    const lengthMs = settings.number('TOTAL_CHAOS_DURATION', 60) * 1000;
    const rampMs = settings.number('RAMP_TIME', 0) * 1000;
    const beginMs = atMs + rampMs;
    endMs = beginMs + lengthMs + rampMs;
    const convert = Object.hasOwn(litmusFaults, name) ? litmusFaults[name] : undefined;
    if (convert === undefined) throw new NoCounterpartError('this fault is not supported');
    if ((spec?.probe ?? []).length > 0) differs('its probes are not imported: add them under expect');
    const actions = convert({ application, settings, lengthMs, differs });
    checkUnread(settings.unread);
    return actions.map((one) => ({ ...one, atMs: beginMs + one.atMs }));
  });
  return endMs;
}
