/** The options that the simulated programs act on, or that change nothing here. Any other option is reported as not run. */

/** By program: its letters as `getopt` has them, with a colon after one that takes a value, and then its long options. */
const knownOptions: Readonly<Record<string, string>> = {
  awk: 'v:F:',
  base64: 'd decode',
  cat: 'u',
  chgrp: 'RhfP recursive',
  chown: 'RhfP recursive',
  cp: 'rRanfpvLPdT recursive force',
  curl: 'sSfiILkqgo:w:H:m:X:d: header max-time connect-timeout insecure location silent show-error fail head include output write-out request data data-raw data-binary json cacert retry retry-delay retry-max-time retry-connrefused retry-all-errors',
  cut: 'd:f:c:',
  date: 'u',
  df: 'kmhPT',
  du: 'skmh',
  dig: 'x:t:q:',
  free: 'bkmgh',
  getent: '',
  grep: 'qvciEFse',
  gunzip: 'ckf',
  gzip: 'cdkf',
  head: 'n:c:',
  hexdump: 'Cv',
  host: 't:T',
  hostname: 'iIsfd fqdn',
  id: 'ugGnr',
  ip: 'o',
  jq: 'cre compact-output raw-output exit-status',
  ln: 'sfnT force',
  ls: 'laA1ndLhtrR',
  mkdir: 'pm: parents mode',
  mktemp: 'dp:tqu',
  mv: 'fnvT force',
  ping: 'c:W:w:q',
  read: 'r',
  readlink: 'fenm',
  rm: 'rRfv recursive force',
  rmdir: '',
  sed: 'nrEie: expression quiet regexp-extended in-place',
  seq: '',
  sort: 'nru',
  stat: 'Lfc: format',
  sysctl: 'nwqe',
  tail: 'n:c:fF',
  tee: 'a',
  touch: 'cam',
  tr: 'd',
  uname: 'asnrvmo',
  uniq: 'c',
  uptime: '',
  wc: 'lwc',
  wget: 'qSO:T:t: header spider server-response quiet timeout tries no-check-certificate no-verbose post-data post-file output-document ca-certificate retry-connrefused retry-on-http-error waitretry connect-timeout read-timeout',
  xargs: 'n:L:I:P:0r',
};

/** Returns the first option in a program's arguments that the simulation ignores. */
export function findIgnoredOption(program: string, args: readonly string[]): string | undefined {
  if (!Object.hasOwn(knownOptions, program)) return undefined;
  const [letters = '', ...names] = (knownOptions[program] ?? '').split(' ');
  for (let i = 0; i < args.length && args[i] !== '--'; i++) {
    const arg = args[i] ?? '';
    const name = /^--([^=]*)/.exec(arg)?.[1];
    if (name !== undefined && !names.includes(name)) return `--${name}`;
    // What follows the options of xargs belongs to the program that it runs.
    if (program === 'xargs' && !arg.startsWith('-')) break;
    if (!/^-[a-zA-Z]/.test(arg)) continue;
    for (let at = 1; at < arg.length; at++) {
      const letter = arg.charAt(at);
      if (!letters.includes(letter)) return `-${letter}`;
      if (!letters.includes(`${letter}:`)) continue;
      if (at === arg.length - 1) i++;
      break;
    }
  }
  return undefined;
}
