/** The table of all commands. Dispatch, help, completion and the reference are made from it. */

import { type CommandTable, type FoundCommand, rootOf } from './dispatch/command-tree.ts';

const cluster: CommandTable = {
  join: { summary: 'Adds this machine to a cluster on NATS', load: () => import('./cluster/join.ts') },
  token: { summary: 'Makes join tokens and revokes machines', load: () => import('./cluster/token.ts') },
  hosts: { summary: 'Lists the hosts and their health', load: () => import('./cluster/hosts.ts') },
  backup: { summary: 'Saves a running cluster into a file', load: () => import('./cluster/backup.ts') },
  actors: { summary: 'Lists the actors and their states', load: () => import('./cluster/actors.ts') },
  pause: { summary: "Stops the cluster's clock", load: () => import('./cluster/pause.ts') },
  resume: { summary: 'Resumes a paused cluster', load: () => import('./cluster/resume.ts') },
  step: { summary: 'Advances by one message or a duration', load: () => import('./cluster/step.ts') },
  speed: { summary: 'Changes how fast the clock runs', load: () => import('./cluster/speed.ts') },
  traffic: { summary: 'Sends requests to a Service', load: () => import('./cluster/traffic.ts') },
  forward: { summary: 'Routes a Service to a local process', load: () => import('./cluster/forward.ts') },
};

const trace: CommandTable = {
  record: { summary: 'Records a running cluster on NATS', load: () => import('./trace/record.ts') },
  info: { summary: 'Summarizes a trace', load: () => import('./trace/summary.ts') },
  why: { summary: 'Explains what went wrong in it', load: () => import('./trace/why.ts') },
  logs: { summary: 'Prints the logs and calls of its containers', load: () => import('./trace/logs.ts') },
  view: { summary: 'Draws its messages in the browser', load: () => import('./trace/view.ts') },
  cat: { summary: 'Lists its messages', load: () => import('./trace/cat.ts') },
  grep: { summary: 'Searches its messages and logs', load: () => import('./trace/grep.ts') },
  walk: { summary: 'Steps through it, forward and back', load: () => import('./trace/walk.ts') },
  exec: { summary: 'Runs a command in a container, at any moment', load: () => import('./trace/exec.ts') },
  diff: { summary: 'Shows where two traces diverge', load: () => import('./trace/diff.ts') },
  rerun: { summary: 'Repeats the whole run and compares it', load: () => import('./trace/rerun.ts') },
  replay: { summary: 'Replays actors one by one', load: () => import('./trace/replay.ts') },
  whatif: { summary: 'Repeats the run with one change', load: () => import('./trace/whatif.ts') },
  export: { summary: 'Converts a trace for other tools', load: () => import('./trace/export.ts') },
};

const lab: CommandTable = {
  run: { summary: 'Runs a story with many seeds and lists those that fail', load: () => import('./lab/run.ts') },
  compare: { summary: 'Shows which lab did better, and how certain that is', load: () => import('./lab/compare.ts') },
  shrink: { summary: 'Finds the smallest story that fails the same way', load: () => import('./lab/shrink.ts') },
  explore: { summary: 'Searches for failures with random faults', load: () => import('./lab/explore.ts') },
  worker: { summary: 'Runs seeds for labs on other machines', load: () => import('./lab/worker.ts') },
  outages: { summary: 'Lists and runs published outages', load: () => import('./lab/outages.ts') },
};

const test: CommandTable = {
  controller: {
    summary: 'Tests a controller against crashes and stale caches',
    load: () => import('./test-controller.ts'),
  },
  envtest: { summary: 'Sets up KUBEBUILDER_ASSETS', load: () => import('./envtest.ts') },
};

const generate: CommandTable = {
  chart: { summary: 'A statechart for XState or Mermaid', load: () => import('./generate/chart.ts') },
  systemd: {
    summary: 'A systemd service for a host',
    load: async () => ({
      command: (await import('./generate/systemd.ts')).servicesOf((await import('./up.ts')).command),
    }),
  },
  image: { summary: 'A container image of this Troupe', load: () => import('./generate/image.ts') },
  files: { summary: 'Example deployment files', load: () => import('./generate/files.ts') },
  'nats-users': { summary: 'NATS users and keys', load: () => import('./generate/nats-users.ts') },
  site: { summary: 'A static site that runs a cluster', load: () => import('./generate/site.ts') },
  wasm: { summary: 'A Go program, built for the simulation', load: () => import('./generate/wasm.ts') },
  completion: {
    summary: 'Shell completion',
    load: async () => ({ command: (await import('./generate/completion.ts')).completionOf(rootCommand) }),
  },
};

/** `troupe` itself, with its commands under the headings of its help. */
export const rootCommand: FoundCommand = rootOf({
  'launch a cluster': {
    run: { summary: 'Runs a story or manifests in virtual time and checks the result', load: () => import('./run.ts') },
    up: { summary: 'Starts a live cluster for kubectl', load: () => import('./up.ts') },
    down: { summary: 'Stops a live cluster', load: () => import('./down.ts') },
    status: { summary: 'Lists the running clusters', load: () => import('./status.ts') },
    cluster: {
      summary: 'Controls a live cluster',
      description:
        'Controls a cluster that troupe up started, on one host or several. join, token, hosts and actors need a cluster on NATS.',
      parts: cluster,
    },
  },
  'replay a run': {
    trace: {
      summary: 'Works with recorded runs',
      description: 'Works with recorded runs. To record one, add --record FILE to troupe run or troupe up.',
      parts: trace,
    },
    import: {
      summary: "Turns a real cluster or another tool's recording into a story",
      load: () => import('./import.ts'),
    },
  },
  'break things': {
    fault: { summary: 'Injects faults into a live cluster and heals them', load: () => import('./fault.ts') },
    lab: {
      summary: 'Runs many seeds to find failures',
      description: 'Runs stories with many seeds, on all cores or on other machines, to find and explain failures.',
      parts: lab,
    },
    test: { summary: 'Tests your own controller', description: 'Tests your own controller or operator.', parts: test },
  },
  'check an application': {
    check: { summary: 'Finds the weakest point of your manifests, and tries fixes', load: () => import('./check.ts') },
  },
  'set up': {
    init: { summary: 'Writes a first story, or the story of your own outage', load: () => import('./init.ts') },
    generate: {
      summary: 'Writes files for other programs',
      description: 'Writes files for other programs.',
      parts: generate,
    },
  },
});
