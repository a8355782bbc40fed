/** The programs that well-known images have, and those that they lack for sure. */

import { mountAt } from '../../kernel/files/mounts.ts';
import { parseReference } from '../../protocol/image-reference.ts';
import { memoizeByObject } from '../../protocol/memoize.ts';
import type { ContainerInput } from '../../protocol/messages/container.ts';
import type { ContainerConfig } from '../../protocol/messages/cri.ts';
import { originalRepository } from './mirrors.ts';

const setOf = (names: string): ReadonlySet<string> => new Set(names.split(/\s+/));

/** Every applet that a build of BusyBox 1.36 can have. */
const applets = setOf(
  `[ [[ acpid add-shell addgroup adduser adjtimex ar arch arp arping ascii ash awk base32 base64 basename bbconfig bc beep
  blkdiscard blkid blockdev bootchartd brctl bunzip2 busybox bzcat bzip2 cal cat chat chattr chcon chgrp chmod
  chown chpasswd chpst chroot chrt chvt cksum clear cmp comm conspy cp cpio crc32 crond crontab cryptpw cttyhack
  cut date dc dd deallocvt delgroup deluser depmod devfsd devmem df dhcprelay diff dirname dmesg dnsd
  dnsdomainname dos2unix dpkg dpkg-deb du dumpkmap dumpleases echo ed egrep eject env envdir envuidgid ether-wake
  expand expr factor fakeidentd fallocate false fatattr fbset fbsplash fdflush fdformat fdisk fgconsole fgrep find
  findfs flash_eraseall flash_lock flash_unlock flashcp flock fold free freeramdisk fsck fsck.minix fsfreeze
  fstrim fsync ftpd ftpget ftpput fuser getenforce getfattr getopt getsebool getty grep groups gunzip gzip halt hd
  hdparm head hexdump hexedit hostid hostname httpd hush hwclock i2cdetect i2cdump i2cget i2cset i2ctransfer id
  ifconfig ifdown ifenslave ifplugd ifup inetd init inotifyd insmod install ionice iostat ip ipaddr ipcalc
  ipconfig ipcrm ipcs iplink ipneigh iproute iprule iptunnel kbd_mode kill killall killall5 klogd last less link
  linux32 linux64 linuxrc ln load_policy loadfont loadkmap logger login logname logread losetup lpd lpq lpr ls
  lsattr lsmod lsof lspci lsscsi lsusb lzcat lzma lzop lzopcat makedevs makemime man matchpathcon md5sum mdev mesg
  microcom mim minips mkdir mkdosfs mke2fs mkfifo mkfs.ext2 mkfs.minix mkfs.reiser mkfs.vfat mknod mkpasswd mkswap
  mktemp modinfo modprobe more mount mountpoint mpstat mt mu mv nameif nanddump nandwrite nbd-client nc netcat
  netstat nice nl nmeter nohup nologin nproc nsenter nslookup ntpd nuke od openvt partprobe passwd paste patch
  pgrep pidof ping ping6 pipe_progress pivot_root pkill pmap popmaildir poweroff powertop printenv printf ps pscan
  pstree pwd pwdx raidautorun rdate rdev readahead readlink readprofile realpath reboot reformime remove-shell
  renice reset resize restorecon resume rev rfkill rm rmdir rmmod route rpm rpm2cpio rtcwake run-init run-parts
  runcon runlevel runsv runsvdir rx script scriptreplay sed seedrng selinuxenabled sendmail seq sestatus setarch
  setconsole setenforce setfattr setfiles setfont setkeycodes setlogcons setpriv setsebool setserial setsid
  setuidgid sh sha1sum sha256sum sha3sum sha512sum showkey shred shuf slattach sleep smemcap softlimit sort split
  ssl_client start-stop-daemon stat strings stty su sulogin sum sv svc svlogd svok swapoff swapon switch_root sync
  sysctl syslogd tac tail tar taskset tc tcpsvd tee telnet telnetd test tftp tftpd time timeout top touch tr
  traceroute traceroute6 tree true truncate ts tsort tty ttysize tunctl tune2fs ubiattach ubidetach ubimkvol
  ubirename ubirmvol ubirsvol ubiupdatevol udhcpc udhcpc6 udhcpd udpsvd uevent umount uname uncompress unexpand
  uniq unit unix2dos unlink unlzma unlzop unshare unxz unzip uptime users usleep uudecode uuencode vconfig vi
  vlock volname w wall watch watchdog wc wget which who whoami whois xargs xxd xz xzcat yes zcat zcip`,
);

