/** The settings of an experiment of Litmus: its environment variables, with the defaults of the published experiments. */

import { ignoreFields, trackReads, unreadFields } from '../field-reads.ts';
import { NoCounterpartError } from './experiment-plan.ts';

/** An environment variable, as a ChaosEngine or a ChaosExperiment has it. */
export interface LitmusVariable {
  readonly name: string;
  readonly value?: unknown;
}

/** Settings by experiment, then by variable. */
export type LitmusDefaults = ReadonlyMap<string, Readonly<Record<string, string>>>;

/** Where the published experiments have other defaults than the rest. A ChaosExperiment in the file comes first. */
const publishedDefaults: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'pod-delete': { TOTAL_CHAOS_DURATION: '15', CHAOS_INTERVAL: '5', FORCE: 'true' },
  'container-kill': { TOTAL_CHAOS_DURATION: '20', CHAOS_INTERVAL: '10' },
  'docker-service-kill': { TOTAL_CHAOS_DURATION: '90' },
};

/** Variables that say how the experiment itself is run, and not what it breaks. */
const withoutEffect = [
  'LIB',
  'LIB_IMAGE',
  'LIB_IMAGE_PULL_POLICY',
  'TC_IMAGE',
  'STRESS_IMAGE',
  'CONTAINER_RUNTIME',
  'SOCKET_PATH',
  'CONTAINER_PATH',
  'CHAOS_SERVICE_ACCOUNT',
  'CHAOS_NAMESPACE',
  'INSTANCE_ID',
  'SET_HELPER_DATA',
  'TERMINATION_GRACE_PERIOD_SECONDS',
  'DEFAULT_HEALTH_CHECK',
  'STATUS_CHECK_DELAY',
  'STATUS_CHECK_TIMEOUT',
  'AUXILIARY_APPINFO',
  'SSH_USER',
  'REBOOT_COMMAND',
  'TARGET_NODE_IP',
];

/** Reads the settings of one experiment, and knows which of them nobody has read. */
export class LitmusSettings {
  readonly #values: Readonly<Record<string, string>>;

  constructor(experiment: string, variables: readonly LitmusVariable[], defaults: LitmusDefaults) {
    const own = variables.map(({ name, value }) => [name, String(value ?? '')] as const);
    // An empty variable means the default.
    const given = Object.fromEntries(own.filter(([, value]) => value !== ''));
    const published = Object.hasOwn(publishedDefaults, experiment) ? publishedDefaults[experiment] : {};
    this.#values = trackReads({ ...published, ...defaults.get(experiment), ...given });
    ignoreFields(this.#values, ...withoutEffect);
  }

  /** Returns a setting, or the fallback where there is none. */
  text(name: string, fallback = ''): string {
    return (Object.hasOwn(this.#values, name) ? this.#values[name] : undefined) ?? fallback;
  }

  /** Returns a number. @throws NoCounterpartError for any other text, such as a range of numbers */
  number(name: string, fallback: number): number {
    const text = this.text(name, String(fallback));
    if (/^\d+(\.\d+)?$/.test(text)) return Number(text);
    throw new NoCounterpartError(`${name} is ${text}: use a single number`);
  }

  /** Notes settings as known which change nothing, or which the report names. */
  ignore(...names: string[]): void {
    ignoreFields(this.#values, ...names);
  }

  /** The names of the settings that nobody has read. */
  get unread(): readonly string[] {
    return unreadFields(this.#values);
  }
}
