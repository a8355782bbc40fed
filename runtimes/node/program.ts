/** A Node.js program as a program of containers. */

import { type BuiltInProgram, defineBuiltIn } from '../../actors/programs/built-in-program.ts';
import { kernelProgram } from '../process/kernel-program.ts';
import { OpenImage } from './process/open-image.ts';
import { NodeRuntime } from './process/runtime.ts';

export { bundleScript, scripts } from '../preload/scripts.ts';
export { buildImage, isCode } from './image/build-image.ts';

/** Returns the program in an image. `find` returns its file, and is called when a container first runs it. */
export function nodeProgram(name: string, find: () => string): BuiltInProgram {
  let image: OpenImage | undefined;
  const runtime = new NodeRuntime(() => {
    image ??= new OpenImage(name, find());
    return image;
  });
  return defineBuiltIn({ ...kernelProgram(name, runtime), afterExit: ({ state }) => state.memory.release() });
}
