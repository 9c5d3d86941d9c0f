// Package beacon implements the randomness beacon, which derives the leader seed of epoch e+2 from the QC of epoch e's
// root. It uses a verifiable delay function (VDF), so a proposer that can choose among several QCs must do so before it
// can learn the resulting seed. See docs/internals/protocol.md, and docs/adr/0003-beacon.md for the alternatives.
//
//	input --hash--> x ==== T sequential squarings ====> y = x^(2^T) --keccak--> header, seed
//	                       proof π = x^(2^T div l), l = prime(x, T, y);  π^l · x^(2^T mod l) = y
//
// The VDF is Wesolowski's (eprint 2018/623), in the multiplicative group of the RSA-2048 challenge modulus, modulo
// sign. The caller advances an Evaluation in steps and can save it between steps. A voter only calls Verify, which
// takes milliseconds. The package starts no goroutines and does not depend on the clock or the committee. Its values
// are safe for concurrent use.
//
// # The function
//
// x is nine hashes (2304 bits) of (tag, input, counter), reduced modulo N. A group element z is encoded as min(z, N-z)
// in 256 bytes, and any other encoding is rejected. l is the first prime among keccak256(statement, i) for i = 0, 1, …,
// with the highest and lowest bit set, where statement is keccak256(tag, T, x, y). It has 256 bits rather than 128,
// because a non-interactive prover can search for an output that gives a convenient challenge.
//
// The header contains keccak256(tag, y) and keccak256(tag, π). The seed of epoch e is keccak256(tag, output hash, e),
// or keccak256(seed(e-1), e) if there is no output. The testdata directory has test vectors from an independent
// implementation in Python.
//
// # Trust in the modulus
//
// RSA-2048 is the largest number of the RSA Factoring Challenge (RSA Laboratories, 2001 to 2007). It has 617 decimal
// digits with a digit sum of 2738. The public factoring record is RSA-250 (829 bits), set in 2020. Incorrect copies of
// the number are in circulation, so TestModulusIsRSA2048 checks its length, digit sum and hash.
//
// An attacker that knows the factors can compute any output instantly and forge a proof for any output. If it proposes
// a header between the root's child and the end of epoch e+1, before an honest leader has included the output, it can
// choose the seed of epoch e+2. The seed determines the leader schedule and the DA committee, so the attacker could
// temporarily control ordering, censor transactions and slow the chain down. It could not cause a fork, forge a
// certificate, take funds from a contract or get an operator slashed, because quorums depend only on stake. Rule R7(c)
// would still end an era whose leaders censor transactions.
//
// # Choosing the delay
//
// Let s be the time per squaring on an honest operator's core, s' the time on the fastest attacker's hardware, and tau
// the view timeout.
//
//   - Grinding: honest votes for the root only exist after it is proposed, and only the first certified child counts.
//     An attacker that leads the following views can delay that child for up to 20 tau after the last commit (Rule
//     R7(b)). If T · s' > 20 tau, outputs arrive too late for grinding, regardless of the number of cores. With a
//     smaller T, each of the attacker's machines gives it one attempt. A fallback era on an asynchronous network has no
//     such time limit, but the attacker's lane must still be elected.
//   - Finishing in time: starting with protocol 6, an input stays open until it has an output. Before that,
//     1.25 · T · s should be less than half an epoch, with a margin for a restart. One honest evaluator is enough.
//   - Late output: the fallback seed is then known in advance. An attacker that has the output before any honest
//     operator can choose between the two seeds (see the ADR).
//   - Early output: an attacker with faster hardware learns the leaders of epoch e+2 up to an epoch before the others,
//     but cannot influence them.
//
// On an Intel Xeon at 2.5 GHz, a squaring takes 1.4 to 2.4 µs, the proof takes 15% to 22% of the time of the squarings,
// and verification takes 4 ms (make bench BENCH='Squaring|Proof|Verify'). The FPGA that won the VDF Alliance contest
// took 25 ns for a 1024-bit modulus. The table assumes s' = 10 ns, six times faster than any published hardware for
// 2048 bits. This is a conservative estimate, not a proven bound.
//
//	tau     T for T · s' = 20 tau   at 1.4 µs   at 2.4 µs   shortest epoch before protocol 6 (2.5 · T · s)
//	0.5 s   1.0 · 10^9                 23 min      40 min   1.0 to 1.7 h
//	1 s     2.0 · 10^9                 47 min      80 min   1.9 to 3.3 h
//	4 s     8.0 · 10^9                  3.1 h       5.3 h   7.8 to 13 h
//
// T is a deployment parameter and is the same on every node. Devnets use 2^16 to 2^18, which takes less than a second.
// That exercises all the code, but does not protect against grinding.
//
// At least one honest operator must dedicate a core to the evaluation. The other operators join one after another while
// no output has appeared (see operator/epochs). A restart loses one step of an Evaluation, whose saved state takes at
// most 1.1 MB. Each node verifies its own result before publishing it, which detects faulty hardware. An attacker that
// searches for a statement with a long prime search could make verification take about 20 ms. math/big is not
// constant-time, which is safe because no value here is secret.
package beacon
