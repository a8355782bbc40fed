/** Which nodes have which images. */

import type { Node } from '../../../protocol/objects.ts';
import type { NodeInfo } from './node-pods.ts';

/** An image with its size in bytes on each node that has it. */
interface ImageSizes {
  readonly byNode: Map<NodeInfo, number>;
  /** The same by the places of the nodes in an order of the search, for which it was made. */
  byPlace: { readonly order: readonly NodeInfo[]; readonly sizes: Float64Array } | undefined;
}

/** The sizes by the name of the image. */
export type ImageNodes = Map<string, ImageSizes>;

/** Updates the images of a node. Without `node`, it has none any more. */
export function updateImages(images: ImageNodes, entry: NodeInfo, node: Node | undefined): void {
  const before = entry.node?.status?.images;
  const now = node?.status?.images;
  if (before === now) return;
  for (const { names = [] } of before ?? []) for (const name of names) setSize(images, name, entry, undefined);
  for (const { names = [], sizeBytes = 0 } of now ?? []) {
    for (const name of names) setSize(images, name, entry, sizeBytes);
  }
}

function setSize(images: ImageNodes, name: string, entry: NodeInfo, bytes: number | undefined): void {
  const image = images.getOrInsertComputed(name, () => ({ byNode: new Map(), byPlace: undefined }));
  if (bytes === undefined) image.byNode.delete(entry);
  else image.byNode.set(entry, bytes);
  if (image.byNode.size === 0) images.delete(name);
  const { order, sizes } = image.byPlace ?? {};
  if (order?.[entry.place] === entry && sizes !== undefined) sizes[entry.place] = bytes ?? 0;
}

/** Returns the number of nodes that have an image, and its size on each node of the order; 0 where it is not. */
export function sizesByPlace(image: ImageSizes, order: readonly NodeInfo[]): { nodes: number; sizes: Float64Array } {
  if (image.byPlace?.order !== order) {
    const sizes = new Float64Array(order.length);
    for (const [entry, bytes] of image.byNode) if (order[entry.place] === entry) sizes[entry.place] = bytes;
    image.byPlace = { order, sizes };
  }
  return { nodes: image.byNode.size, sizes: image.byPlace.sizes };
}
