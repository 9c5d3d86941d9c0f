// The Reed-Solomon erasure code, in which any k of n shards determine the rest (docs/internals/tiramisu.md,
// "Savoiardi"). A codeword consists of the values of a polynomial. Up to 256 shards, the field is GF(2^8) and values
// are computed by Lagrange interpolation. Above that, it is GF(2^16) and values are computed with FFTs.

/** An erasure code. Any k of the n shards recover a payload, and the first k contain its bytes. */
export interface Code {
  k: number;
  n: number;
}

/**
 * Returns all shards, computed from the first k that are present. Shards must have the same length, a multiple of 64
 * bytes.
 */
export function complete(code: Code, shards: readonly (Uint8Array | undefined)[]): Uint8Array[] {
  const known = [...shards.keys()].filter((s) => shards[s] && s < code.n).slice(0, code.k);
  if (known.length < code.k) throw new RangeError(`${known.length} shards, want ${code.k}`);
  const size = shards[known[0]!]!.length;
  const out = Array.from({ length: code.n }, () => new Uint8Array(size));
  for (const s of known) out[s]!.set(shards[s]!);
  (code.n <= 256 ? sums : transforms)(code, out, known);
  return out;
}

/**
 * A binary field. Each bit of an element selects one value in `basis`, which holds polynomials over GF(2) modulo
 * `polynomial`.
 */
class Field {
  readonly order: number; // the order of the multiplicative group
  readonly log: Uint16Array; // each element's logarithm, and zero for 0
  readonly exp: Uint16Array;

  constructor(
    private readonly bits: number,
    polynomial: number,
    basis: number[],
  ) {
    this.order = 2 ** bits - 1;
    this.log = new Uint16Array(this.order + 1);
    this.exp = new Uint16Array(this.order);
    const powers = new Uint16Array(this.order + 1); // the exponent of each polynomial value
    for (let i = 0, value = 1; i < this.order; i++) {
      powers[value] = i;
      value = value > this.order >> 1 ? (value << 1) ^ polynomial : value << 1;
    }
    for (let element = 1; element <= this.order; element++) {
      const power = powers[basis.reduce((sum, value, bit) => (element & (1 << bit) ? sum ^ value : sum), 0)]!;
      this.log[element] = power;
      this.exp[power] = element;
    }
  }

  /**
   * Fills `out` with the products of exp[power] and each low byte, followed by those for each high byte in GF(2^16).
   */
  products(power: number, out: Uint16Array): void {
    for (let bit = 0; bit < this.bits; bit++) {
      const product = this.exp[(this.log[1 << bit]! + power) % this.order]!;
      const [from, count] = [bit & ~7 && 256, 1 << (bit & 7)];
      for (let i = from; i < from + count; i++) out[i + count] = out[i]! ^ product;
    }
  }

  /**
   * For each x below `size`, the logarithm of the product of x - y over all other y. The sums of logarithms are a
   * convolution over XOR, which takes three Walsh-Hadamard transforms instead of billions of steps for a large code.
   */
  differences(size: number, ys: number[]): Int32Array {
    const points = 2 ** Math.ceil(Math.log2(size));
    const logs = Int32Array.from(this.log.subarray(0, points)); // log[0] is zero, which leaves out y = x
    const sums = new Int32Array(points);
    for (const y of ys) sums[y] = 1;
    this.hadamard(logs);
    this.hadamard(sums);
    const inverse = (this.order + 1) / points; // of points, modulo the order
    for (let i = 0; i < points; i++) sums[i] = (sums[i]! * logs[i]! * inverse) % this.order;
    this.hadamard(sums);
    return sums;
  }

  // Applies the Walsh-Hadamard transform modulo the order. Applying it twice multiplies the values by their number.
  private hadamard(values: Int32Array): void {
    for (let half = 1; half < values.length; half *= 2) {
      for (let from = 0; from < values.length; from += 2 * half) {
        for (let i = from; i < from + half; i++) {
          const a = values[i]!;
          const b = values[i + half]!;
          values[i] = (a + b) % this.order;
          values[i + half] = (a - b + this.order) % this.order;
        }
      }
    }
  }
}

let small: Field | undefined;
let large: Field | undefined;

// Shard s holds the polynomial's values at s. Lagrange's formula computes the missing shards, four at a time.
function sums({ n }: Code, shards: Uint8Array[], known: number[]): void {
  const field = (small ??= new Field(8, 0x11d, [1, 2, 4, 8, 16, 32, 64, 128]));
  const apart = field.differences(n, known);
  const there = new Set(known);
  const missing = [...shards.keys()].filter((s) => !there.has(s));
  const sum = new Uint32Array(shards[0]!.length);
  const [one, four] = [new Uint16Array(256), new Uint32Array(256)];
  for (let at = 0; at < missing.length; at += 4) {
    const some = missing.slice(at, at + 4);
    sum.fill(0);
    for (const from of known) {
      four.fill(0);
      some.forEach((s, i) => {
        field.products(apart[s]! - apart[from]! - field.log[s ^ from]! + 2 * field.order, one);
        for (let v = 0; v < 256; v++) four[v]! |= one[v]! << (8 * i);
      });
      const shard = shards[from]!;
      for (let i = 0; i < sum.length; i++) sum[i]! ^= four[shard[i]!]!;
    }
    some.forEach((s, i) => shards[s]!.set(sum.map((v) => v >>> (8 * i))));
  }
}

