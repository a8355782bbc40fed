/**
 * Faults of machines' disks, clocks and power. Several can be in force at once; when all end, the old settings return.
 */

import type { DiskSettings } from '../engine/core/machines.ts';
import type { Engine } from '../engine/engine.ts';

/** What one fault changes on a machine. */
export interface MachineFault {
  readonly disk?: Partial<DiskSettings>;
  readonly clock?: { readonly offsetMs?: number; readonly driftPpm?: number };
  readonly isOff?: true;
}

const correctClock = { offsetMs: 0, driftPpm: 0 };

/** The faults of one host's machines, by the ID of the fault. The slowest sync applies, and of other settings the latest. */
export class MachineFaults {
  private readonly engine: Engine;
  private readonly overlays = new Map<string, Map<string, MachineFault>>();
  /** The disk settings from before the first fault. */
  private readonly disks = new Map<string, DiskSettings>();
  /** The clocks that drift, and what each had gained when it was last set. */
  private readonly drifts = new Map<string, { gainedMs: number; atMs: number; driftPpm: number }>();

  constructor(engine: Engine) {
    this.engine = engine;
  }

  /** Adds a fault to a machine. */
  add(machine: string, id: string, overlay: MachineFault): void {
    const overlays = this.overlays.get(machine) ?? new Map<string, MachineFault>();
    this.overlays.set(machine, overlays);
    if (overlay.disk !== undefined && !this.disks.has(machine)) {
      const summary = this.engine.machines().find(({ name }) => name === machine);
      if (summary !== undefined) this.disks.set(machine, { ...summary.disk });
    }
    overlays.set(id, overlay);
    this.#apply(machine, overlay);
  }

  /** Removes a fault from a machine: the settings of the remaining faults, or those from before, are in force again. */
  remove(machine: string, id: string): void {
    const overlays = this.overlays.get(machine);
    const overlay = overlays?.get(id);
    if (overlays === undefined || overlay === undefined) return;
    overlays.delete(id);
    this.#apply(machine, overlay);
    if (overlays.size > 0) return;
    this.overlays.delete(machine);
    this.disks.delete(machine);
  }

  /** Powers a machine on, whatever fault had switched it off. A machine that is on reboots. */
  restart(machine: string): void {
    for (const [id, overlay] of this.overlays.get(machine) ?? [])
      if (overlay.isOff) this.overlays.get(machine)?.delete(id);
    if (this.engine.isUp(machine)) this.engine.powerOff(machine);
    this.engine.powerOn(machine);
  }

  /** Sets a clock. While it drifts, it keeps what it has gained. */
  #setClock(machine: string, { offsetMs, driftPpm }: typeof correctClock): void {
    const last = this.drifts.get(machine);
    const atMs = this.engine.now();
    const gainedMs = last && driftPpm !== 0 ? last.gainedMs + ((atMs - last.atMs) * last.driftPpm) / 1e6 : 0;
    if (driftPpm === 0) this.drifts.delete(machine);
    else this.drifts.set(machine, { gainedMs, atMs, driftPpm });
    this.engine.setClock(machine, { offsetMs: offsetMs + gainedMs, driftPpm });
  }

  /** Updates the machine's settings that an added or removed fault concerns. */
  #apply(machine: string, { disk, clock, isOff }: MachineFault): void {
    const all = [...(this.overlays.get(machine)?.values() ?? [])];
    if (disk !== undefined) {
      const merged = Object.assign(
        { failure: undefined, tearsWrites: false, ...this.disks.get(machine) },
        ...all.map((one) => one.disk),
      );
      const syncsMs = all.flatMap((one) => one.disk?.fsyncMs ?? []);
      this.engine.setDisk(machine, syncsMs.length > 1 ? { ...merged, fsyncMs: Math.max(...syncsMs) } : merged);
    }
    if (clock !== undefined)
      this.#setClock(machine, Object.assign({ ...correctClock }, ...all.map((one) => one.clock)));
    if (isOff === undefined) return;
    const isStillOff = all.some((one) => one.isOff);
    if (isStillOff && this.engine.isUp(machine)) this.engine.powerOff(machine);
    else if (!isStillOff && !this.engine.isUp(machine)) this.engine.powerOn(machine);
  }
}