/** What Debian and Ubuntu may have besides: families of programs by their beginning, and single ones. */
const debianTools = new RegExp(
  `^(apt|dpkg|deb|update-|pam|mkfs|fsck|e[24]|ls|z[^is]|perl|ch|gr|pw|user|sha|sensible|resize|ld|locale|info|gpg|t[ipso]|vi[gp])|^(${`b2sum
  basenc r?bash csplit dash diff3 v?dir dircolors domainname findmnt fmt getconf getent gpasswd hardlink iconv
  invoke-rc.d join mawk nawk mcookie namei newgrp numfmt openssl pathchk pr prlimit ptx rgrep runuser sdiff service sg
  stdbuf tempfile tzselect vmstat whereis wipefs`.replace(/\s+/g, '|')})$`,
);
/** The applets that Debian and Ubuntu lack. */
const notInDebian = setOf(
  `arp arping ash bc busybox crond crontab hexdump httpd ifconfig ip killall less lsof nc netcat netstat nslookup ping
  route telnet traceroute tree unzip vi wget xxd`,
);
const notInSlimImages = setOf('curl wget nc ping nslookup dig jq kubectl');

/** Images with one program and nothing else, not even a shell. */
const bareImage =
  /^gcr.io\/distroless\/|\/(pause|hello-world|coredns|metrics-server|kube-state-metrics|cert-manager-(controller|webhook|cainjector)|http-echo)$/;

/** Returns the test for what an image lacks, and whether it knows every program of the image. */
const contentsOf = memoizeByObject(
  ({ image }: ContainerConfig): { lacks: (name: string) => boolean; isWhole?: true } | undefined => {
    const repository = originalRepository(image);
    const [, official = ''] =
      /^(?:docker.io\/library|registry.k8s.io|gcr.io\/google.containers)\/([^/]+)$/.exec(repository) ?? [];
    const { tag } = parseReference(image);
    if (official === 'busybox') return { lacks: (name) => !applets.has(name), isWhole: true };
    if (official === 'alpine') {
      const lacks = (name: string) =>
        name === 'httpd' || !(applets.has(name) || /^(apk|ld.*|scanelf|getconf|getent|iconv)$/.test(name));
      return { lacks, isWhole: true };
    }
    // Releases before 2017 had more.
    if (/^(debian|ubuntu)$/.test(official) && !/^([6-9]|1[246]\.04|wheezy|jessie|stretch|trusty|xenial)/.test(tag))
      return {
        lacks: (name) => notInDebian.has(name) || !(applets.has(name) || debianTools.test(name)),
        isWhole: true,
      };
    // `troupe check` puts `true` in the place of a probe's command.
    if (bareImage.test(repository) && !tag.includes('debug'))
      return {
        lacks: (name) => (applets.has(name) && name !== 'true') || notInSlimImages.has(name) || name === 'bash',
      };
    if (repository === 'docker.io/curlimages/curl')
      return { lacks: (name) => /^(bash|jq|dig|apt-get|kubectl)$/.test(name) };
    // MariaDB 11 has dropped the names of MySQL's tools, and MongoDB 6 its old shell.
    if (official === 'mariadb' && /^(1[1-9]|latest|lts|$)/.test(tag))
      return { lacks: (name) => /^mysql(admin|dump)?$/.test(name) };
    if (official === 'mongo' && /^([6-9]|latest|$)/.test(tag)) return { lacks: (name) => name === 'mongo' };
    if (!/^(nginx|httpd|redis|memcached|postgres|python|node)$/.test(official)) return undefined;
    const has = official === 'nginx' ? 'curl' : official === 'postgres' ? 'bash' : '';
    if (/alpine|e2e-test-images/.test(image))
      return { lacks: (name) => name !== has && /^(bash|curl|jq|dig|apt|apt-get|kubectl)$/.test(name) };
    if (/^(python|node)$/.test(official) && !tag.includes('slim')) return undefined;
    return { lacks: (name) => name !== has && (notInSlimImages.has(name) || name === 'apk') };
  },
);

