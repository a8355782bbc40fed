/**
 * Removes all containers, volumes and networks with a label once the parent process has ended, however it ended: this
 * closes the pipe to its standard input. It replaces the cleaner of testcontainers, whose image comes from a registry.
 */

import { spawnSync } from 'node:child_process';

const label = process.argv[2];

function docker(...words) {
  return spawnSync('docker', words, { encoding: 'utf8' }).stdout ?? '';
}

/** Returns the ids or names of everything with the label. */
function labelled(...words) {
  return docker(...words, '--quiet', '--filter', `label=${label}`)
    .split('\n')
    .filter((id) => id !== '');
}

function sweep() {
  const containers = labelled('container', 'ls', '--all');
  if (containers.length > 0) docker('container', 'rm', '--force', '--volumes', ...containers);
  const volumes = labelled('volume', 'ls');
  if (volumes.length > 0) docker('volume', 'rm', '--force', ...volumes);
  const networks = labelled('network', 'ls');
  if (networks.length > 0) docker('network', 'rm', ...networks);
}

// The gate ends all that a test has started when its time is over. This still has its work to do then.
process.on('SIGTERM', () => {});
process.stdin.resume();
process.stdin.once('end', sweep);
