/** A fix as text: its diff, and short pieces of YAML for what is only advice. */

import { pathOf } from '../../cluster/manifests/field-path.ts';
import { joinValues, withField } from '../../cluster/manifests/field-values.ts';
import type { FilePosition } from '../../cluster/manifests/problem.ts';
import { listWords } from '../../protocol/text/lists.ts';
import type { Change, FieldChange } from '../../story/application/remedies/changes.ts';
import type { CheckFinding } from '../report/check-report.ts';
import type { CaptionedYaml } from './patches.ts';
import { formatBlock, formatFlow } from './yaml-style.ts';

/** Characters of a field that is written in one line. */
const lineMax = 88;

/** Returns the pieces of a finding's fix. The YAML of a piece that only removes something is empty. */
export function describeFix({ fix, object }: CheckFinding): CaptionedYaml[] {
  const pieces = new Map<string, { caption: string; value: unknown }>();
  for (const change of fix?.changes.filter(({ isAdvice }) => isAdvice || fix.diff === undefined) ?? []) {
    const where = change.isAdvice ? 'by hand' : formatLine(change.position);
    if (change.values !== undefined) {
      const { caption = `Set these values of the chart (${where}):`, value } = pieces.get('values') ?? {};
      pieces.set('values', { caption, value: joinValues(value, change.values.set) });
      continue;
    }
    if (change.type === 'add') {
      // Files without a namespace are played in `default`, and deployed to any.
      const isPlaced = change.value.metadata.namespace !== 'default';
      const value = isPlaced ? change.value : withField(change.value, ['metadata', 'namespace'], null);
      pieces.set(String(pieces.size), { caption: `Add this ${change.value.kind} (${where}):`, value });
      continue;
    }
    const { part, depth } = partOf(change);
    const isOwn = change.object.name === object.name && change.object.kind === object.kind;
    const place = isOwn ? `its ${part}` : `the ${part} of the ${change.object.kind} ${change.object.name}`;
    const path = change.path.slice(depth);
    const field = pathOf(path.map(String));
    const key = place + change.path.slice(0, depth).join();
    if (change.value === null)
      pieces.set(key + field, { caption: `Remove ${field} from ${place} (${where}).`, value: {} });
    else {
      const { caption = `Set this in ${place} (${where}):`, value = {} } = pieces.get(key) ?? {};
      pieces.set(key, { caption, value: withField(value, path, change.value) });
    }
  }
  const { diff = [], alsoChanges } = fix ?? {};
  return [
    ...diff.map((hunk) => ({
      caption: formatLine(hunk),
      yaml: hunk.lines.map(({ sign, text }) => `${sign}${text}`.trimEnd()).join('\n'),
      isDiff: true,
    })),
    ...(alsoChanges ? [{ caption: `This also changes ${listWords(alsoChanges, 6)}.`, yaml: '' }] : []),
    ...[...pieces.values()].map(({ caption, value }) => ({ caption, yaml: formatFields(value as object) })),
  ];
}

/** Returns the part of a workload that has a field, and how many steps of the path lead to it. */
function partOf({ path }: FieldChange): { part: string; depth: number } {
  const depth = path.slice(0, -1).findLastIndex((step) => typeof step === 'number') + 1;
  if (depth > 0) {
    const part = path[depth - 2] === 'containers' ? 'container' : pathOf(path.slice(0, depth).map(String));
    return { part, depth };
  }
  if (path.length > 3 && path.slice(0, 3).join('.') === 'spec.template.spec') return { part: 'pod spec', depth: 3 };
  return path.length > 1 ? { part: String(path[0]), depth: 1 } : { part: 'manifest', depth: 0 };
}

function formatFields(fields: object): string {
  return Object.entries(fields)
    .map(([name, value]) => {
      const line = `${formatFlow(name)}: ${formatFlow(value)}`;
      return line.length <= lineMax ? line : formatBlock({ [name]: value });
    })
    .join('\n');
}

/** Names the changes of a fix: `a readiness probe and a preStop hook`. */
export function listChanges(changes: readonly Change[]): string {
  return listWords([...new Set(changes.map(({ title }) => title))]);
}

/** Formats a position without its column: `manifests/ui.yaml:31`. */
export function formatLine({ file, line }: FilePosition): string {
  return line === undefined ? file : `${file}:${line}`;
}