/** The file by which later commands know that packages were installed. */
export const packageLog = '/var/log/packages.log';

/** Returns whether the shell and the tools of an image are BusyBox's, as its name tells. */
export function isBusyBoxImage(image: string): boolean {
  return /busybox|alpine|curlimages\/curl/.test(image);
}

/** Returns whether an image has the `nslookup` that BusyBox has had since 1.29, and Alpine since 3.11. */
export function hasNewNslookup(image: string): boolean {
  const repository = originalRepository(image);
  const { tag } = parseReference(image);
  if (repository === 'docker.io/library/busybox') return !/^1\.(1\d|2[0-8])\b/.test(tag);
  if (repository === 'docker.io/library/alpine') return !/^3\.(\d|10)\b/.test(tag);
  return repository === 'docker.io/curlimages/curl' || /alpine(?!3\.(\d|10)\b)/.test(tag);
}

const programFolders = ['/bin', '/sbin', '/usr/bin', '/usr/sbin', '/usr/local/bin', '/usr/local/sbin'];

type Container = Pick<ContainerInput, 'config' | 'workload'>;

/** An image that stands in for a described program is not the image of that name. */
function contentsIn({ config, workload }: Container) {
  return (config.workload ?? workload.program) === undefined ? contentsOf(config) : undefined;
}

/** Returns whether the container's image is a bare operating system, of which all is known. */
export function isWhollyKnown(container: Container): boolean {
  return contentsIn(container)?.isWhole === true && container.workload.exitAfterMs !== undefined;
}

/** Returns whether a container is known to lack a program. `hasFile` looks at the files that were mounted or written. */
export function lacksProgram(container: Container, name: string, hasFile: (path: string) => boolean): boolean {
  // A mounted ConfigMap has only its keys, in any image.
  if (name.startsWith('/') && mountAt(container.config, name).kind === 'config') return !hasFile(name);
  const contents = contentsIn(container);
  if (contents === undefined || (contents.isWhole && !isWhollyKnown(container))) return false;
  const at = name.lastIndexOf('/');
  const isSystem = at < 0 || programFolders.includes(name.slice(0, at));
  if (isSystem ? !contents.lacks(name.slice(at + 1)) : !contents.isWhole || /^\/(usr|etc|lib)/.test(name)) return false;
  const paths = at < 0 ? programFolders.map((folder) => `${folder}/${name}`) : [name];
  const { volumes, imageVolumes } = container.config;
  const folders = Object.keys({ ...volumes, ...imageVolumes }).map((folder) => folder.replace(/\/?$/, '/'));
  return !paths.some((path) => hasFile(path) || folders.some((folder) => `${path}/`.startsWith(folder)));
}

/** Returns whether `kubectl exec` has a tool for looking at the network, even where the image of a server lacks it. */
export function isLent(container: Container, name: string): boolean {
  const contents = contentsIn(container);
  return /^(dig|nslookup|nc)$/.test(name) && contents !== undefined && !contents.isWhole && !contents.lacks('sh');
}

/** Returns whether the folders of `PATH` are the usual ones, so that nothing else can be found there. */
export function isUsualPath(path = ''): boolean {
  return path.split(':').every((folder) => folder === '' || programFolders.includes(folder));
}

const utilities = setOf(
  `addgroup adduser arp bc bunzip2 bzip2 cal chattr cksum cmp comm diff dmesg dos2unix envsubst expand fold getopt
  groupadd ifconfig install iptables killall ldconfig less logger lsmod lsof mkfifo modprobe more nl od
  openssl paste patch pgrep pidof pkill pstree rev route shuf split ss stat strings tac traceroute tree truncate umount
  unzip update-ca-certificates useradd usleep xxd xz`,
);

/** Returns whether a program is a common tool that ends at once, and so is never what a container is there for. */
export function isUtility(name: string): boolean {
  return utilities.has(name);
}
