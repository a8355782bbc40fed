/** The problems of manifests: where they are, what is wrong, and how to fix it. */

/** A position in a file; lines and columns count from 1. Both are absent for the file as a whole. */
export interface FilePosition {
  readonly file: string;
  readonly line?: number;
  readonly column?: number;
}

/** A problem of a manifest. */
export interface ManifestProblem extends FilePosition {
  /** The object with the problem, as `ReplicationController "frontend"`; empty where there is none yet. */
  readonly object: string;
  /** The field's path as Kubernetes writes it, such as `spec.template.spec.containers[0].image`; empty for none. */
  readonly field: string;
  /** What is wrong, in Kubernetes's words where it has any: `Invalid value: -1: must be greater than or equal to 0`. */
  readonly what: string;
  /** How to fix it. */
  readonly fix: string;
  /** The object as `Kind/name`, if it only lacks the CustomResourceDefinition of an add-on. A story leaves it out. */
  readonly ofUnknownGroup?: string;
  /** That object, for a cluster that gets the definition in another way. */
  readonly written?: object;
}

/** Thrown for manifests that cannot be used, with all their problems. */
export class ManifestError extends Error {
  override readonly name = 'ManifestError';
  readonly code = 'ManifestError';
  readonly problems: readonly ManifestProblem[];

  constructor(problems: readonly ManifestProblem[]) {
    super(problems.map(formatProblem).join('\n'));
    this.problems = problems;
  }
}

/** Formats a problem in two lines: position and description, then the fix. */
export function formatProblem(problem: ManifestProblem): string {
  return `${formatPosition(problem)}: ${describeProblem(problem)}\n    fix: ${problem.fix}`;
}

/** Describes a problem: the object, the field where the message does not name it, and the message. */
export function describeProblem({ object, field, what }: ManifestProblem): string {
  const subject = field === '' || what.includes(field) ? [object] : [object, field];
  return [...subject.filter((part) => part !== ''), what].join(': ');
}

/** Formats a position as editors accept it: `guestbook.yaml:12:7`. */
export function formatPosition({ file, line, column }: FilePosition): string {
  if (line === undefined) return file;
  return column === undefined ? `${file}:${line}` : `${file}:${line}:${column}`;
}
