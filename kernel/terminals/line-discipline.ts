/** What a terminal does with the bytes that pass it, as in Linux's `drivers/tty/n_tty.c`: editing, echo and signals. */

import { fail } from '../calls/errors.ts';
import { announce, anyEvent, pollEvents } from '../calls/readiness.ts';
import type { WaitState } from '../calls/waits.ts';
import {
  inputFlags,
  localFlags,
  outputFlags,
  specials,
  type Terminal,
  type TerminalEnd,
  type TerminalSettings,
} from './terminal-state.ts';

const newline = 10;
const carriageReturn = 13;
const lineBytesMax = 4095;
/** What each direction holds before its writer waits. */
const bufferBytes = 16_384;
const signalKeys = [
  ['interrupt', 2],
  ['quit', 3],
  ['suspend', 20],
] as const;

export function has({ settings }: Terminal, flag: keyof typeof localFlags): boolean {
  return (settings.local & localFlags[flag]) !== 0;
}

export function characterOf({ settings }: Terminal, name: keyof typeof specials): number {
  return settings.characters[specials[name]] ?? 0;
}

export function unreadInTerminal({ terminal, isMaster }: Pick<TerminalEnd, 'terminal' | 'isMaster'>): number {
  if (isMaster) return terminal.shown.length;
  return terminal.typed.reduce((sum, line) => sum + line.length - Number(endsWithMark(terminal, line)), 0);
}

/** A line that was ended with Ctrl-D has a zero in place of that, which no reader gets in canonical mode. */
function endsWithMark(terminal: Terminal, line: readonly number[]): boolean {
  return line.at(-1) === 0 && has(terminal, 'canonical');
}

function hasRoom({ terminal, isMaster }: TerminalEnd): boolean {
  return (isMaster || !terminal.isStopped) && unreadInTerminal({ terminal, isMaster: !isMaster }) < bufferBytes;
}

function isDeserted({ hasHadSlave, slaves }: Terminal): boolean {
  return hasHadSlave && slaves.size === 0;
}

/** Returns whether the programs have a line, or as many bytes as they wait for. */
function hasInput(terminal: Terminal): boolean {
  if (has(terminal, 'canonical') || characterOf(terminal, 'time') > 0) return terminal.typed.length > 0;
  return unreadInTerminal({ terminal, isMaster: false }) >= Math.max(1, characterOf(terminal, 'least'));
}

export function terminalReadiness(end: TerminalEnd): number {
  const { terminal, isMaster } = end;
  if (terminal.master === undefined) return pollEvents.in | pollEvents.out | pollEvents.error | pollEvents.hangUp;
  const events = hasRoom(end) ? pollEvents.out : 0;
  if (!isMaster) return events | (hasInput(terminal) ? pollEvents.in : 0);
  return events | (terminal.shown.length > 0 ? pollEvents.in : 0) | (isDeserted(terminal) ? pollEvents.hangUp : 0);
}

export function announceToAll(waits: WaitState, { master, slaves }: Terminal): void {
  for (const end of [master, ...slaves]) if (end !== undefined) announce(waits, end, anyEvent);
}

export function signalForeground(waits: WaitState, { group }: Terminal, signal: number): void {
  if (group !== 0) waits.signals.push({ pid: -group, signal });
}

/** What was typed so far stays, as one line or as single bytes. */
export function changeSettings(terminal: Terminal, settings: TerminalSettings): void {
  const changesMode = (terminal.settings.local ^ settings.local) & localFlags.canonical;
  terminal.settings = settings;
  terminal.isStopped &&= (settings.input & inputFlags.flowControl) !== 0;
  if (!changesMode) return;
  const bytes = [...terminal.typed.flat(), ...terminal.line.splice(0)];
  terminal.typed = bytes.length === 0 ? [] : [bytes];
}

export function dropInput(terminal: Terminal): void {
  terminal.typed = [];
  terminal.line = [];
}

/** Returns the number of bytes that it has read, or undefined if the reader has to wait. */
export function readTerminal(waits: WaitState, end: TerminalEnd, into: Uint8Array): number | undefined {
  const { terminal, isMaster } = end;
  const { typed, shown, master } = terminal;
  if (master === undefined || into.length === 0) return 0;
  if (isMaster && shown.length === 0) return isDeserted(terminal) ? fail('Input/output error') : undefined;
  const source = isMaster ? shown : typed[0];
  if (source === undefined || !(isMaster || hasInput(terminal) || source.length >= into.length)) return undefined;
  const wasFull = unreadInTerminal(end) >= bufferBytes;
  if (!isMaster && endsWithMark(terminal, source) && source.length <= into.length + 1) source.pop();
  const bytes = source.splice(0, into.length);
  into.set(bytes);
  if (!isMaster && source.length === 0) typed.shift();
  if (wasFull) announceToAll(waits, terminal);
  return bytes.length;
}

