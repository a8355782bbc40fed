/** `troupe generate image`: builds a container image of this Troupe, without a registry where the machine has Linux. */

import { join } from 'node:path';
import { buildImage, ImageError, type ImageSpec, imageSize, tagImage } from '../../deploy/container/image.ts';
import { findProgram } from '../../deploy/container/image-files.ts';
import { natsImageSpec, troupeImageSpec } from '../../deploy/container/image-specs.ts';
import { version } from '../../engine/process/version.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { packageFolder } from '../../story/shipped-experiments.ts';
import { defineCommand, option } from '../shared/cli-command.ts';
import { printLine } from '../shared/terminal.ts';

/** The build that this program is from. */
const built = join(import.meta.dirname, '..', '..');

/** The command. */
export const command = defineCommand({
  description:
    'Builds a container image of this Troupe with docker. On Linux it copies the installed Node and needs no registry; if nats-server is installed, it builds troupe-nats too. Exit code: 0 done, 1 failed, 2 bad usage.',
  examples: `EXAMPLES

  troupe generate image --tag registry.example.com/troupe:1  for docker push
  troupe generate image --base node:26-slim                  with Node from a registry
  docker save troupe | ssh 10.0.0.2 docker load              copies it to another machine
`,
  args: {
    tag: option('NAME', 'The name of the image (default: troupe:VERSION and troupe:latest)'),
    base: option('IMAGE', 'A base image with Node (default on Linux: a copy of the installed Node)'),
  },
  run({ args }) {
    // A container cannot run the Node of another system.
    const foreignBase = process.platform === 'linux' ? undefined : `node:${process.versions.node.split('.')[0]}-slim`;
    const base = args.base ?? foreignBase;
    try {
      const tags = args.tag === undefined ? [`troupe:${version()}`, 'troupe:latest'] : [args.tag];
      build(troupeImageSpec(packageFolder, built, base), tags);
      if (base === undefined && hasNats()) build(natsImageSpec(), ['troupe-nats:latest']);
    } catch (error) {
      if (!(error instanceof ImageError)) throw error;
      const fix = 'check that `docker info` reaches a daemon';
      throw new InputError([{ file: 'troupe generate image', what: error.message, fix }]);
    }
    return 0;
  },
});

function build(spec: ImageSpec, [tag = spec.name, ...others]: readonly string[]): void {
  const image = buildImage(spec, tag);
  for (const other of others) tagImage(image, other);
  printLine(`${[tag, ...others].join(' and ')}  (${Math.round(imageSize(image) / 1e6)} MB)`);
}

function hasNats(): boolean {
  try {
    findProgram('nats-server');
    return true;
  } catch {
    return false;
  }
}
