/** A fault command that cannot be carried out: which field is wrong, what is wrong with it, and how to fix it. */
export class FaultError extends Error {
  override readonly name = 'FaultError';
  readonly field: string;
  readonly what: string;
  readonly fix: string;

  constructor(field: string, what: string, fix: string) {
    super(`${field}: ${what}; fix: ${fix}`);
    this.field = field;
    this.what = what;
    this.fix = fix;
  }
}
