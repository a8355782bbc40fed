/** The region of a container worker's statechart that runs its probes. */

import type { ProbeKind } from './probes.ts';

/** Lets another region ignore the reply to a probe. */
export const isOfProbe = { guard: 'isOfProbe' } as const;

/**
 * The kubelet's prober goes by the pod's status, which only a sync renews. So it begins after the sync that has started
 * the container, and goes on after an exit until a sync has seen it. Each probe runs at the ticks of its period:
 *
 *   waiting ─► delaying ─► trying ─► judging ─► resting ─► trying ...
 *      └─ no such probe ─► off ◄── decided ────┘
 */
export const probesRegion = {
  initial: 'off',
  on: { 'container.probe': [{ guard: 'isShownRunning', target: '.probing' }, { target: '.off' }] },
  states: {
    off: {},
    probing: {
      entry: 'startProbes',
      exit: 'stopProbes',
      type: 'parallel',
      states: {
        startup: {
          initial: 'waiting',
          on: { 'container.halt': '.stopped' },
          states: {
            waiting: { always: firstTick('startup') },
            ...attemptStates('startup'),
            off: { entry: 'finishStartup' },
            stopped: {},
          },
        },
        liveness: { ...afterStartup('liveness'), on: { 'container.halt': '.off' } },
        readiness: afterStartup('readiness'),
      },
    },
  },
} as const;

function firstTick<const Kind extends ProbeKind>(kind: Kind) {
  return [{ guard: { type: 'hasProbe', params: { kind } }, target: 'delaying' }, { target: 'off' }] as const;
}

function afterStartup<const Kind extends ProbeKind>(kind: Kind) {
  return {
    initial: 'waiting',
    states: { waiting: { on: { 'startup.passed': firstTick(kind) } }, ...attemptStates(kind), off: {} },
  } as const;
}

function attemptStates<const Kind extends ProbeKind>(kind: Kind) {
  const params = { kind };
  const handleResult = {
    guard: { type: 'answersProbe', params },
    actions: { type: 'handleProbeResult', params },
    target: 'judging',
  } as const;
  return {
    delaying: { entry: { type: 'startTicks', params }, after: { [`${kind}Delay`]: 'trying' } },
    trying: {
      entry: { type: 'tryProbe', params },
      on: {
        'container.execed': handleResult,
        'cri.refused': handleResult,
        'request.expired': handleResult,
        'packet.forward': [
          { guard: { type: 'acceptsProbe', params }, actions: { type: 'sendProbeRequest', params } },
          { guard: { type: 'redirectsProbe', params }, actions: { type: 'followRedirect', params } },
          handleResult,
        ],
      },
      after: { [`${kind}Timeout`]: { actions: { type: 'handleProbeTimeout', params }, target: 'judging' } },
    },
    judging: {
      entry: { type: 'evaluateProbe', params },
      always: [{ guard: { type: 'isDecided', params }, target: 'off' }, { target: 'resting' }],
    },
    resting: { after: { [`${kind}Period`]: 'trying' } },
  } as const;
}
