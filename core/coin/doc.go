// Package coin implements the common coin that elects a lane in each fallback era (Rule R10). The coin has one value
// per era, which does not depend on the operators that compute it. The value is unpredictable until operators with more
// than one third of the stake have revealed their shares, called tosses.
//
// The operators of an epoch set up (deal) the coin in advance. Each dealer picks a secret polynomial p. It publishes
// p(0), …, p(N) in the exponent of G1, and each of the N shares p(x) in the exponent of its owner's public key. A
// dealing is publicly verifiable (SCRAPE, Cascudo and David 2017), and dealings can be summed (Gurkan et al.,
// Aggregatable Distributed Key Generation, 2021). If the dealers in a sum hold more than one third of the stake, it
// includes the secret of an honest dealer.
//
// For an era with digest d, the toss of operator i is H(d)^(1/kᵢ), a single point that only its BLS key kᵢ can produce.
// Pairing the toss with the operator's shares g2^(kᵢ·p(x)) gives e(H(d), g2)^p(x). Enough of these values interpolate
// to the coin, e(H(d), g2)^p(0). This is the weighted verifiable unpredictable function of Das et al., Distributed
// Randomness using Weighted VUFs (2024), except that it reuses the operator's key instead of generating a new one.
//
// The same dealing provides the master key for encrypted transactions (package encrypted).
//
// In a network with hubs, only a sample of the operators deals (Table.WithSample). Such a dealing is only a coin.
//
// The package has no source of randomness and does no I/O. Package operator/dealer provides both. Values are safe for
// concurrent use once they have been created.
//
// # Requirements for a dealing
//
// Stake is rounded to a small number of shares, such that less than one third of the stake never has enough shares and
// more than two thirds always does. That takes n shares for n equal operators, and 1,048 for 10,000 very unequal ones.
// Each dealer signs its contribution and proves that it knows the secret (Schnorr), because otherwise the last dealer
// could cancel the other secrets. A coin certificate consists of the tosses, which determine the lane uniquely. Even an
// adversary with more than one third of the stake cannot certify two different lanes.
//
// # Why reusing the operator's key is secure
//
// An operator reveals H(m)^k for the messages that it signs and H(d)^(1/k) for eras, and the digests have different
// EIP-712 types. In the generic bilinear group model with H as a random oracle, neither helps to compute the other. A
// forged signature would be k times a fresh H(m*), but the adversary can only form sums of the G1 points that it has
// seen. An unrevealed coin is H(d*) times p(0), but every product of H(d*) with a G2 point that would be needed for it
// has a factor k from an operator that has not tossed.
//
// This is an informal argument, not a reduction to a standard assumption, and it assumes static corruption. Safety does
// not depend on it: an attacker that could predict the coin could stall the chain, but not fork it. A separate key
// would require another registration, and another message in which every operator converts its shares.
//
// # What an adversary can still do
//
//   - It can delay every dealing for a whole epoch, or propose every header after the dealing is ready. The next epoch
//     then derives its lanes from its seed.
//   - It can propose a dealing that few operators have. Voters then fetch the dealing before they vote, which can cost
//     a view.
//   - It can send an invalid dealing. This is detected when the sum fails to verify, and the sender is disconnected.
//   - It can include or omit its own dealing, but cannot see how that changes the coin.
//   - It can send different valid dealings to different operators. The first certified header decides which one is
//     used. If a fallback era starts before that, voters must fetch and verify one dealing per lane, which takes 0.6 s
//     each with 1,000 operators.
//
// A certificate contains a 64-byte toss for each signer, and needs one third of the operators if their stake is equal.
// A dealing takes 1,065 bytes for 4 operators, 19,497 for 100 and 192,297 for 1,000.
package coin
