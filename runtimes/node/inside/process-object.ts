/** The object `process`: who the process is, its output, and its end. */

import { describeUncaught, isError, panicLengthMax } from '../../preload/exceptions.ts';
import { guardedBinding } from './bindings.ts';
import { fileCall } from './files/file-calls.ts';
import { workingDirectory } from './files/paths.ts';
import { builtin, type Internal, nativeBinding, override } from './internals.ts';
import { exit, setup, tell } from './kernel.ts';
import { clock, holders } from './loop.ts';
import { fixedMemory, freeMemory, homeOfUser } from './machine.ts';
import { refusalCode } from './refusals.ts';
import { kill } from './signals.ts';

const executable = '/usr/local/bin/node';
/** Node's exit codes for an exception, for one in its handler, and for a top-level `await` that never ends. */
const exitCodes = { uncaught: 1, inHandler: 7, unsettled: 13, aborted: 134 } as const;

/** Replaces the binding `process_methods`. */
export function processCalls(): object {
  const nothing = () => {};
  return {
    reallyExit: (code: number) => exit(code & 0xff),
    abort: () => exit(exitCodes.aborted),
    _kill: kill,
    _rawDebug: (text: string) => tell('print', 'stderr', `${text}\n`),
    uptime: () => clock.read() / 1000,
    cwd: workingDirectory,
    umask: (mask?: number) => fileCall('umask', mask),
    chdir: (path: string) => fileCall('chdir', path),
    memoryUsage: (into: Float64Array) => into.set(Object.values(fixedMemory)),
    rss: () => fixedMemory.rss,
    constrainedMemory: () => setup.memoryLimitBytes,
    availableMemory: freeMemory,
    cpuUsage: nothing,
    threadCpuUsage: nothing,
    resourceUsage: nothing,
    loadEnvFile(path = '.env') {
      const variables = builtin('util').parseEnv(builtin('fs').readFileSync(path, 'utf8'));
      for (const [name, value] of Object.entries<string>(variables)) process.env[name] ??= value;
    },
    _getActiveRequests: () => [],
    _getActiveHandles: () =>
      activeHandles().map((handle) => handle[builtin('internal/async_hooks').symbols.owner_symbol]),
    getActiveResourcesInfo() {
      const { timeoutInfo, immediateInfo } = nativeBinding('timers');
      const timers = [...Array(timeoutInfo[0]).fill('Timeout'), ...Array(immediateInfo[1] - 1).fill('Immediate')];
      return [...activeHandles().map(({ resourceName }) => resourceName), ...timers];
    },
  };
}

function activeHandles(): Internal[] {
  return [...holders].filter((one) => 'resourceName' in one && one.isActive());
}

/** Replaces the binding `credentials`. */
export function credentialCalls(): object {
  const { uid, gid, groups } = setup.user;
  return { getuid: () => uid, geteuid: () => uid, getgid: () => gid, getegid: () => gid, getgroups: () => [...groups] };
}

function reportUncaught(error: Internal): void {
  const { inspect } = builtin('util');
  const isMissing = /MODULE_NOT_FOUND$/.test(error?.code) && /^Cannot find \w+ '[^./]/.test(error.message);
  const hint = isMissing
    ? '\nThe image has the installed packages that the program imports or lists in its "dependencies": run npm install.\n'
    : '';
  tell(
    'print',
    'stderr',
    `${isError(error) ? '' : 'Uncaught '}${inspect(error)}\n${hint}\nNode.js ${process.version}\n`,
  );
  if (error?.code !== refusalCode) tell('panic', describeUncaught(error));
  else tell('uncaughtRefusal', String(error.message).slice(0, panicLengthMax).split('\n', 1).join());
}

/** Ends a process that has nothing left to wait for. */
export function endProcess(): void {
  const { privateSymbols, getPromiseDetails } = nativeBinding('util');
  const entry = (globalThis as Internal)[privateSymbols.entry_point_promise_private_symbol];
  const isUnsettled = entry !== undefined && getPromiseDetails(entry)[0] === 0;
  // Not `process.exit`, which the program may have replaced: Node does not call it at a natural end.
  Object.assign(process, { _exiting: true });
  process.emit('exit', Number(process.exitCode ?? 0));
  exit(Number(process.exitCode ?? (isUnsettled ? exitCodes.unsettled : 0)) & 0xff);
}

function prepareOutput(): void {
  for (const [name, fd] of [['stdout', 1] as const, ['stderr', 2] as const]) {
    let stream: Internal;
    const get = () => {
      stream ??= new (builtin('internal/fs/sync_write_stream'))(fd, { autoClose: false });
      return Object.assign(stream, { _isStdio: true });
    };
    Object.defineProperty(process, name, { get, configurable: true, enumerable: true });
  }
}

export function prepareProcess(): void {
  const own: Internal = process;
  const methods = guardedBinding('process_methods');
  const credentials = guardedBinding('credentials');
  const wrapped = builtin('internal/process/per_thread').wrapProcessMethods(methods);
  for (const [name, method] of Object.entries({ ...credentials, ...methods, ...wrapped }))
    if (typeof own[name] === 'function' && name !== 'hrtime') override(process, { [name]: method });

  const { TZ } = process.env;
  for (const name of Object.keys(process.env)) if (name !== 'TZ') delete process.env[name];
  Object.assign(process.env, { HOME: homeOfUser(), ...setup.env, TZ });

  const { binding } = own;
  override(process, {
    pid: setup.isInit ? 1 : 7,
    ppid: setup.isInit ? 0 : 1,
    platform: 'linux',
    arch: 'x64',
    title: 'node',
    execPath: executable,
    argv: [executable, ...setup.argv],
    execArgv: [...setup.execArgv],
    // Packages ask it which C library there is.
    report: { getReport: () => ({ header: { glibcVersionRuntime: '2.36' }, sharedObjects: [], libuv: [] }) },
    binding: (name: string) => guardedBinding(name) && binding(name),
  });
  Reflect.deleteProperty(process, 'mainModule');
  prepareOutput();
}

/** From now on, an exception that nothing catches is the program's. */
export function handleUncaught(): void {
  const { _fatalException: handleException } = process as Internal;
  override(process, {
    _fatalException(error: unknown, isFromPromise: boolean) {
      try {
        if (handleException(error, isFromPromise)) return true;
        reportUncaught(error);
        return exit(Number(process.exitCode ?? exitCodes.uncaught));
      } catch (failure) {
        reportUncaught(failure);
        return exit(exitCodes.inHandler);
      }
    },
  });
}
