// An epoch's stake table, with its weights, its keys, and the commitment that headers and Ethereum store.
import { bn254 } from "@noble/curves/bn254";
import { keccak } from "./block.js";
import { concat, equal, FormError, fromHex, toBigInt, uint } from "./bytes.js";
import { G1, G2, parseG1, parseKeys, samePairing, type Key, type Point1, type Point2 } from "./keys.js";
import type { StakeTable } from "./types.js";

const { Fp } = bn254.fields;

const leafHash = (b: Uint8Array) => keccak(Uint8Array.of(0), b);
const nodeHash = (a: Uint8Array, b: Uint8Array) => keccak(Uint8Array.of(1), a, b);

/** Maps a digest to the curve as EigenLayer's BN254 library does, by incrementing x until it is on the curve. */
function mapToG1(digest: Uint8Array): Point1 {
  for (let x = Fp.create(toBigInt(digest)); ; x = Fp.add(x, 1n)) {
    const square = Fp.add(Fp.mul(Fp.sqr(x), x), 3n);
    const y = Fp.pow(square, (Fp.ORDER + 1n) / 4n);
    if (Fp.eql(Fp.sqr(y), square)) return G1.fromAffine({ x, y });
  }
}

interface Member extends Key {
  operator: Uint8Array;
  weight: bigint;
}

/** A stake table whose keys have all been validated. */
export class Committee {
  readonly total: bigint;
  private allKeys?: Point2; // the sum of the members' keys
  private hash?: Uint8Array; // the result of commitment
  private constructor(private readonly members: Member[]) {
    this.total = members.reduce((sum, m) => sum + m.weight, 0n);
  }

  /** Builds a committee from a table's entries. Throws if they are invalid or do not match the commitment. */
  static from(table: StakeTable): Committee {
    const keys = new Set<string>();
    const points = parseKeys(table.stake_table);
    const members = table.stake_table.map((row, i) => {
      const m = { operator: fromHex(row.operator, 20), weight: BigInt(row.stake_gwei), ...points[i]! };
      if (m.weight <= 0n) throw new FormError(`operator ${i} has no weight`);
      keys.add(row.operator.toLowerCase()).add(row.key_g1.toLowerCase());
      return m;
    });
    if (members.length === 0 || keys.size !== 2 * members.length)
      throw new FormError("the stake table is empty, or repeats an operator or a key");
    const out = new Committee(members);
    if (out.total >> 62n !== 0n || !equal(out.commitment(), fromHex(table.commitment, 32)))
      throw new FormError("the commitment does not match the table's entries");
    return out;
  }

  /** The number of operators. */
  get size(): number {
    return this.members.length;
  }

  get weights(): bigint[] {
    return this.members.map((m) => m.weight);
  }

  /** The quorum weight. Any two quorums share more than a third of the stake. */
  get quorum(): bigint {
    return (2n * this.total) / 3n + 1n;
  }

  /** The smallest weight above one third of the stake, which must include an honest operator. */
  get blocking(): bigint {
    return this.total / 3n + 1n;
  }

  /** Returns the commitment that the LightClient contract and epoch roots store. */
  commitment(): Uint8Array {
    return (this.hash ??= this.computeCommitment()).slice();
  }

  private computeCommitment(): Uint8Array {
    const sum = this.members.reduce((p, m) => p.add(m.g1), G1.ZERO).toAffine();
    return keccak(this.root(), uint(this.members.length, 32), uint(this.total, 32), uint(sum.x, 32), uint(sum.y, 32));
  }

  private root(): Uint8Array {
    let level = this.members.map((m, i) => {
      const key = m.g1.toAffine();
      return leafHash(concat(uint(i, 4), m.operator, uint(m.weight, 8), uint(key.x, 32), uint(key.y, 32)));
    });
    while (level.length & (level.length - 1)) level.push(new Uint8Array(32)); // pad to a power of two
    while (level.length > 1) level = pairs(level);
    return level[0]!;
  }

  /**
   * Reports whether the signers have at least the weight `least`, and the aggregate signature is valid for the digest.
   */
  signed(signers: number[], least: bigint, digest: Uint8Array, signature: string): boolean {
    const present = new Set(signers);
    if (present.size !== signers.length || signers.some((i) => !this.members[i])) return false;
    const members = signers.map((i) => this.members[i]!);
    if (members.reduce((sum, m) => sum + m.weight, 0n) < least) return false;
    this.allKeys ??= sumOfKeys(this.members);
    const key = this.allKeys.subtract(sumOfKeys(this.members.filter((_, i) => !present.has(i)))); // most have signed
    if (key.equals(G2.ZERO)) return false;
    try {
      return samePairing(parseG1(fromHex(signature, 64)), G2.BASE, mapToG1(digest), key);
    } catch {
      return false; // not a curve point
    }
  }
}

const sumOfKeys = (members: Member[]) => members.reduce((p, m) => p.add(m.g2), G2.ZERO);

function pairs(level: Uint8Array[]): Uint8Array[] {
  return Array.from({ length: level.length / 2 }, (_, i) => nodeHash(level[2 * i]!, level[2 * i + 1]!));
}
