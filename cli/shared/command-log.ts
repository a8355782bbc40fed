/**
 * The options `--log` and `--log-level`, and what a command that runs for long prints and logs. Without them it prints
 * only.
 */

import { LimitedLog } from '../../deploy/log/limited-log.ts';
import { type Log, type LogFields, logLevels, silentLog } from '../../deploy/log/log.ts';
import { outputKinds } from '../../engine/disk/output-kinds.ts';
import type { LogLevel } from '../../protocol/actor.ts';
import { badValue } from './arguments.ts';
import { option, outputFile, under } from './cli-command.ts';
import { exitCodeOf } from './describe-error.ts';
import { LargerHeapNeeded } from './larger-heap.ts';
import { printLine, printWarning, terminalOutput } from './terminal.ts';

/** The options. */
export const logArgs = under('output', {
  log: outputFile(
    option(
      'FILE',
      'Appends a JSON log to this file; with -, it goes to standard error and replaces the usual output (docs/reference/logs.md)',
    ),
    outputKinds.log,
  ),
  'log-level': option('LEVEL', 'debug, info (default), warn or error; without --log, logs to standard error'),
});

/** The values of the options. */
export interface LogArgs {
  readonly log?: string | undefined;
  readonly 'log-level'?: string | undefined;
}

/** What a command prints, and its log. The log has the printed lines, too. */
export interface CommandOutput {
  /** Prints a line about what is being done, or was done. */
  print(line: string): void;
  /** Prints advice for the person at the terminal. The log does not have it. */
  advise(line: string): void;
  /** Prints a warning. With `isLogged` the log has it already. */
  warn(line: string, options?: { readonly isLogged: boolean }): void;
  /** Gets what is not printed. */
  readonly log: Log;
}

/** How a log is opened. */
interface LogOptions {
  /** The fields of each line, such as the host. */
  readonly fields: LogFields;
  /** Passwords and the like, which must not be in the log. */
  readonly secrets?: readonly string[];
  /** Prints only warnings. */
  readonly isQuiet?: boolean;
  /** Whether hours may pass in a second. Then lines that repeat are not left out. */
  readonly isVirtual?: boolean;
}

/** Where a log goes, and at which level. */
interface LogDestination {
  /** Absent for standard error. */
  readonly path?: string;
  readonly level: LogLevel;
}

/** Runs a command with its output. Returns its exit code. @throws the errors of the command that nobody has read yet */
export async function runWithLog(
  args: LogArgs,
  options: LogOptions,
  run: (output: CommandOutput) => Promise<number>,
): Promise<number> {
  const destination = parseLogOptions(args);
  const { isQuiet = false } = options;
  const say = (line: string) => {
    if (!isQuiet) printLine(line);
  };
  const printed = { print: say, advise: say, warn: printWarning };
  if (destination === undefined) return run({ ...printed, log: silentLog });
  const { log, close } = await openLog(destination, options);
  const isShown = destination.path !== undefined;
  const output: CommandOutput = {
    print: (line) => {
      if (isShown) say(line);
      log.write('info', line);
    },
    advise: (line) => {
      if (isShown) say(line);
    },
    warn: (line, { isLogged } = { isLogged: false }) => {
      if (isShown) printWarning(line);
      if (!isLogged) log.write('warn', line);
    },
    log,
  };
  // Of an error that nobody has expected, too, the log has the last word.
  const logFailure = (what: string, error: unknown) =>
    log.write('error', `${what}: ${messageOf(error)}`, error instanceof Error ? { stack: error.stack } : {});
  const logCrash = (error: unknown) => logFailure('the process ends by an unexpected error', error);
  process.on('uncaughtExceptionMonitor', logCrash);
  try {
    return await run(output);
  } catch (error) {
    if (error instanceof LargerHeapNeeded) throw error;
    logFailure('ended by an error', error);
    if (isShown) throw error;
    return exitCodeOf(error);
  } finally {
    process.off('uncaughtExceptionMonitor', logCrash);
    close();
  }
}

/** Parses the options. Returns undefined without them. @throws UsageError */
function parseLogOptions({ log, 'log-level': levelText }: LogArgs): LogDestination | undefined {
  if (log === undefined && levelText === undefined) return undefined;
  const level = logLevels.find((name) => name === (levelText ?? 'info'));
  if (level === undefined)
    throw badValue('log-level', 'a log level', String(levelText), `the levels are ${logLevels.join(', ')}`);
  return { level, ...(log !== undefined && log !== '-' && { path: log }) };
}

async function openLog(
  { path, level }: LogDestination,
  { fields, secrets = [], isVirtual = false }: LogOptions,
): Promise<{ log: Log; close: () => void }> {
  // Loaded only here, so that commands without a log start sooner.
  const { PinoLog } = await import('../../deploy/log/pino-log.ts');
  const file = path === undefined ? undefined : await openLogFile(path);
  const log = new PinoLog({ level, destination: file ?? (await standardError()), secrets });
  log.bind(fields);
  const limited = new LimitedLog(log);
  const close = () => {
    limited.flush();
    file?.close();
  };
  return { log: isVirtual ? log : limited, close };
}

/** Opens the file, which is opened anew at SIGHUP. @throws FileError */
async function openLogFile(path: string): Promise<{ write(line: string): void; close(): void }> {
  const { LogFile } = await import('../../deploy/log/log-file.ts');
  const file = new LogFile(path, printWarning);
  const handleHangUp = () => {
    if (file.isMoved()) file.reopen();
    // The terminal was closed, which ends a process that has no handler.
    else if (process.stdin.isTTY) process.kill(process.pid, 'SIGTERM');
  };
  process.on('SIGHUP', handleHangUp);
  const close = () => {
    process.off('SIGHUP', handleHangUp);
    file.close();
  };
  return { write: (line) => file.write(line), close };
}

/** Returns standard error: a terminal gets readable lines, all others get JSON. */
async function standardError(): Promise<{ write(line: string): void }> {
  if (!process.stderr.isTTY) return process.stderr;
  const { readableLine } = await import('../../deploy/log/readable-line.ts');
  const output = terminalOutput(process.stderr);
  return { write: (line) => output.print(readableLine(line, output.colours)) };
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
