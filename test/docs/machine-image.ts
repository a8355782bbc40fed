/** The image of an idle machine with a shell, Troupe from this checkout, and the programs that the guide uses. */

import { join } from 'node:path';
import { buildImage, type Layer } from '../../deploy/container/image.ts';
import {
  copyOf,
  distinct,
  findProgram,
  folderFiles,
  type ImageFile,
  programFiles,
} from '../../deploy/container/image-files.ts';
import { troupeImageSpec } from '../../deploy/container/image-specs.ts';
import { builtProgram } from '../built.ts';

const root = join(import.meta.dirname, '..', '..');
/** `id` is for `troupe generate systemd`, and `sh` for `--serve-nats`. */
const tools = ['bash', 'sh', 'sleep', 'cat', 'id', 'nats-server', 'kubectl'];
let image: string | undefined;

/** Returns the name of the image, and builds it at the first call. */
export function machineImage(): string {
  image ??= build();
  return image;
}

function build(): string {
  const { layers, instructions } = troupeImageSpec(root, builtProgram());
  const [runtime, ...others] = layers as [Layer, ...Layer[]];
  const runtimePaths = new Set(runtime.files.map(({ path }) => path));
  const programs = tools.flatMap((name) =>
    programFiles(findProgram(name), `${name === 'sh' ? '' : 'usr/'}bin/${name}`).filter(
      ({ path }) => !runtimePaths.has(path),
    ),
  );
  const systemctl = copyOf(join(import.meta.dirname, 'systemctl.mjs'), 'usr/bin/systemctl');
  const dataFolder: ImageFile = { path: 'var/lib', kind: 'folder', mode: 0o755 };
  const deployFiles = ['compose', 'dashboard', 'kubernetes', 'nats', 'systemd'].flatMap((name) =>
    folderFiles(join(root, 'deploy', name), `opt/troupe/deploy/${name}`, (file) => file.endsWith('.ts')),
  );
  return buildImage({
    name: 'troupe-machine',
    layers: [
      runtime,
      { files: distinct([...programs, systemctl, dataFolder]) },
      ...others,
      { files: [...deployFiles, ...folderFiles(join(root, 'examples'), 'opt/troupe/examples', () => false)] },
    ],
    instructions: [
      ...instructions,
      // As on a server, root installs services, and they run as the user troupe.
      'USER 0',
      'ENTRYPOINT ["bash", "-c", "echo it runs; systemctl default; exec sleep infinity"]',
    ],
  });
}
