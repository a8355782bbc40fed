/** All that `modules.ts` needs for real images. A build loads it only for a run that has one. */

export { linuxProgram } from '../program.ts';
export { findTracingProblem } from '../tracing/availability.ts';
export { findImage, readImage } from './sources.ts';