/** Returns the number of bytes that have fitted, or undefined if the writer has to wait. */
export function writeTerminal(waits: WaitState, end: TerminalEnd, bytes: Uint8Array): number | undefined {
  const { terminal, isMaster } = end;
  if (terminal.master === undefined) fail('Input/output error');
  if (!hasRoom(end)) return bytes.length === 0 ? 0 : undefined;
  const taken = bytes.subarray(0, bufferBytes - unreadInTerminal({ terminal, isMaster: !isMaster }));
  for (const byte of taken)
    if (isMaster) type(waits, terminal, byte);
    else show(terminal, byte);
  announceToAll(waits, terminal);
  return taken.length;
}

function show({ settings: { output }, shown }: Terminal, byte: number): void {
  const flags = output & outputFlags.process ? output : 0;
  if (byte === newline && flags & outputFlags.addReturn) shown.push(carriageReturn);
  shown.push(byte === carriageReturn && flags & outputFlags.returnToNewline ? newline : byte);
}

/** Returns whether a character is shown as a caret and a letter. */
function isSpelled(terminal: Terminal, byte: number): boolean {
  return has(terminal, 'echoControl') && (byte < 32 || byte === 127) && byte !== 9;
}

function echo(terminal: Terminal, byte: number): void {
  if (!has(terminal, 'echo') || terminal.shown.length >= 2 * bufferBytes) return;
  if (isSpelled(terminal, byte)) terminal.shown.push(94, byte ^ 64);
  else show(terminal, byte);
}

function type(waits: WaitState, terminal: Terminal, given: number): void {
  const { input } = terminal.settings;
  let byte = input & inputFlags.strip ? given & 0x7f : given;
  const is = (name: keyof typeof specials) => byte !== 0 && byte === characterOf(terminal, name);
  const [, signal] = (has(terminal, 'signals') && signalKeys.find(([name]) => is(name))) || [];
  if (terminal.isLiteral) {
    terminal.isLiteral = false;
    add(terminal, byte);
  } else if (input & inputFlags.flowControl && (is('start') || is('stop'))) terminal.isStopped = is('stop');
  else if (signal !== undefined) {
    signalForeground(waits, terminal, signal);
    if (!has(terminal, 'noFlush')) dropInput(terminal);
    terminal.isStopped = false;
    echo(terminal, byte);
  } else if (byte !== carriageReturn || !(input & inputFlags.ignoreReturn)) {
    if (byte === carriageReturn && input & inputFlags.returnToNewline) byte = newline;
    else if (byte === newline && input & inputFlags.newlineToReturn) byte = carriageReturn;
    if (has(terminal, 'canonical')) edit(terminal, byte, is);
    else add(terminal, byte, given === carriageReturn && byte === newline);
  }
}

function add(terminal: Terminal, byte: number, isNewline = false): void {
  const { line, typed } = terminal;
  if (!isNewline) echo(terminal, byte);
  else if (has(terminal, 'echo')) show(terminal, byte);
  if (!has(terminal, 'canonical')) {
    typed[0] ??= [];
    typed[0].push(byte);
  } else if (line.length < lineBytesMax) line.push(byte);
}

function edit(terminal: Terminal, byte: number, is: (name: keyof typeof specials) => boolean): void {
  const { line, typed } = terminal;
  const isExtended = has(terminal, 'extended');
  const endsInWord = () => /\w/.test(String.fromCharCode(line.at(-1) ?? 0));
  if (is('erase')) erase(terminal, byte);
  else if (is('kill')) kill(terminal, byte);
  else if (isExtended && is('eraseWord')) {
    while (line.length > 0 && !endsInWord()) erase(terminal);
    while (endsInWord()) erase(terminal);
  } else if (isExtended && is('literal')) {
    terminal.isLiteral = true;
    if (has(terminal, 'echo') && has(terminal, 'echoControl')) terminal.shown.push(94, 8);
  } else if (is('end')) typed.push([...line.splice(0), 0]);
  else if (byte === newline || is('endOfLine')) {
    if (byte !== newline) echo(terminal, byte);
    else if (has(terminal, 'echo') || has(terminal, 'echoNewline')) show(terminal, byte);
    typed.push([...line.splice(0), byte]);
  } else add(terminal, byte);
}

/** Removes the last character of the line. Unless the terminal wipes that out, it shows the key that has done it. */
function erase(terminal: Terminal, key?: number): void {
  const { line, settings } = terminal;
  let byte = line.pop();
  while (settings.input & inputFlags.utf8 && ((byte ?? 0) & 0xc0) === 0x80) byte = line.pop();
  if (byte === undefined || !has(terminal, 'echo')) return;
  if (key !== undefined && !has(terminal, 'echoErase')) echo(terminal, key);
  else for (let i = isSpelled(terminal, byte) ? 2 : 1; i > 0; i--) terminal.shown.push(8, 32, 8);
}

function kill(terminal: Terminal, key: number): void {
  const { line } = terminal;
  const wipes = has(terminal, 'echoKill') && has(terminal, 'eraseKilled') && has(terminal, 'echoErase');
  while (wipes && line.length > 0) erase(terminal);
  if (line.splice(0).length === 0 || !has(terminal, 'echo')) return;
  echo(terminal, key);
  if (has(terminal, 'echoKill')) show(terminal, newline);
}
