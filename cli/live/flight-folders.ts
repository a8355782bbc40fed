/** The folders in which the flight recorders on this machine keep their records. */

import { join, resolve } from 'node:path';
import { runFolder, runningIn } from '../../deploy/live/run-file.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import type { FlightOptions } from '../../trace/flight/flight-folder.ts';

/** How much a flight recorder keeps. */
export type FlightLimits = Omit<FlightOptions, 'folder'>;

/** The name of the folder, in a data folder or in the user's state folder. */
export const flightFolderName = 'flight-recorder';

/** Returns the folder of a host without `--data-dir`; without `host`, the one that has those of all hosts. */
export function defaultFlightFolder(cluster: string, host = ''): string {
  return join(runFolder(), flightFolderName, cluster, host);
}

/** Returns whether a process of this user is writing to a folder. */
export function isRecordingTo(folder: string): boolean {
  return runningIn(runFolder()).some(({ flightFolder }) => flightFolder === resolve(folder));
}

/** Returns the folder and the limits of a host's flight recorder. @throws InputError if another process has the folder */
export function flightOptionsOf(
  { flight, dataDir }: { readonly flight?: FlightLimits | undefined; readonly dataDir?: string | undefined },
  cluster: string,
  host: string,
): FlightOptions | undefined {
  if (flight === undefined) return undefined;
  const folder = dataDir === undefined ? defaultFlightFolder(cluster, host) : resolve(dataDir, flightFolderName);
  if (!isRecordingTo(folder)) return { ...flight, folder };
  const fix = 'give this one another name with --cluster, or a folder of its own with --data-dir';
  throw new InputError([{ file: folder, what: 'is the flight recorder of another running cluster', fix }]);
}

/** Tells the user where the records are. */
export function describeFlight({ folder, keepMs, bytesMax }: FlightOptions): string {
  const time = keepMs % 60_000 === 0 ? `${keepMs / 60_000}m` : `${keepMs / 1000}s`;
  return `flight recorder  the last ${time}, up to ${Math.round(bytesMax / 2 ** 20)}MB, in ${folder}`;
}
