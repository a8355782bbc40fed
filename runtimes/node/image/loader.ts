/** All that `modules.ts` needs for the images of Node.js programs. A build loads it only for a run that has one. */

export { bundleScript, scripts } from '../../preload/scripts.ts';
export { buildImage, isCode } from './build-image.ts';
export { findImage } from './open-image.ts';
