// The format and the cryptography of encrypted transactions, which must match core/encrypted byte for byte.
import { bn254 } from "@noble/curves/bn254";
import { shake256 } from "@noble/hashes/sha3";
import { concat, equal, FormError, fromHex, Reader, toBigInt, toHex, uint } from "./bytes.js";
import { parseG1, parseG2 } from "./keys.js";

const g1 = bn254.G1.ProjectivePoint.BASE;
const g2 = bn254.G2.ProjectivePoint.BASE;
const { Fp, Fp2, Fp12, Fr } = bn254.fields;
type Point1 = typeof g1;
type Point2 = typeof g2;

const text = (s: string) => new TextEncoder().encode(s);
const ciphertextTag = text("espresso/cipher\x01");
const keysTag = text("espresso/deckey\x01");
const [minBytes, padTo, signatureBytes, headBytes] = [16384, 1024, 96, 282];
const maxOverhead = headBytes + 2 * 32 + 4 + signatureBytes;
const [maxKeys, minKeysBytes] = [16, 1024];

// The points u and h, which core/encrypted hashes to the curve. They are parsed on first use, because that is slow.
const fixedPoints = [
  "0x0f3f1124b9e40f92bec77c04420b77a3500b8e3f1a754cd010cbec606f835760" +
    "1bc3ba5ed689f0fe818aa7bd6268d619e1fa459e642f3c327f7ed6c65c3152e1" +
    "1c7ba1696f033e5804fffa7f228d9b924d3a69cc57ec4b164b71a6886dd63f1c" +
    "103c88535dc3b94ebbb3bc42acaabca9cd6f573cc15ca131ff35760ef5649724",
  "0x037b3ae03bba648055011fe4deaa92c6c225766a8dd68b16a8c4f469f6c45a1f" +
    "2ca8a5792e479e80431332ed9ec93cf5df0185d303640c4b836f9fed3e42d8d1" +
    "02a07171ce48427893da6308c4a9ba7cefcc5db32f1c36a3c8ce266566cbd072" +
    "02598d2a7fde916e6ce1d4f36a6415c5ec2f52115d92d51612b4af3c25382ad6",
];
let parsedPoints: Point2[] | undefined;

/** Where a ciphertext is valid. */
export interface Scope {
  separator: Uint8Array; // the network's EIP-712 domain separator
  namespace: bigint;
  fair: boolean; // whether the namespace uses fair ordering
}

/** The key to which senders encrypt for the blocks of one epoch. */
export interface EncryptionKey {
  epoch: number;
  point: Uint8Array;
}

/** Why a ciphertext has no plaintext. All readers find the same reason. */
export type DropReason = "malformed" | "signature" | "epoch" | "no_key";

/** A ciphertext that passed all checks that need no key. */
export interface Ciphertext {
  id: string;
  a: Point1;
  b: Point2;
  wrapped: Uint8Array;
  body: Uint8Array;
}

/** A decryption key that has not been verified. */
export interface Key {
  id: string;
  masked: Uint8Array;
  mask: Point1;
}

const expand = (n: number, purpose: string, ...parts: Uint8Array[]) =>
  shake256(concat(text(`espresso/encrypted/${purpose}\0`), ...parts), { dkLen: n });
const deriveScalar = (purpose: string, ...parts: Uint8Array[]) => Fr.create(toBigInt(expand(48, purpose, ...parts)));
const xorStream = (data: Uint8Array, purpose: string, key: Uint8Array) =>
  expand(data.length, purpose, key).map((b, i) => b ^ data[i]!);
const words = (...all: bigint[]) => concat(...all.map((n) => uint(n, 32)));
const encodeG1 = (p: Point1) => words(p.toAffine().x, p.toAffine().y);
const scopeBytes = (s: Scope) => concat(s.separator, uint(s.namespace, 8));
const identity = (s: Scope, signer: Uint8Array) => toHex(expand(32, "identity", scopeBytes(s), signer));
const pair = (...pairs: [Point1, Point2][]) => bn254.pairingBatch(pairs.map(([g1, g2]) => ({ g1, g2 })));
const isOne = (...pairs: [Point1, Point2][]) => Fp12.eql(pair(...pairs), Fp12.ONE);

