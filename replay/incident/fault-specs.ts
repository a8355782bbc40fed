/** Reads the faults of a trace as data. Hosts up to 0.2, and live stories up to 0.3, recorded only words. */

import { describeFault } from '../../faults/commands/describe-fault.ts';
import type { FaultSpec } from '../../faults/commands/fault-command.ts';
import { parseFault } from '../../faults/commands/parse-command.ts';
import { FaultError } from '../../faults/fault-error.ts';
import { escapeToken } from '../../protocol/subjects.ts';
import { stayingDownOf } from '../../trace/fault-reports.ts';
import type { FaultOrigin } from '../../trace/recorded-fault.ts';

/** Returns the fault; undefined where the trace does not say enough about it. */
export function specOf({ what, spec, input }: FaultOrigin): FaultSpec | undefined {
  if (spec !== undefined) return validFault(spec);
  const down = stayingDownOf(what);
  if (down !== undefined) return validFault({ kind: 'crash', whom: down });
  if (input === undefined) {
    if (/^(cut off|pause) /.test(what)) return readCutOrPause(what);
    return guessesFor(what)
      .map(validFault)
      .find((fault) => fault && describeFault(fault) === what);
  }
  const { deed } = input;
  if (!('do' in deed)) return undefined;
  if (deed.do === 'crash') return validFault({ kind: 'crash', whom: deed.args[0], ...deed.args[1] });
  if (deed.do === 'powerOff') return { kind: 'crash', whom: `machine/${deed.args[0]}` };
  const kind = deed.do === 'damage' ? 'decay' : deed.do;
  return kind === 'decay' || kind === 'pause' || kind === 'restart'
    ? validFault({ kind, whom: deed.args[0] })
    : undefined;
}

/** Returns the address of the pod that a live story has failed; undefined for any other fault. */
export function failedPodOf({ spec }: FaultOrigin): string | undefined {
  const { kind, whom } = Object(spec);
  return kind === 'failPod' && typeof whom === 'string' ? whom : undefined;
}

/** Reads a cut or a pause as a story names it: `cut off the link from node a to etcd-1`, `pause kubelet of a`. */
function readCutOrPause(what: string): FaultSpec | undefined {
  const words = what.slice(0, 1000);
  if (words.startsWith('pause ')) return validFault({ kind: 'pause', whom: placeOf(words.slice('pause '.length)) });
  const link = /^cut off the link (between|from) (.*)$/.exec(words);
  const ends =
    link?.[2]?.split(link[1] === 'from' ? ' to ' : ' and ') ?? words.slice('cut off '.length).split(' from ');
  const [a, b = '*'] = ends
    .map((end) => end.split(', ').map(placeOf))
    .map((all) => (all.length > 1 ? all : (all[0] ?? [])));
  return validFault({ kind: 'cut', a, b, ...(link?.[1] === 'from' && { oneWay: true }) });
}

/** Returns a target as a command names it; undefined for a container, whose namespace a story does not record. */
function placeOf(title: string): string | undefined {
  const [first = '', second, third, ...rest] = title.split(' ');
  if (second === undefined) return first === 'everybody' ? '*' : first;
  if (third === undefined) return first === 'node' ? second : first === 'zone' ? `zone/${second}` : undefined;
  return second === 'of' && rest.length === 0 ? `node.${escapeToken(third)}.${first}` : undefined;
}

/** Returns what the words of a fault without a choice of messages can mean. */
function guessesFor(words: string): object[] {
  const [, verb = '', rest = '', by] =
    /^(\S+) (.*?)(?: by (\S+))?$/.exec(words.slice(0, 1000).replace(/^shut down/, 'shutdown')) ?? [];
  const [, a = '', joint, b = ''] = /^(?:messages \S+ |the connections of )?(.+?) (and|to) (.+)$/.exec(rest) ?? [];
  const places = (text: string) => (text === 'everything' ? '*' : text.includes(', ') ? text.split(', ') : text);
  const link = { a: places(a), b: places(b), ...(joint === 'to' && { oneWay: true }) };
  return [{ whom: rest }, link].map((target) => ({ kind: verb, ...target, ...(by && { by }) }));
}

function validFault(value: unknown): FaultSpec | undefined {
  try {
    return parseFault(value);
  } catch (error) {
    if (error instanceof FaultError) return undefined;
    throw error;
  }
}
