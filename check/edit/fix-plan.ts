/** Decides what `--fix` writes and what it prints. A fix was tried as a whole, so it is never written in part. */

import type { Files } from '../../cluster/files/files.ts';
import type { Manifest } from '../../cluster/manifests/object.ts';
import { decodeBeginning, decodeTextFile } from '../../cluster/manifests/text-file.ts';
import { deepEqual } from '../../protocol/deep-equal.ts';
import type { Application } from '../../story/application/application.ts';
import type { Change } from '../../story/application/remedies/changes.ts';
import type { CheckFinding } from '../report/check-report.ts';
import { changeKey, distinctChanges } from '../report/object-changes.ts';
import { renderedFolderOf } from '../targets/target.ts';
import { editManifestText } from './manifest-text.ts';
import { type CaptionedYaml, patchesOf } from './patches.ts';

/** What is to be done for the fixes of some findings. */
export interface FixPlan {
  readonly edits: readonly FileEdit[];
  /** The findings that the edits fix. */
  readonly fixed: readonly CheckFinding[];
  /** The other fixes. */
  readonly patches: readonly CaptionedYaml[];
}

/** The new content of a file. */
export interface FileEdit {
  readonly path: string;
  readonly content: Uint8Array;
  readonly changes: readonly Change[];
}

/** Where the objects of a check are from. */
export interface FixContext {
  readonly manifests: readonly Manifest[];
  readonly application: Application;
  readonly files: Files;
  /** The files whose text is not what was played. */
  readonly gaps?: { readonly templates: ReadonlySet<string> };
}

/** Plans the fixes of findings, whose positions are still those in rendered output. @throws FileError */
export function planFixes(
  findings: readonly CheckFinding[],
  { manifests, application, files, gaps }: FixContext,
): FixPlan {
  const changesOf = (some: readonly CheckFinding[]) =>
    distinctChanges(some.flatMap(({ fix }) => fix?.changes ?? []).map((one) => whereWritten(one, application)));
  const all = changesOf(findings);
  const refused = new Map(all.filter(({ position }) => renderedFolderOf(position)).map((one) => [changeKey(one), '']));
  for (const one of all)
    if (gaps?.templates.has(one.position.file)) refused.set(changeKey(one), 'it is not the text that was simulated');
  for (;;) {
    const fixed = findings.filter(
      (one) => one.fix && changesOf([one]).every((change) => !refused.has(changeKey(change))),
    );
    const count = refused.size;
    const edits = byFile(changesOf(fixed)).map(([path, changes]): FileEdit => {
      const bytes = Uint8Array.from(Array.from(files.read(path), (part) => [...part]).flat());
      const edited = editManifestText(decodeTextFile(path, [bytes]), changes);
      for (const [change, reason] of edited.refused) refused.set(changeKey(change), reason);
      return { path, content: encodeLike(bytes, edited.text), changes };
    });
    if (refused.size > count) continue;
    const written = new Set(changesOf(fixed).map(changeKey));
    const patches = byFile(all.filter((one) => !written.has(changeKey(one)))).flatMap(([, changes]) => {
      const reason = changes.map((one) => refused.get(changeKey(one))).find(Boolean);
      return patchesOf(changes, manifests, reason ?? 'they only work together with changes that were not written');
    });
    return { edits, fixed, patches };
  }
}

/** The pod template of a Rollout can be in another object. */
export function whereWritten(change: Change, { workloads }: Application): Change {
  const { templateObject } = workloads.find(({ object }) => deepEqual(object, change.object)) ?? {};
  return templateObject && change.type === 'set' && change.path[1] === 'template'
    ? { ...change, object: templateObject }
    : change;
}

function byFile(changes: readonly Change[]): [file: string, changes: Change[]][] {
  const files = [...new Set(changes.map(({ position }) => position.file))];
  return files.map((file) => [file, changes.filter(({ position }) => position.file === file)]);
}

/** Encodes a text as a file was encoded: in UTF-8 or UTF-16, with its byte order mark, and with its lone CRs. */
function encodeLike(bytes: Uint8Array, text: string): Uint8Array {
  const [first = 0, second = 0] = bytes;
  const hasMark = first >= 0xfe || (first === 0xef && second === 0xbb);
  const whole =
    (hasMark ? '\ufeff' : '') + (decodeBeginning(bytes).includes('\n') ? text : text.replaceAll('\n', '\r'));
  if (first < 0xfe && first !== 0 && second !== 0) return new TextEncoder().encode(whole);
  const view = new DataView(new ArrayBuffer(whole.length * 2));
  for (let i = 0; i < whole.length; i++) view.setUint16(i * 2, whole.charCodeAt(i), first === 0xff || second === 0);
  return new Uint8Array(view.buffer);
}