function encodeG2(p: Point2): Uint8Array {
  const { x, y } = p.toAffine();
  return words(x.c1, x.c0, y.c1, y.c0);
}

// Encrypts or decrypts a body key. The pairing's result is encoded with the highest coefficient first.
function wrapKey(secret: typeof Fp12.ONE, key: Uint8Array): Uint8Array {
  const coefficients = [secret.c1, secret.c0].flatMap((c) => [c.c2, c.c1, c.c0]).flatMap((c) => [c.c1, c.c0]);
  return xorStream(key, "wrap", words(...coefficients));
}

function identityPoint(id: string): Point2 {
  const [u, h] = (parsedPoints ??= fixedPoints.map((p) => parseG2(fromHex(p))));
  return u!.multiplyUnsafe(Fr.create(BigInt(id))).add(h!);
}

// Returns undefined if f throws. The curve library reports invalid points with plain errors.
function attempt<T>(f: () => T): T | undefined {
  try {
    return f();
  } catch {
    return undefined;
  }
}

export const isCiphertext = (tx: Uint8Array) => equal(tx.subarray(0, ciphertextTag.length), ciphertextTag);
export const isKeys = (tx: Uint8Array) => equal(tx.subarray(0, keysTag.length), keysTag);

/** Encrypts for one epoch, or for two consecutive epochs. Only tests pass a seed. */
export function encrypt(s: Scope, plaintext: Uint8Array, keys: EncryptionKey[],
  seed: Uint8Array = crypto.getRandomValues(new Uint8Array(32))): Uint8Array {
  if (keys.length !== 1 && (keys.length !== 2 || keys[1]!.epoch !== keys[0]!.epoch + 1)) {
    throw new FormError("need the public key of one epoch, or of two consecutive epochs");
  }
  if (plaintext.length === 0) throw new FormError("the transaction is empty");
  const [t, v, bodyKey] = [deriveScalar("t", seed), deriveScalar("v", seed), expand(32, "body key", seed)];
  const signer = encodeG1(g1.multiply(v));
  const head = concat(
    ciphertextTag, uint(+s.fair, 1), uint(keys[0]!.epoch, 8), signer, encodeG1(g1.multiply(t)),
    encodeG2(identityPoint(identity(s, signer)).multiply(t)), uint(keys.length, 1),
    ...keys.map((k) => wrapKey(pair([parseG1(k.point).multiply(t), g2]), bodyKey)),
  );
  const size = Math.max(minBytes, Math.ceil((plaintext.length + maxOverhead) / padTo) * padTo);
  const body = new Uint8Array(size - head.length - signatureBytes);
  body.set(concat(uint(plaintext.length, 4), plaintext));
  const message = concat(head, xorStream(body, "body", bodyKey));
  const z = deriveScalar("nonce", uint(v, 32), scopeBytes(s), message);
  const nonce = encodeG1(g1.multiply(z));
  const challenge = deriveScalar("challenge", scopeBytes(s), nonce, message);
  return concat(message, nonce, uint(Fr.add(z, Fr.mul(v, challenge)), 32));
}

/** Checks a transaction with the tag of a ciphertext, in the same order as the Go reader. */
export function parseCiphertext(s: Scope, epoch: number, tx: Uint8Array): Ciphertext | DropReason {
  if (tx.length < minBytes) return "malformed";
  const message = tx.subarray(0, -signatureBytes);
  const r = new Reader(message.subarray(ciphertextTag.length));
  const [fair, first] = [r.u8(), toBigInt(r.take(8))];
  const [v, rawA, rawB, epochs] = [r.take(64), r.take(64), r.take(128), r.u8()];
  const signer = attempt(() => parseG1(v));
  if (fair > 1 || !signer || epochs < 1 || epochs > 2) return "malformed";
  const at = BigInt(epoch) - first;
  if (at < 0n || at >= epochs) return "epoch";
  if (fair !== +s.fair || !isSigned(s, signer, message, tx.subarray(-signatureBytes))) return "signature";
  const [id, a, b] = [identity(s, v), attempt(() => parseG1(rawA)), attempt(() => parseG2(rawB))];
  if (!a || !b || !isOne([a, identityPoint(id)], [g1.negate(), b])) return "malformed";
  const wrapped = r.take(32 * epochs).subarray(32 * Number(at), 32 * Number(at) + 32);
  return { id, a, b, wrapped, body: message.subarray(headBytes + 32 * epochs) };
}

