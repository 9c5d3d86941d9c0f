// Caches verified stake tables.
import type { Committee } from "./committee.js";

/**
 * Retains the commitment of every epoch's table, and the most recently used tables. An evicted table can be fetched
 * from any node, and compared with its commitment.
 */
export class Tables {
  // The cache holds tables with about maxRows operators in total, but at least minTables for concurrent callers.
  private readonly maxRows = 1 << 19;
  private readonly minTables = 32;
  private readonly commitments = new Map<number, Uint8Array>();
  private readonly cached = new Map<number, Committee>(); // least recently used first

  /** Returns the commitment to an epoch's table, or undefined if that table has never been verified. */
  commitment(epoch: number): Uint8Array | undefined {
    return this.commitments.get(epoch);
  }

  /** Returns an epoch's table, or undefined if it is not cached. */
  get(epoch: number): Committee | undefined {
    const table = this.cached.get(epoch);
    if (table && this.cached.delete(epoch)) this.cached.set(epoch, table);
    return table;
  }

  /** Adds a verified table. */
  set(epoch: number, table: Committee): void {
    this.commitments.set(epoch, table.commitment());
    this.cached.set(epoch, table);
    const limit = Math.max(this.minTables, this.maxRows / table.size);
    while (this.cached.size > limit) this.cached.delete(this.cached.keys().next().value!);
  }
}
