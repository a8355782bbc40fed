/** A real image, whatever its source: its files, and how its containers start. */

import type { ImageFiles } from '../../../kernel/files/image-files.ts';

export interface LinuxImage {
  readonly files: ImageFiles;
  /** `ENV`, `WORKDIR` and `STOPSIGNAL`. Its `ENTRYPOINT`, `CMD` and `USER` become fields of the workload. */
  readonly env: Readonly<Record<string, string>>;
  readonly workingDir: string | undefined;
  readonly stopSignal: string | undefined;
}