function isSigned(s: Scope, signer: Point1, message: Uint8Array, signature: Uint8Array): boolean {
  const [rawNonce, z] = [signature.subarray(0, 64), toBigInt(signature.subarray(64))];
  const nonce = attempt(() => parseG1(rawNonce));
  if (!nonce || z >= Fr.ORDER) return false;
  const challenge = deriveScalar("challenge", scopeBytes(s), rawNonce, message);
  return g1.multiplyUnsafe(z).equals(signer.multiplyUnsafe(challenge).add(nonce));
}

/** Decodes a transaction with the tag of a key transaction. Returns undefined unless it is canonical in its block. */
export function parseKeys(tx: Uint8Array, padded = false): { height: bigint; keys: Key[] } | undefined {
  if (padded !== (tx.length === minBytes)) return undefined;
  return attempt(() => {
    const r = new Reader(tx.subarray(keysTag.length));
    const [height, count] = [toBigInt(r.take(8)), r.u32()];
    if (count > maxKeys) return undefined;
    const keys = Array.from({ length: count }, () => ({
      id: toHex(r.take(32)), masked: r.take(128), mask: parseG1(r.take(64)),
    }));
    const padding = r.take(Math.max(0, (padded ? minBytes : minKeysBytes) - (keysTag.length + 12 + 224 * count)));
    r.finish();
    return padding.every((b) => b === 0) && keys.every((k) => isOnTwist(k.masked)) ? { height, keys } : undefined;
  });
}

// A key that is not in the subgroup only invalidates its transaction if a ciphertext waits for it. Decoding therefore
// checks no more than the curve equation.
function isOnTwist(b: Uint8Array): boolean {
  const n = [0, 32, 64, 96].map((i) => toBigInt(b.subarray(i, i + 32)));
  if (n.some((v) => v >= Fp.ORDER)) return false;
  const [x, y] = [Fp2.fromBigTuple([n[1]!, n[0]!]), Fp2.fromBigTuple([n[3]!, n[2]!])];
  const constant = Fp2.div(Fp2.fromBigTuple([3n, 0n]), Fp2.fromBigTuple([9n, 1n]));
  return Fp2.eql(Fp2.sqr(y), Fp2.add(Fp2.mul(Fp2.sqr(x), x), constant));
}

/** Reports whether a decryption key is valid for its identity. */
export function verifyKey(publicKey: EncryptionKey, k: Key): boolean {
  const masked = attempt(() => parseG2(k.masked));
  return !!masked && isOne([g1.negate(), masked], [parseG1(publicKey.point), g2], [k.mask, identityPoint(k.id)]);
}

/** Decrypts with a verified key. Returns undefined if the body is not a transaction. */
export function decrypt(c: Ciphertext, k: Key): Uint8Array | undefined {
  const bodyKey = wrapKey(pair([c.a, parseG2(k.masked)], [k.mask.negate(), c.b]), c.wrapped);
  const plaintext = attempt(() => new Reader(xorStream(c.body, "body", bodyKey)).var());
  return plaintext?.length ? plaintext.slice() : undefined;
}

/** Returns the public key in an encoded dealing (core/coin). */
export function publicOf(dealing: Uint8Array): Uint8Array {
  const r = new Reader(dealing);
  if (r.u8() !== 1) throw new FormError("unsupported version of a dealing");
  r.take(r.u32() * 228);
  return r.take(64).slice();
}
