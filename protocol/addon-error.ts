/** The error of a user's code: the file, what went wrong, and the fix. */

/** A mistake in an add-on, as opposed to a bug in Troupe. */
export class AddonError extends Error {
  override readonly name = 'AddonError';
  /** The file, with the line where that is known; empty until the error has left the add-on's code. */
  readonly place: string;
  readonly what: string;
  readonly fix: string;
  /** The fix for the author of a program, where it is another one; empty if none is needed. */
  readonly programFix: string | undefined;

  constructor(what: string, fix: string, place = '', programFix?: string) {
    super(`${place === '' ? '' : `${place}: `}${what}\n    fix: ${fix}`);
    this.place = place;
    this.what = what;
    this.fix = fix;
    this.programFix = programFix;
  }
}
