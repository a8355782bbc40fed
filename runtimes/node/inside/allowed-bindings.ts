/**
 * The native functions of Node that a program may reach. They compute, and depend on no clock, file, socket or thread.
 * All others are replaced by Troupe's own, or refused.
 */

import type { Refusal } from './refusals.ts';

/** The bindings that are allowed with all their functions. */
export const wholeBindings: ReadonlySet<string> = new Set([
  'async_context_frame',
  'async_wrap',
  'block_list',
  'buffer',
  'builtins',
  'cjs_lexer',
  'config',
  'constants',
  'crypto',
  'diagnostics_channel',
  'encoding_binding',
  'errors',
  'http2',
  'http_parser',
  'icu',
  'ipc_serdes',
  'js_stream',
  'locks',
  'messaging',
  'mksnapshot',
  'module_wrap',
  'options',
  'permission',
  'sea',
  'serdes',
  'stream_wrap',
  'string_decoder',
  'symbols',
  'task_queue',
  'timers',
  'tls_wrap',
  'types',
  'url',
  'url_pattern',
  'util',
  'uv',
  'wasm_web_api',
  'zlib',
]);

/** What is allowed of the other bindings. */
export const allowedFunctions: Readonly<Record<string, readonly string[]>> = {
  blob: ['createBlob', 'concat', 'storeDataObject', 'getDataObject', 'revokeObjectURL'],
  cares_wrap: [
    'canonicalizeIP',
    'convertIpv6StringToBuffer',
    'strerror',
    'GetAddrInfoReqWrap',
    'GetNameInfoReqWrap',
    'QueryReqWrap',
  ],
  contextify: ['ContextifyScript', 'compileFunction', 'compileFunctionForCJSLoader', 'containsModuleSyntax'],
  credentials: ['safeGetenv', 'getTempDir'],
  fs: ['FSReqCallback'],
  inspector: ['url', 'isEnabled', 'consoleCall', 'asyncTaskScheduled', 'asyncTaskCanceled'],
  performance: ['Histogram', 'SlidingWindowHistogram', 'setupObservers', 'notify'],
  pipe_wrap: ['PipeConnectWrap'],
  process_methods: ['setEmitWarningSync'],
  tcp_wrap: ['TCPConnectWrap'],
  trace_events: ['trace', 'isTraceCategoryEnabled', 'getEnabledCategories', 'getCategoryEnabledBuffer', 'hasAgent'],
  udp_wrap: ['SendWrap'],
  v8: ['cachedDataVersionTag', 'isStringOneByteRepresentation', 'setFlagsFromString'],
};

const childProcess: Refusal = ['a child process', 'run it in a container of its own, or name its script in the story'];

/** The names under which people know a refused binding or function. */
export const refusals: Readonly<Record<string, Refusal>> = {
  worker: ['a worker thread', 'do its work in the main thread; for pino, pass a destination in place of a transport'],
  process_wrap: childProcess,
  spawn_sync: childProcess,
  'process_methods.execve': childProcess,
  'process_methods.dlopen': ['a native add-on', 'use a version of the package in JavaScript or WebAssembly'],
  ffi: ['node:ffi'],
  sqlite: ['node:sqlite', 'use SQLite in WebAssembly, such as sql.js'],
  inspector: ['the inspector', 'debug the program as a real process'],
  tty_wrap: ['a terminal'],
  wasi: ['node:wasi'],
  heap_utils: ['a heap snapshot'],
  internal_only_v8: ['v8.queryObjects'],
  webstorage: ['web storage'],
  'fs.FileHandle': ['respondWithFile of HTTP/2', 'pipe fs.createReadStream into the stream'],
  'fs.link': ['a hard link'],
};
