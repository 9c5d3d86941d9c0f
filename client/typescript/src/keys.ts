// Parses and validates BN254 points and the operators' keys.
import { bn254 } from "@noble/curves/bn254";
import { randomBytes } from "@noble/hashes/utils";
import { FormError, fromHex, toBigInt } from "./bytes.js";

export const G1 = bn254.G1.ProjectivePoint;
export const G2 = bn254.G2.ProjectivePoint;
const { Fp, Fp2 } = bn254.fields;
export type Point1 = typeof G1.BASE;
export type Point2 = typeof G2.BASE;

function field(b: Uint8Array): bigint {
  const v = toBigInt(b);
  if (v >= Fp.ORDER) throw new FormError("a coordinate is not below the field size");
  return v;
}

export function parseG1(b: Uint8Array): Point1 {
  const p = G1.fromAffine({ x: field(b.subarray(0, 32)), y: field(b.subarray(32, 64)) });
  if (p.equals(G1.ZERO)) throw new FormError("the point at infinity is not allowed"); // assertValidity accepts it
  p.assertValidity();
  return p;
}

/** Returns y² - x³, which is the same for all points on a curve. */
const constantOf = ({ x, y }: Point2) => Fp2.sub(Fp2.sqr(y), Fp2.mul(Fp2.sqr(x), x));
const twistConstant = constantOf(G2.BASE);

// Coordinates are in the order of the EVM precompile, with imaginary parts first.
function parseTwist(b: Uint8Array): Point2 {
  const [x1, x0, y1, y0] = [0, 32, 64, 96].map((i) => field(b.subarray(i, i + 32))) as [bigint, bigint, bigint, bigint];
  const p = G2.fromAffine({ x: Fp2.fromBigTuple([x0, x1]), y: Fp2.fromBigTuple([y0, y1]) });
  if (p.equals(G2.ZERO)) throw new FormError("the point at infinity is not allowed");
  if (!Fp2.eql(constantOf(p), twistConstant)) throw new FormError("a point is not on the curve");
  return p;
}

export function parseG2(b: Uint8Array): Point2 {
  const p = parseTwist(b);
  p.assertValidity(); // checks subgroup membership
  return p;
}

/** Whether e(a, b) = e(c, d). */
export function samePairing(a: Point1, b: Point2, c: Point1, d: Point2): boolean {
  const product = bn254.pairingBatch([
    { g1: a, g2: b },
    { g1: c.negate(), g2: d },
  ]);
  return bn254.fields.Fp12.eql(product, bn254.fields.Fp12.ONE);
}

/** An operator's key. It is valid if g2 is in the subgroup, and both points have the same secret. */
export interface Key {
  g1: Point1;
  g2: Point2;
}

// Most operators keep their key across epochs. The capacity is enough for two of the largest committees.
const validated = new Map<string, Key>();
const capacity = 2 * 16_384;

// A random sum hides an invalid key with a probability of at most 1/256, so all rounds do with at most 2^-64.
const rounds = 8;

/** Returns the keys of a stake table's entries. Throws if one is invalid. */
export function parseKeys(rows: { key_g1: string; key_g2: string }[]): Key[] {
  const added = new Map<string, Key>();
  const keys = rows.map(({ key_g1, key_g2 }) => {
    const name = `${key_g1} ${key_g2}`;
    const known = validated.get(name);
    if (known) return known;
    const key = { g1: parseG1(fromHex(key_g1, 64)), g2: parseTwist(fromHex(key_g2, 128)) };
    added.set(name, key);
    return key;
  });
  // A check takes tens of milliseconds, so many keys are checked through random sums.
  const list = [...added.values()];
  for (const { g1, g2 } of list.length > 2 * rounds ? Array.from({ length: rounds }, () => randomSum(list)) : list) {
    g2.assertValidity();
    if (!samePairing(g1, G2.BASE, G1.BASE, g2))
      throw new FormError("the two keys of an operator have different secrets");
  }
  if (validated.size + added.size > capacity) validated.clear();
  for (const [name, key] of added) validated.set(name, key);
  return keys;
}

/**
 * Multiplies each key by a random byte, and returns the sum. For an invalid key, at most one of those bytes makes the
 * sum valid. That also holds for a point outside of the subgroup, because the cofactor has no factor below 10,069.
 */
function randomSum(keys: Key[]): Key {
  const zero = { g1: G1.ZERO, g2: G2.ZERO };
  const add = (a: Key, b: Key) => ({ g1: a.g1.add(b.g1), g2: a.g2.add(b.g2) });
  const byFactor = Array<Key>(256).fill(zero);
  randomBytes(keys.length).forEach((factor, i) => (byFactor[factor] = add(byFactor[factor]!, keys[i]!)));
  let [sum, atLeast] = [zero, zero];
  for (let factor = 255; factor > 0; factor--) {
    atLeast = add(atLeast, byFactor[factor]!);
    sum = add(sum, atLeast);
  }
  return sum;
}
