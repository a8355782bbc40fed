/** A real image, whatever its source: its files, and how its containers start. */

import type { ImageFiles } from '../../../kernel/files/image-files.ts';

export interface LinuxImage {
  readonly files: ImageFiles;
  /** `ENV`, `WORKDIR` and `STOPSIGNAL`. Its `ENTRYPOINT`, `CMD` and `USER` become fields of the workload. */
  readonly env: Readonly<Record<string, string>>;
  readonly workingDir: string | undefined;
  readonly stopSignal: string | undefined;
  /** For an image that stands for the user's real one: the folder that belongs to whoever the container runs as. */
  readonly userFolder?: string;
  /** For such an image: returns what its entry point would run for a container's command. */
  resolveCommand?(argv: readonly string[]): readonly string[];
  /** For such an image: names what it lacks at a path, if the real one may have it. */
  describeMissing?(path: string, env: Readonly<Record<string, string>>): { subject: string; text: string } | undefined;
}
