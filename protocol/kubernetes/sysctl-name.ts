/** The two spellings of a sysctl's name: `net.ipv4.conf.eth0/1.forwarding` is `net/ipv4/conf/eth0.1/forwarding`. */

function swapSeparators(name: string): string {
  return name.replace(/[./]/g, (separator) => (separator === '.' ? '/' : '.'));
}

/** Returns the spelling with dots. The first separator tells which one a name has. */
export function dottedSysctl(name: string): string {
  return /[./]/.exec(name)?.[0] === '/' ? swapSeparators(name) : name;
}

/** Returns the file of a sysctl. */
export function sysctlPath(name: string): string {
  return `/proc/sys/${swapSeparators(dottedSysctl(name))}`;
}
