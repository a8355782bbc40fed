/** Notices when an exception that nothing has caught ends the process, also by way of the program's last handler. */

/** How long a handler of uncaught exceptions may take to flush its logs and exit, in s. */
const shutdownSeconds = 5;

/** The members of `process` through which Node.js reports exceptions and its end. */
export interface ProcessEnds {
  _fatalException(error: unknown, isFromPromise: boolean): boolean;
  emit(event: string, ...args: unknown[]): boolean;
  uptime(): number;
}

export function watchCrashes(report: (error: unknown) => void, own = process as unknown as ProcessEnds): void {
  const { _fatalException: handleException, emit, uptime } = own;
  /** The last exception that nothing has caught. */
  let suspect: { readonly error: unknown; readonly atSeconds: number } | undefined;
  const isRecent = () => suspect !== undefined && uptime() - suspect.atSeconds <= shutdownSeconds;
  const note = (error: unknown) => {
    suspect = { error, atSeconds: uptime() };
  };
  const reportSuspect = () => {
    if (isRecent()) report(suspect?.error);
    suspect = undefined;
  };
  own._fatalException = (error, isFromPromise) => {
    note(error);
    let isHandled = false;
    try {
      isHandled = handleException(error, isFromPromise);
      return isHandled;
    } finally {
      if (!isHandled) reportSuspect();
    }
  };
  own.emit = function (event, ...args) {
    const [value] = args;
    if (event === 'unhandledRejection') note(value);
    // A program that has done all its work has survived.
    else if (event === 'beforeExit' && value === 0) suspect = undefined;
    else if (event === 'exit') reportSuspect();
    return emit.call(this, event, ...args);
  };
}
