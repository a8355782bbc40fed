/** Sorts the nodes of a graph into layers, callers before what they call, in an order with few crossings. */

/** A call from one node to another, by their ids. */
export interface Link {
  readonly from: string;
  readonly to: string;
}

/** A place in a layer: a node, or a lane in which the calls of a node pass the layer together. */
export interface Slot {
  readonly id: string;
  readonly isLane: boolean;
  readonly layer: number;
  readonly before: Slot[];
  readonly after: Slot[];
  /** Its middle across the layer: first its index, later in px. */
  at: number;
}

/** The layers of a graph. */
export interface Layers {
  readonly layers: readonly (readonly Slot[])[];
  /** Returns the slots that a link passes, from its earlier layer to its later one. */
  wayOf(link: Link): readonly Slot[];
}

const sweeps = 8;

/** Makes the layers, each with at most `nodesMax` nodes. The first id begins the first layer. */
export function layersOf(ids: readonly string[], links: readonly Link[], nodesMax: number): Layers {
  const depths = depthsOf(ids, links, nodesMax);
  const layers = Array.from({ length: Math.max(-1, ...depths.values()) + 1 }, (): Slot[] => []);
  const slots = new Map<string, Slot>();
  const slotOf = (id: string, layer: number) =>
    slots.getOrInsertComputed(`${layer} ${id}`, () => {
      const slot = { id, layer, isLane: layer !== depths.get(id), before: [], after: [], at: layers[layer]!.length };
      layers[layer]!.push(slot);
      return slot;
    });
  const wayOf = ({ from, to }: Link) => {
    const [first, last] = depths.get(from)! < depths.get(to)! ? [from, to] : [to, from];
    const start = depths.get(first)!;
    const end = depths.get(last)!;
    return [...Array.from({ length: end - start }, (_, i) => slotOf(first, start + i)), slotOf(last, end)];
  };
  for (const [id, depth] of depths) slotOf(id, depth);
  for (const way of links.map(wayOf)) {
    for (const [i, slot] of way.slice(1).entries()) {
      if (slot.before.includes(way[i]!)) continue;
      slot.before.push(way[i]!);
      way[i]!.after.push(slot);
    }
  }
  return { layers: untangle(layers.filter((layer) => layer.length > 0)), wayOf };
}

/** Returns the layer of each node. A call that closes a cycle points backward. */
function depthsOf(ids: readonly string[], links: readonly Link[], nodesMax: number): Map<string, number> {
  const callees = new Map(ids.map((id): [string, string[]] => [id, []]));
  for (const { from, to } of links) callees.get(from)!.push(to);
  const called = new Set(links.map(({ to }) => to));
  const finished: string[] = [];
  const seen = new Set<string>();
  const visit = (id: string) => {
    if (seen.has(id)) return;
    seen.add(id);
    for (const callee of callees.get(id)!.toReversed()) visit(callee);
    finished.unshift(id);
  };
  for (const id of [...ids.filter((one) => !called.has(one)), ...ids]) visit(id);

  const depths = new Map<string, number>();
  const earliest = new Map<string, number>();
  const counts: number[] = [];
  const isFull = (depth: number) => (counts[depth] ?? 0) >= nodesMax;
  const put = (id: string, depth: number) => {
    depths.set(id, depth);
    counts[depth] = (counts[depth] ?? 0) + 1;
  };
  for (const id of finished) {
    let depth = earliest.get(id) ?? (id === ids[0] ? 0 : called.has(id) || callees.get(id)!.length === 0 ? 1 : 0);
    while (id !== ids[0] && isFull(depth)) depth++;
    put(id, depth);
    for (const callee of callees.get(id)!) earliest.set(callee, Math.max(earliest.get(callee) ?? 0, depth + 1));
  }
  // A caller that nobody calls, such as a worker, stands right before what it calls.
  for (const id of ids.slice(1).filter((one) => !called.has(one) && callees.get(one)!.length > 0)) {
    let depth = Math.min(...callees.get(id)!.map((callee) => depths.get(callee)!)) - 1;
    counts[depths.get(id)!]!--;
    while (isFull(depth)) depth--;
    put(id, depth);
  }
  return depths;
}

/** Sorts each layer by where its neighbours are, forward and backward in turn, and keeps the best order. */
function untangle(layers: Slot[][]): Slot[][] {
  let best = { layers: layers.map((layer) => [...layer]), crossings: countCrossings(layers) };
  for (let sweep = 0; sweep < sweeps && best.crossings > 0; sweep++) {
    const side = sweep % 2 === 0 ? 'before' : 'after';
    for (const layer of side === 'before' ? layers : layers.toReversed()) {
      // A slot without neighbours on that side keeps its index.
      const moved = layer.filter((slot) => slot[side].length > 0).sort((a, b) => meanOf(a[side]) - meanOf(b[side]));
      for (const [i, slot] of layer.entries()) if (slot[side].length > 0) layer[i] = moved.shift()!;
      for (const [i, slot] of layer.entries()) slot.at = i;
    }
    const crossings = countCrossings(layers);
    if (crossings < best.crossings) best = { layers: layers.map((layer) => [...layer]), crossings };
  }
  return best.layers;
}

/** Returns the mean place of some slots. */
export function meanOf(slots: readonly Slot[]): number {
  return slots.reduce((sum, { at }) => sum + at, 0) / slots.length;
}

function countCrossings(layers: readonly (readonly Slot[])[]): number {
  let crossings = 0;
  for (const layer of layers) {
    const ends: number[] = [];
    for (const { after } of layer) {
      for (const { at } of after) crossings += ends.filter((end) => end > at).length;
      ends.push(...after.map(({ at }) => at));
    }
  }
  return crossings;
}
