import assert from "node:assert/strict";
import { test } from "node:test";
import { bn254 } from "@noble/curves/bn254";
import { G1, G2, parseKeys } from "../dist/keys.js";

const hex = (...numbers) => "0x" + numbers.map((n) => n.toString(16).padStart(64, "0")).join("");
const hexG2 = ({ x, y }) => hex(x.c1, x.c0, y.c1, y.c0);

// rows returns keys with consecutive secrets.
function rows(first, count) {
  let [g1, g2] = [G1.BASE.multiply(first), G2.BASE.multiply(first)];
  return Array.from({ length: count }, () => {
    const row = { key_g1: hex(g1.toAffine().x, g1.toAffine().y), key_g2: hexG2(g2.toAffine()) };
    [g1, g2] = [g1.add(G1.BASE), g2.add(G2.BASE)];
    return row;
  });
}

// outsideOfSubgroup returns a point on the curve whose order divides the cofactor.
function outsideOfSubgroup() {
  const { Fp2, Fr } = bn254.fields;
  for (let x = Fp2.ONE; ; x = Fp2.add(x, Fp2.ONE)) {
    let y;
    try {
      y = Fp2.sqrt(Fp2.add(Fp2.mul(Fp2.sqr(x), x), Fp2.div(Fp2.fromBigTuple([3n, 0n]), Fp2.fromBigTuple([9n, 1n]))));
    } catch {
      continue;
    }
    const p = G2.fromAffine({ x, y });
    return p.multiplyUnsafe(Fr.ORDER - 1n).add(p);
  }
}

test("many keys take few pairings, and known keys take none", (t) => {
  const pairings = t.mock.method(bn254, "pairingBatch");
  const list = rows(1000n, 40);
  assert.equal(parseKeys(list).length, 40);
  assert.equal(pairings.mock.callCount(), 8);
  parseKeys([...list, ...rows(2000n, 1)]);
  assert.equal(pairings.mock.callCount(), 9);
});

test("one invalid key is found among few and among many", () => {
  for (const count of [2, 20]) {
    const list = rows(3000n, count);
    const [a, b, ...rest] = list;
    // The errors of swapped keys cancel in a plain sum.
    const swapped = [{ ...a, key_g2: b.key_g2 }, { ...b, key_g2: a.key_g2 }, ...rest];
    assert.throws(() => parseKeys(swapped), /different secrets/);
    assert.throws(() => parseKeys(swapped), /different secrets/, "a rejected key was cached");
    const outside = hexG2(G2.BASE.multiply(3000n).add(outsideOfSubgroup()).toAffine());
    assert.throws(() => parseKeys([{ ...a, key_g2: outside }, b, ...rest]), /subgroup/);
    assert.throws(() => parseKeys([{ ...a, key_g2: hex(1n, 2n, 3n, 4n) }, b, ...rest]), /not on the curve/);
  }
});
