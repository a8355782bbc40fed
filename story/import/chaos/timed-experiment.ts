/** Converts an experiment of Chaos Mesh, or a schedule of one, into actions with their times. */

import { nextTime, parseSchedule } from '../../../protocol/kubernetes/kinds/batch/cron-schedule.ts';
import { utc } from '../../../protocol/kubernetes/kinds/batch/time-zones.ts';
import { formatMs } from '../../value-formats.ts';
import { ignoreFields } from '../field-reads.ts';
import { experimentForm, scheduleForm } from './chaos-form.ts';
import { convertChaos } from './chaos-mesh.ts';
import type { ChaosSpec, ConversionContext } from './chaos-spec.ts';
import { NoCounterpartError, readDuration, readPart, type TimedAction } from './experiment-plan.ts';

/** A schedule. The field with the experiment has the name of its type: `networkChaos`. */
interface ScheduleSpec extends Readonly<Record<string, unknown>> {
  readonly schedule?: string;
  readonly type?: string;
  readonly concurrencyPolicy?: string;
}

/** How long an experiment without a duration lasts; there it lasts until somebody deletes it. */
const defaultLengthMs = 5 * 60_000;

/** How long a schedule is followed, and how often at most. */
const scheduleLengthMs = 3_600_000;
const maxTimes = 60;

/** When an experiment runs, and its context. */
export interface ExperimentPlacement extends ConversionContext {
  readonly atMs: number;
  /** How long a workflow lets it run, in ms. */
  readonly limitMs?: number | undefined;
}

/** Returns the actions of an experiment. */
export function placeExperiment(
  kind: string,
  record: unknown,
  { atMs, limitMs, ...context }: ExperimentPlacement,
): TimedAction[] {
  const spec = readPart<ChaosSpec>(experimentForm, record);
  const durationMs = readDuration(spec.duration);
  const isLimited = durationMs !== undefined || limitMs !== undefined;
  const lengthMs = isLimited
    ? Math.min(durationMs ?? Number.POSITIVE_INFINITY, limitMs ?? Number.POSITIVE_INFINITY)
    : defaultLengthMs;
  const actions = convertChaos(kind, spec, lengthMs, context);
  if (!isLimited && actions.some((action) => action.for === formatMs(defaultLengthMs)))
    context.differs('it has no duration, so it ends after 5m here');
  return actions.map((action) => ({ atMs, action }));
}

/** Returns the repeated actions of a schedule. */
export function repeatExperiment(record: unknown, { limitMs, ...placement }: ExperimentPlacement): TimedAction[] {
  const spec = readPart<ScheduleSpec>(scheduleForm, record);
  const { schedule = '', type = '', concurrencyPolicy = 'Forbid' } = spec;
  ignoreFields(spec, 'startingDeadlineSeconds', 'historyLimit');
  if (type === 'Workflow') throw new NoCounterpartError('workflows are not repeated here');
  const intervalMs = intervalOf(schedule);
  const actions = placeExperiment(type, embeddedSpec(spec, type), placement);
  const lengthMs = Math.max(0, ...actions.map(({ action }) => readDuration(action.for) ?? 0));
  // With Forbid, a time is skipped while the experiment still runs.
  const skipped = concurrencyPolicy === 'Allow' ? 0 : Math.floor(lengthMs / intervalMs);
  const everyMs = intervalMs * (skipped + 1);
  if (skipped > 0)
    placement.differs(`it is repeated every ${formatMs(everyMs)}: concurrencyPolicy Forbid skips the runs in between`);
  const times = Math.min(maxTimes, Math.max(1, Math.floor((limitMs ?? scheduleLengthMs) / everyMs)));
  if (limitMs === undefined || times === maxTimes) placement.differs(`it starts at once and runs ${times} times`);
  return actions.map((one) => ({ ...one, everyMs, times }));
}

/** Returns the experiment in a schedule or workflow: the field `ioChaos` for the type `IOChaos`. */
export function embeddedSpec(fields: Readonly<Record<string, unknown>>, type: string): unknown {
  const field = Object.keys(fields).find((name) => name.toLowerCase() === type.toLowerCase());
  if (field === undefined) throw new NoCounterpartError(`has no field for its type ${type}`);
  return fields[field];
}

/** Returns the interval of a schedule, if it is always the same. Fields of seconds are left out. */
function intervalOf(text: string): number {
  const fields = text.trim().split(/\s+/);
  const schedule = parseCron(fields.length === 6 ? fields.slice(1).join(' ') : text.trim());
  if ('everyMs' in schedule) return schedule.everyMs;
  const first = nextTime(schedule, 0, utc) ?? 0;
  const second = nextTime(schedule, first, utc);
  const third = second && nextTime(schedule, second, utc);
  if (second === undefined || third === undefined || third - second !== second - first)
    throw new NoCounterpartError(`the schedule ${text} has uneven intervals`);
  return second - first;
}

function parseCron(text: string) {
  try {
    return parseSchedule(text);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw new NoCounterpartError(`cannot parse the schedule ${text}: ${error.message}`);
  }
}
