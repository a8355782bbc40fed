/** Suggests a fault for a word that other tools use, or for a typo. */

import { closestWord } from '../../protocol/spelling.ts';

/** For each fault, the words that people try instead. */
const synonyms: Readonly<Record<string, readonly string[]>> = {
  crash: ['kill', 'stop', 'terminate', 'shutdown', 'poweroff', 'halt', 'down', 'fail', 'podkill', 'containerkill'],
  restart: ['reboot', 'start', 'bounce', 'poweron', 'boot'],
  cut: ['partition', 'isolate', 'disconnect', 'blackhole', 'block', 'split', 'netsplit'],
  slow: ['delay', 'latency'],
  lose: ['drop', 'loss', 'packetloss'],
  pause: ['suspend', 'sigstop', 'stall', 'freeze'],
  throttle: ['bandwidth', 'ratelimit'],
  refuse: ['reject', 'abort', 'deny'],
  skew: ['clock', 'clockskew', 'drift'],
  leak: ['oom', 'memoryhog'],
  fill: ['diskfill', 'diskfull'],
  heal: ['repair', 'recover', 'restore', 'resume', 'reconnect', 'undo'],
  drain: ['evict'],
};

/** Returns the one of `known` that a word most likely means, also after a command: `fault kill`. */
export function closestFault(word: string, known: readonly string[]): string | undefined {
  const before = word.slice(0, word.lastIndexOf(' ') + 1);
  const letters = word.slice(before.length).toLowerCase().replaceAll(/[-_]/g, '');
  const meant = Object.keys(synonyms).find((name) => synonyms[name]?.includes(letters));
  return known.find((name) => name === `${before}${meant}`) ?? closestWord(word, known);
}

/** Returns the same as a question. */
export function suggestFault(word: string, known: readonly string[]): string | undefined {
  const close = closestFault(word, known);
  return close && `did you mean "${close}"?`;
}
