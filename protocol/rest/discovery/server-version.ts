/** `/version`: the Kubernetes version that the API server reports. */

import { minorOf, newestVersion, releaseOf } from '../../versions.ts';

/** The version of the served API. kubectl warns if its own version is more than one minor version away. */
export const gitVersion = releaseOf();

/** What the release of the newest version says of itself. */
const newestBuild = {
  emulationMajor: '1',
  emulationMinor: String(minorOf(newestVersion)),
  minCompatibilityMajor: '1',
  minCompatibilityMinor: String(minorOf(newestVersion) - 1),
  buildDate: '2026-04-22T00:00:00Z',
  goVersion: 'go1.26.0',
};

const platforms: Readonly<Record<string, string>> = { win32: 'windows' };
const architectures: Readonly<Record<string, string>> = { x64: 'amd64', ia32: '386' };

/**
 * Returns what an API server of a version says. The platform is that of its process, in Node's words. Of
 * other versions than the newest, the build is not known.
 */
export function serverVersion(version = newestVersion, { platform, arch }: { platform?: string; arch?: string } = {}) {
  const build = version === newestVersion ? newestBuild : { buildDate: '', goVersion: '' };
  return {
    major: '1',
    minor: String(minorOf(version)),
    gitVersion: releaseOf(version),
    gitCommit: '',
    gitTreeState: 'clean',
    ...build,
    compiler: 'gc',
    platform: `${platforms[platform ?? ''] ?? platform ?? 'linux'}/${architectures[arch ?? ''] ?? arch ?? 'amd64'}`,
  };
}
