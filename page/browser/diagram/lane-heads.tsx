/** The heads of the lanes, below the hosts, machines and pods that they belong to. */

import { describeLane, nameOfLane } from './diagram-words.ts';
import type { LaneGroup, LaneLayout } from './lane-layout.ts';

/** Draws them. A click on a group folds or unfolds it. */
export function LaneHeads({ layout, toggle }: { layout: LaneLayout; toggle: (group: LaneGroup) => void }) {
  const { columns, groups, levels } = layout;
  return (
    <div class="lane-heads">
      {groups.map((group) => (
        <button
          type="button"
          key={group.key}
          data-level={group.level}
          aria-expanded={!group.isFolded}
          title={`${group.isFolded ? 'Unfold' : 'Fold'} ${group.name}`}
          style={{ gridRow: levels.indexOf(group.level) + 1, gridColumn: `${group.first + 1} / span ${group.count}` }}
          onClick={() => toggle(group)}
        >
          <span>{group.level === 'machine' ? group.name : `${group.level} ${group.name}`}</span>
        </button>
      ))}
      {columns.map(({ lanes }, i) => (
        <b
          key={lanes[0]!.address}
          title={lanes.slice(0, 20).map(describeLane).join('\n')}
          style={{ gridRow: levels.length + 1, gridColumn: i + 1 }}
        >
          {lanes.length > 1 ? `${lanes.length} actors` : <LaneName name={nameOfLane(lanes[0]!)} />}
        </b>
      ))}
    </div>
  );
}

/** The number of a replica stays with the word before it. */
function LaneName({ name }: { name: string }) {
  const [end = ''] = /[a-z]{1,10}-\d+$/.exec(name) ?? [];
  return (
    <>
      {name.slice(0, name.length - end.length)}
      <i>{end}</i>
    </>
  );
}
