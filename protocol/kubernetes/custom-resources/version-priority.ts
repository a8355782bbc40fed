/** The order of API versions: v2, v1, then v1beta2, v1beta1, then v1alpha1, then other names in alphabetical order. */

/** A parsed version. Stability 3 is general availability, 2 beta, 1 alpha. */
interface ReadVersion {
  readonly major: number;
  readonly stability: number;
  readonly minor: number;
}

const stabilities: Readonly<Record<string, number>> = { alpha: 1, beta: 2 };

function read(version: string): ReadVersion | undefined {
  const found = /^v(\d+)(?:(alpha|beta)(\d+))?$/.exec(version);
  if (found === null) return undefined;
  const [, major, stability, minor] = found;
  return {
    major: Number(major),
    stability: stability === undefined ? 3 : (stabilities[stability] ?? 0),
    minor: Number(minor ?? 0),
  };
}

/**
 * Compares two versions so that the preferred one comes first
 * (apimachinery's `CompareKubeAwareVersionStrings`, reversed).
 */
export function byVersionPriority(a: string, b: string): number {
  const first = read(a);
  const second = read(b);
  if (first === undefined || second === undefined) {
    if (first !== undefined) return -1;
    if (second !== undefined) return 1;
    return a < b ? -1 : a > b ? 1 : 0;
  }
  return second.stability - first.stability || second.major - first.major || second.minor - first.minor;
}
