/** `agnhost etc-hosts`, `dns-suffix` and `dns-server-list` print the container's DNS settings, and exit. */

import { defineProgram, type Program } from '../../../programs/program.ts';

/** Returns a program that prints a part of a file. Without that part it panics. */
function printing(path: string, partOf: (text: string) => string | undefined): Program {
  return defineProgram({
    initialState: () => ({}),
    onStart(process) {
      const part = partOf(process.readFile(path) ?? '');
      if (part === undefined) process.log('panic: Could not find DNS search list!', 'stderr');
      else process.print(`${part}\n`);
      process.exit(part === undefined ? 2 : 0);
    },
  });
}

export const etcHosts = printing('/etc/hosts', (text) => text);
export const dnsSuffix = printing('/etc/resolv.conf', (text) => /^search (.*)/m.exec(text)?.[1]?.replaceAll(' ', ','));
export const dnsServerList = printing('/etc/resolv.conf', (text) => /^nameserver (.*)/m.exec(text)?.[1]);
