/** The programs in the images of Kubernetes's e2e tests. This module is loaded when a container first runs one. */

import type { Program } from '../../programs/program.ts';
import { agnhost } from './agnhost/agnhost.ts';
import { nnp } from './agnhost/nonewprivs.ts';
import { sampleApiserver } from './sample-apiserver.ts';

/** The programs, by the names that `actors/programs/e2e-images.ts` gives to executables. */
export const programs: Readonly<Record<string, Program>> = { 'sample-apiserver': sampleApiserver, agnhost, nnp };