// In the Cantor basis, where v[i]² + v[i] = v[i-1], the polynomial that vanishes on the first 2^i elements is x >> i.
// The constants match the Leopard codec, which the Go implementation uses.
const cantor = [
  0x0001, 0xacca, 0x3c0e, 0x163e, 0xc582, 0xed2e, 0x914c, 0x4012, 0x6c98, 0x10d8, 0x6a72, 0xb900, 0xfdb8, 0xfb34,
  0xff38, 0x991e,
];
const maxLanes = 512; // codewords that are processed together

// Parity shards are the values at the points starting at 0. Data shards start at a power of two, and are followed by
// zeros. Let e be a polynomial that is zero at all unknown points. Then e*f is known everywhere, and its derivative
// equals e'*f wherever e is zero.
function transforms({ k, n }: Code, shards: Uint8Array[], known: number[]): void {
  const field = (large ??= new Field(16, 0x1002d, cantor));
  const start = 2 ** Math.ceil(Math.log2(n - k));
  const points = 2 ** Math.ceil(Math.log2(start + k));
  const pointOf = (s: number) => (s < k ? start + s : s - k);
  const there = new Set(known.map(pointOf));
  const apart = field.differences(
    points,
    Array.from({ length: start + k }, (_, x) => x).filter((x) => !there.has(x)),
  );
  const missing = [...shards.keys()].filter((s) => !there.has(pointOf(s)));
  const size = shards[0]!.length;
  const all = new Uint16Array(points * Math.min(maxLanes, size / 2));
  for (let at = 0; at < size; at += 2 * maxLanes) {
    const lanes = Math.min(maxLanes, (size - at) / 2);
    const work = all.subarray(0, points * lanes).fill(0);
    const row = (s: number) => work.subarray(pointOf(s) * lanes, (pointOf(s) + 1) * lanes);
    for (const s of known) {
      read(shards[s]!.subarray(at), row(s));
      scale(row(s), apart[pointOf(s)]!, field);
    }
    interpolate(work, lanes, field);
    derive(work, lanes);
    evaluate(work, lanes, field);
    for (const s of missing) {
      scale(row(s), field.order - apart[pointOf(s)]!, field);
      write(row(s), shards[s]!.subarray(at));
    }
  }
}

// Each 64-byte block holds the low bytes of 32 elements, followed by their high bytes.
const byteOf = (i: number) => 2 * i - (i & 31);

function read(shard: Uint8Array, row: Uint16Array): void {
  for (let i = 0; i < row.length; i++) row[i] = shard[byteOf(i)]! | (shard[byteOf(i) + 32]! << 8);
}

function write(row: Uint16Array, shard: Uint8Array): void {
  for (let i = 0; i < row.length; i++) {
    shard[byteOf(i)] = row[i]!;
    shard[byteOf(i) + 32] = row[i]! >> 8;
  }
}

const table = new Uint16Array(512);

function scale(row: Uint16Array, power: number, field: Field): void {
  field.products(power, table);
  for (let i = 0; i < row.length; i++) row[i] = table[row[i]! & 255]! ^ table[256 + (row[i]! >> 8)]!;
}

// The coefficients refer to a basis of products of vanishing polynomials. For example, basis element 5 is (x >> 0) * (x
// >> 2).
function evaluate(work: Uint16Array, lanes: number, field: Field): void {
  for (let half = work.length / 2; half >= lanes; half /= 2) {
    for (let from = 0; from < work.length; from += 2 * half) {
      multiples(from / half, field);
      for (let i = from; i < from + half; i++) {
        const upper = work[i + half]!;
        const lower = work[i]! ^ table[upper & 255]! ^ table[256 + (upper >> 8)]!;
        work[i] = lower;
        work[i + half] = upper ^ lower;
      }
    }
  }
}

function interpolate(work: Uint16Array, lanes: number, field: Field): void {
  for (let half = lanes; half < work.length; half *= 2) {
    for (let from = 0; from < work.length; from += 2 * half) {
      multiples(from / half, field);
      for (let i = from; i < from + half; i++) {
        const lower = work[i]!;
        const upper = work[i + half]! ^ lower;
        work[i + half] = upper;
        work[i] = lower ^ table[upper & 255]! ^ table[256 + (upper >> 8)]!;
      }
    }
  }
}

function multiples(element: number, field: Field): void {
  if (element === 0) table.fill(0);
  else field.products(field.log[element]!, table);
}

// Each vanishing polynomial has the derivative 1.
function derive(work: Uint16Array, lanes: number): void {
  for (let x = 1; x < work.length / lanes; x++) {
    const step = (x & -x) * lanes;
    for (let i = x * lanes; i < x * lanes + step; i++) work[i - step]! ^= work[i]!;
  }
}
