/** Orders the lanes by host, machine and pod, and folds groups of them into one column. */

import type { ActorLane } from '../../snapshot/diagram-requests.ts';

const levels = ['host', 'machine', 'pod'] as const;
/** With more lanes than this, machines are folded until the viewer unfolds them. */
const unfoldedLanesMax = 30;

/** A host, a machine or a pod, above its columns. */
export interface LaneGroup {
  readonly key: string;
  readonly level: (typeof levels)[number];
  readonly name: string;
  readonly first: number;
  readonly count: number;
  readonly isFolded: boolean;
}

/** One actor, or all those of a folded group. */
export interface LaneColumn {
  readonly lanes: readonly ActorLane[];
  readonly folded?: string;
}

export interface LaneLayout {
  readonly columns: readonly LaneColumn[];
  readonly groups: readonly LaneGroup[];
  /** The levels that have groups, the outermost first. */
  readonly levels: readonly LaneGroup['level'][];
  /** The column of each lane. */
  readonly columnOf: readonly number[];
}

/** Groups stand in the order of their first lanes. `choices` says which ones the viewer has folded or unfolded. */
export function layOutLanes(all: readonly ActorLane[], choices: ReadonlyMap<string, boolean>): LaneLayout {
  const columns: LaneColumn[] = [];
  const groups: LaneGroup[] = [];
  const place = (lanes: readonly ActorLane[], depth: number, parent: string) => {
    const level = levels[depth];
    if (level === undefined) {
      for (const lane of lanes) columns.push({ lanes: [lane] });
      return;
    }
    for (const [name, members] of Map.groupBy(lanes, (lane) => lane[level])) {
      const key = `${parent}/${name}`;
      const first = columns.length;
      const isFolded = name !== '' && (choices.get(key) ?? (level === 'machine' && all.length > unfoldedLanesMax));
      if (isFolded) columns.push({ lanes: members, folded: name });
      else place(members, depth + 1, key);
      if (name !== '') groups.push({ key, level, name, first, count: columns.length - first, isFolded });
    }
  };
  place(all, 0, '');
  const places = new Map(columns.flatMap(({ lanes }, column) => lanes.map((lane) => [lane, column] as const)));
  return {
    columns,
    groups,
    levels: levels.filter((level) => groups.some((group) => group.level === level)),
    columnOf: all.map((lane) => places.get(lane)!),
  };
}
