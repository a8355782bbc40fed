/** The options of `troupe up` and `troupe cluster join` that turn the flight recorder on. */

import type { FlightLimits } from '../../live/flight-folders.ts';
import { badValue } from '../../shared/arguments.ts';
import { option } from '../../shared/cli-command.ts';
import { parsePositiveDuration, parseSizeOption } from '../units.ts';

const bytesMin = 2 ** 20;

/** The options. */
export const flightArgs = {
  'flight-recorder': option(
    'TIME',
    'Keeps the messages of the last TIME on disk, such as 10m, for troupe trace record --last',
  ),
  'flight-recorder-size': option(
    'SIZE',
    'The most disk space that they may take (default: 256MB); by itself, keeps 10m',
  ),
};

/** Returns the limits; undefined without either option. @throws UsageError */
export function parseFlightLimits(
  args: {
    readonly [Name in keyof typeof flightArgs]?: string | undefined;
  },
): FlightLimits | undefined {
  const time = args['flight-recorder'];
  const size = args['flight-recorder-size'];
  if (time === undefined && size === undefined) return undefined;
  const bytesMax = parseSizeOption('flight-recorder-size', size ?? '256MB');
  if (bytesMax < bytesMin)
    throw badValue('flight-recorder-size', 'at least 1MB', size ?? '', 'write, for example, 500MB');
  return { keepMs: parsePositiveDuration('flight-recorder', time) ?? 600_000, bytesMax };
}
