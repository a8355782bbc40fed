/** The diagram that is shown, its selected row, and the ways to another one. */

import { batch, computed, signal } from '@preact/signals';
import type { EventRow, RowDetails, ShownDiagram } from '../../snapshot/diagram-requests.ts';
import type { DiagramPlace, Selection } from '../address-state.ts';
import { hasEmbedded, hasEvents } from '../data-elements.ts';
import { focusWhenDrawn } from '../focus.ts';
import { diagramPlace, isFollowing, isPlaying, playhead, selection } from '../viewer.ts';

/** The runs in the report of a lab have no messages. */
export const offersDiagram = hasEvents || !hasEmbedded('run');

/** Undefined until the first answer about the subject. */
export const shownDiagram = signal<ShownDiagram | { readonly error: string } | undefined>(undefined);
/** Set while that is still the answer to an earlier question. */
export const isOutdated = signal(false);
export const rowDetails = signal<RowDetails | undefined>(undefined);
export const selectedKey = computed(() => diagramPlace.value?.message);
/** The hidden rows that the viewer has gone to. */
export const pinnedKeys = signal<readonly string[]>([]);
export const openedFolds = computed(() => diagramPlace.value?.opened);

/** The rows that can be selected. */
export const eventRows = computed(() => {
  const { value } = shownDiagram;
  return value !== undefined && 'rows' in value ? value.rows.filter((row): row is EventRow => 'key' in row) : [];
});

/** The diagram that was left for the cluster, and what was selected there. */
let left: { readonly place: DiagramPlace; readonly selected: Selection | undefined } | undefined;

/** Shows the diagram of a subject, and selects one of its messages. */
export function showDiagram(subject: string, message?: string): void {
  const isOpening = diagramPlace.value === undefined;
  goToPlace({ subject, message });
  if (isOpening) focusWhenDrawn('.diagram');
}

/** Shows the episode of a sentence that was said at a time. */
export function showEpisode(atMs: number, sentence: string): void {
  showDiagram(`episode/${Math.ceil(atMs)} ${sentence}`);
}

/** Opens or closes the fold before a row. */
export function toggleFold(key: string): void {
  const opened = openedFolds.value ?? [];
  changeDiagram({ opened: opened.includes(key) ? opened.filter((one) => one !== key) : [...opened, key] });
}

function goToPlace(place: DiagramPlace): void {
  batch(() => {
    if (!isFollowing.value) isPlaying.value = false;
    showPlace(place);
  });
}

/** Shows a diagram, or without one the cluster. */
export function showPlace(place: DiagramPlace | undefined): void {
  batch(() => {
    if (place?.subject !== diagramPlace.value?.subject) shownDiagram.value = undefined;
    pinnedKeys.value = [];
    diagramPlace.value = place;
  });
}

/** Changes the detail, the beginning or the selection of the shown diagram. */
export function changeDiagram(change: Partial<DiagramPlace>): void {
  if (diagramPlace.value !== undefined) diagramPlace.value = { ...diagramPlace.value, ...change };
}

/** Selects a row, and unfolds it if it is hidden. */
export function selectRow(key: string | undefined): void {
  batch(() => {
    const isHidden = key !== undefined && !eventRows.value.some((row) => row.key === key);
    if (isHidden) pinnedKeys.value = [...pinnedKeys.value, key];
    changeDiagram({ message: key });
  });
}

export function showCluster(): void {
  if (diagramPlace.value !== undefined) left = { place: diagramPlace.value, selected: selection.value };
  diagramPlace.value = undefined;
}

/** Shows the messages of what was selected in the cluster, or else the last diagram. */
export function showMessages(): void {
  if (diagramPlace.value !== undefined) return;
  const selected = selection.value;
  const subject = selected !== undefined && selected !== left?.selected ? subjectOf(selected) : undefined;
  goToPlace(subject === undefined ? (left?.place ?? { subject: '' }) : { subject });
}

/** Returns the subject for what is selected in the cluster; undefined for a pod that is gone. */
export function subjectOf(selected: Selection): string | undefined {
  if (selected.is === 'node') return `node/${selected.name}`;
  if (selected.is === 'service') return `service/${selected.key}`;
  if (selected.is === 'replica') return [selected.address, selected.part ?? []].flat().join('.');
  const pod = playhead.snapshot.pods.get(selected.id);
  return pod && `pod/${pod.namespace}/${pod.name}`;
}
