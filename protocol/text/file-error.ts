/** A file or folder that cannot be used, for people: which one, what is wrong with it, and how to fix it. */
export class FileError extends Error {
  readonly path: string;
  readonly what: string;
  readonly fix: string;
  readonly line: number | undefined;

  constructor(path: string, what: string, fix: string, line?: number) {
    super(`${path} ${what}`);
    this.path = path;
    this.what = what;
    this.fix = fix;
    this.line = line;
  }
}
