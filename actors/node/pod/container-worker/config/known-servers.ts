/** Well-known images whose program is a server, by the catalogue of the registry. */

import { parseReference, repositoryOf } from '../../../../../protocol/image-reference.ts';
import { wellKnownImages } from '../../../../programs/catalogue.ts';
import { describingRepository, originalRepository } from '../../../../programs/mirrors.ts';

/** The ports of each server when it runs without a configuration of its own, by repository. */
const serverPorts: ReadonlyMap<string, readonly number[]> = new Map(
  wellKnownImages.flatMap(({ image, workload }) => {
    const ports = workload?.exitAfterMs === undefined ? (workload?.defaultPorts ?? []) : undefined;
    return ports === undefined ? [] : [[repositoryOf(parseReference(image)), ports]];
  }),
);

/** Returns the ports of a well-known server, or undefined for any other image. */
export function knownServerPorts(image: string): readonly number[] | undefined {
  return serverPorts.get(describingRepository(image));
}

/** Repositories whose images have one program, which does the same everywhere: official images, and test servers. */
const plainImage = /^(docker\.io\/library\/|registry\.k8s\.io\/pause$)/;

/** Returns whether an image is a server and nothing else. Others have several commands, some of which end. */
export function isPlainServer(image: string): boolean {
  return plainImage.test(originalRepository(image)) && knownServerPorts(image) !== undefined;
}
