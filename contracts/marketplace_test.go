package contracts_test

import (
	"math/big"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/avs/marketplace"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/contracts/bindings"
	avs "github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

const (
	marketNamespace = 77
	slotSeconds     = 12
	firstSeller     = 40 // The index of an L1 account.
	firstBuyer      = 50
	bondGwei        = 1e9
	disputeSeconds  = 2000
)

// The cases share a chain. Each one deploys its own contracts.
func TestMarketplace(t *testing.T) {
	o := options(1, 0, delay)
	o.Chain.SlotSeconds = slotSeconds
	w := newFixtureOf(t, o)
	for _, test := range []struct {
		name string
		run  func(*testing.T, *fixture)
	}{
		{"SellsBundleAboveSingleBids", testMarketplaceSellsBundleAboveSingleBids},
		{"FindsTheBestAllocation", testMarketplaceFindsTheBestAllocation},
		{"LotteryDividesRoundsByTickets", testMarketplaceLotteryDividesRoundsByTickets},
		{"LotteryGivesRoundsOrRefundDespiteSeller", testLotteryGivesRoundsOrRefundDespiteSeller},
		{"LotteryPaysBackTheLowestLimitsFirst", testLotteryPaysBackTheLowestLimitsFirst},
		{"LotteryBoundsTheGasOfABid", testLotteryBoundsTheGasOfABid},
		{"PreconferPaysAtMostMaxPriceInLottery", testPreconferPaysAtMostMaxPriceInLottery},
		{"PreconferBidsInLotteryOfReleasedMarketplace", testPreconferBidsInLotteryOfReleasedMarketplace},
		{"PreconferDoesNotFollowSellerIntoLottery", testPreconferDoesNotFollowSellerIntoLottery},
		{"ReleasesBondAfterNotice", testMarketplaceReleasesBondAfterNotice},
		{"VouchersPayEachTotalOnce", testVouchersPayEachTotalOnce},
		{"VouchersAreUnsecuredUntilRedeemed", testVouchersAreUnsecuredUntilRedeemed},
		{"LetsProposerTakeItsRound", testMarketplaceLetsProposerTakeItsRound},
		{"PreconferDoesNotOutbidItself", testPreconferDoesNotOutbidItself},
		{"PreconferDistrustsLaggingEndpoint", testPreconferDistrustsLaggingEndpoint},
		{"LookaheadFindsProposerInGloasState", testLookaheadFindsProposerInGloasState},
	} {
		t.Run(test.name, func(t *testing.T) {
			w.t = t
			test.run(t, w)
		})
	}
}

// sale is a Marketplace contract with eight sellers, in the order of their lots, and three buyers that have a bond.
type sale struct {
	*marketplace.Contract
	w       *fixture
	sellers []*bind.TransactOpts
	buyers  []*bind.TransactOpts
}

// deployMarketplace deploys a marketplace whose rounds are the embedded chain's slots.
func (w *fixture) deployMarketplace(period uint32) *sale {
	return w.deploySale(bindings.MarketplaceMetaData, period)
}

// deploySale is like deployMarketplace, for either version of the contract.
func (w *fixture) deploySale(contract *bind.MetaData, period uint32) *sale {
	w.t.Helper()
	genesis, err := w.client.HeaderByNumber(w.t.Context(), common.Big0)
	must(w.t, err)
	parsed, err := contract.GetAbi()
	must(w.t, err)
	at, tx, _, err := bind.DeployContract(w.owner, *parsed, common.FromHex(contract.Bin), w.client,
		bindings.MarketplaceParameters{Avs: w.avsAt, Namespace: marketNamespace, Genesis: genesis.Time,
			Round: slotSeconds, Period: period, Lead: 20, Dispute: disputeSeconds})
	w.t.Logf("gas: deploy %d", w.sent("deploy the marketplace", tx, err).GasUsed)
	s := &sale{w: w}
	s.Contract, err = marketplace.Open(w.t.Context(), w.client, w.domain.ChainID, at)
	must(w.t, err)
	for i := range marketplace.MaxLots {
		s.sellers = append(s.sellers, signer(w.t, w.l1, firstSeller+i))
	}
	slices.SortFunc(s.sellers, func(a, b *bind.TransactOpts) int { return a.From.Cmp(b.From) })
	for i := range 3 {
		s.buyers = append(s.buyers, signer(w.t, w.l1, firstBuyer+i))
		s.send(s.buyers[i])(s.AddBond(gwei(bondGwei)))
	}
	return s
}

func (w *fixture) latest() *types.Header {
	head, err := w.client.HeaderByNumber(w.t.Context(), nil)
	must(w.t, err)
	return head
}

func (w *fixture) signWith(account int, digest avs.Hash) (out avs.AccountSignature) {
	signature, err := crypto.Sign(digest[:], w.l1.Account(account).Key)
	must(w.t, err)
	copy(out[:], signature)
	out[64] += 27
	return out
}

func (s *sale) transact(by *bind.TransactOpts, call poster.Call, err error) (*types.Transaction, error) {
	s.w.t.Helper()
	must(s.w.t, err)
	contract := bind.NewBoundContract(*call.To, abi.ABI{}, s.w.client, s.w.client, s.w.client)
	return contract.RawTransact(paying(by, call.Value), call.Data)
}

// send returns a function that executes an encoded call and returns its gas.
func (s *sale) send(by *bind.TransactOpts) func(poster.Call, error) uint64 {
	return func(call poster.Call, err error) uint64 {
		s.w.t.Helper()
		tx, err := s.transact(by, call, err)
		return s.w.sent("call the marketplace", tx, revert.Explain(err)).GasUsed
	}
}

// reject returns a function that checks that an encoded call reverts with an error.
func (s *sale) reject(by *bind.TransactOpts, want string) func(poster.Call, error) {
	return func(call poster.Call, err error) {
		s.w.t.Helper()
		if _, err := s.transact(by, call, err); !revert.Is(revert.Explain(err), want) {
			s.w.t.Fatalf("got %v, want %s", revert.Explain(err), want)
		}
	}
}

// offer creates a group and offers its lots, and returns the first period in which they are sold. A seller with a
// negative reserve price does not join.
func (s *sale) offer(lottery bool, reserves ...int64) (group, period uint32) {
	s.w.t.Helper()
	g := marketplace.Group{Bond: gwei(bondGwei), Lottery: lottery, Premium: 10}
	for i := range reserves {
		g.Sellers = append(g.Sellers, s.sellers[i].From)
	}
	s.send(s.w.owner)(s.Form(g))
	group, err := s.GroupID(s.w.t.Context(), nil, g)
	must(s.w.t, err)
	for i, reserve := range reserves {
		if reserve < 0 {
			s.send(s.sellers[i])(s.Sell(0, common.Big0))
		} else {
			s.send(s.sellers[i])(s.Sell(group, big.NewInt(reserve)))
		}
	}
	return group, s.endBidding()
}

// endBidding advances to the first second of the next bidding, and returns its period.
func (s *sale) endBidding() uint32 {
	w := s.w
	open := s.OpenAt(w.latest().Time)
	must(w.t, w.l1.Skip(time.Duration(s.BiddingEnds(open)-w.latest().Time)*time.Second))
	if got, err := s.OpenPeriod(w.t.Context(), nil); err != nil || got != open+1 {
		w.t.Fatalf("the contract accepts bids for period %d (%v), want %d", got, err, open+1)
	}
	return open + 1
}

func (s *sale) owed(account common.Address) int64 {
	wei, err := s.Owed(s.w.t.Context(), nil, account)
	must(s.w.t, err)
	return wei.Int64()
}

// wantBalanced checks that the contract holds exactly the bonds, the amounts owed and the burned amount.
func (s *sale) wantBalanced(accounts ...common.Address) {
	t := s.w.t
	t.Helper()
	left, err := s.w.client.BalanceAt(t.Context(), s.Address, nil)
	must(t, err)
	burned, err := s.Burned(t.Context(), nil)
	must(t, err)
	left.Sub(left, burned)
	for _, account := range slices.Concat(s.sellers, s.buyers) {
		accounts = append(accounts, account.From)
	}
	for _, account := range accounts {
		bond, err := s.Bond(t.Context(), nil, account)
		must(t, err)
		left.Sub(left, bond.Amount).Sub(left, big.NewInt(s.owed(account)))
	}
	if left.Sign() != 0 {
		t.Fatalf("%v wei belong to no account", left)
	}
}

func testMarketplaceSellsBundleAboveSingleBids(t *testing.T, w *fixture) {
	s := w.deployMarketplace(300)
	alice, bob, stranger := s.buyers[0], s.buyers[1], signer(t, w.l1, 60)
	group, period := s.offer(false, 100, 100, 100)
	s.reject(stranger, "NotInGroup")(s.Sell(group, common.Big1))
	s.reject(stranger, "BondTooLow")(s.Bid(group, period, 1, big.NewInt(500)))
	s.reject(alice, "WrongPeriod")(s.Bid(group, period+1, 1, big.NewInt(500)))
	s.reject(alice, "InvalidBundle")(s.Bid(group, period, 0b1000, big.NewInt(500)))
	first := s.send(bob)(s.Bid(group, period, 0b001, big.NewInt(200)))
	s.reject(alice, "BidTooLow")(s.Bid(group, period, 0b001, big.NewInt(210)))
	raise := s.send(alice)(s.Bid(group, period, 0b001, big.NewInt(300)))
	s.send(bob)(s.Bid(group, period, 0b011, big.NewInt(501)))
	s.send(alice)(s.Bid(group, period, 0b100, big.NewInt(99)))
	s.reject(alice, "WrongPeriod")(s.Settle(group, period))
	s.endBidding()
	lost := marketplace.Ticket{Group: group, Period: period, Bundle: 0b001}
	s.reject(alice, "NotRefundable")(s.Refund(lost))
	settle := s.send(stranger)(s.Settle(group, period))
	s.reject(alice, "AlreadySettled")(s.Settle(group, period))
	s.reject(bob, "NotRefundable")(s.Refund(marketplace.Ticket{Group: group, Period: period, Bundle: 0b011}))

	tickets, err := s.TicketsOf(t.Context(), w.client, alice.From, 0, w.latest().Number.Uint64())
	must(t, err)
	for _, ticket := range tickets {
		t.Logf("gas: refund %d", s.send(stranger)(s.Refund(ticket)))
	}
	s.reject(alice, "NotRefundable")(s.Refund(lost))
	// The floors are 300 and 100, and the remaining 101 wei are divided equally.
	for account, want := range map[*bind.TransactOpts]int64{s.sellers[0]: 350, s.sellers[1]: 151, s.sellers[2]: 0,
		alice: 399, bob: 200} {
		if got := s.owed(account.From); got != want {
			t.Errorf("%s is owed %d, want %d", account.From, got, want)
		}
	}
	for lot, want := range []common.Address{bob.From, bob.From, {}} {
		if h, err := s.Holding(t.Context(), nil, s.sellers[lot].From, s.FirstRound(period)); h.Holder != want {
			t.Errorf("lot %d is held by %s (%v), want %s", lot, h.Holder, err, want)
		}
	}
	s.wantBalanced()
	t.Logf("gas: first bid %d, higher bid %d, settle %d", first, raise, settle)
}

// bestSurplus returns the largest total by which disjoint bundles of the given lots exceed their reserve prices.
func bestSurplus(surplus map[uint8]int64, lots uint8) (best int64) {
	for bundle, own := range surplus {
		if bundle&lots == bundle && own >= 0 {
			best = max(best, own+bestSurplus(surplus, lots&^bundle))
		}
	}
	return best
}

func testMarketplaceFindsTheBestAllocation(t *testing.T, w *fixture) {
	s := w.deployMarketplace(300)
	for seed := range uint64(testsize.Choose(8, 2)) {
		random := rand.New(rand.NewPCG(seed, 20))
		reserves := make([]int64, marketplace.MaxLots-seed%4)
		for lot := range reserves {
			reserves[lot] = random.Int64N(110) - 10
		}
		group, period := s.offer(false, reserves...)
		surplus := map[uint8]int64{}
		for len(surplus) < 14 {
			bundle := uint8(random.IntN(256) & random.IntN(1<<len(reserves)))
			if _, taken := surplus[bundle]; taken || bundle == 0 {
				continue
			}
			surplus[bundle] = 1 + random.Int64N(400)
			s.send(s.buyers[0])(s.Bid(group, period, bundle, big.NewInt(surplus[bundle])))
			for lot, reserve := range reserves {
				if bundle>>lot&1 == 1 && reserve < 0 {
					surplus[bundle] -= 1000
				} else if bundle>>lot&1 == 1 {
					surplus[bundle] -= reserve
				}
			}
		}
		s.endBidding()
		t.Logf("gas: settle %d lots and 14 bundles %d", len(reserves), s.send(w.owner)(s.Settle(group, period)))
		result, err := s.Sale(t.Context(), nil, group, period)
		must(t, err)
		total := int64(0)
		for _, bundle := range result.Winners {
			total += surplus[bundle]
		}
		if want := bestSurplus(surplus, 255); total != want || len(result.Bundles) != len(surplus) {
			t.Fatalf("seed %d: the winners %v have a surplus of %d, want %d", seed, result.Winners, total, want)
		}
	}
}

func testMarketplaceLotteryDividesRoundsByTickets(t *testing.T, w *fixture) {
	s := w.deployMarketplace(100)
	group, period := s.offer(true, 1000)
	shares := []int{60, 30, 10}
	for i, share := range shares {
		s.send(s.buyers[i])(s.Bid(group, period, 1, big.NewInt(int64(10*share))))
	}
	s.endBidding()
	s.send(w.owner)(s.Settle(group, period))
	rounds := map[common.Address]int{}
	for round := s.FirstRound(period); round < s.FirstRound(period+1); round++ {
		h, err := s.Holding(t.Context(), nil, s.sellers[0].From, round)
		must(t, err)
		rounds[h.Holder]++
	}
	for i, share := range shares {
		if got := rounds[s.buyers[i].From]; got < share-3 || got > share+3 {
			t.Errorf("a ticket of %d%% won %d of 100 rounds", share, got)
		}
	}
	s.wantBalanced()
}

func testMarketplaceReleasesBondAfterNotice(t *testing.T, w *fixture) {
	s := w.deployMarketplace(300)
	buyer, to := s.buyers[0], common.Address{0xab}
	group, period := s.offer(false, 1)
	s.reject(buyer, "NoNotice")(s.Release())
	s.send(buyer)(s.GiveNotice())
	s.reject(buyer, "BondTooLow")(s.Bid(group, period, 1, common.Big1))
	must(t, w.l1.Skip(time.Duration(s.Notice()-5)*time.Second))
	s.reject(buyer, "NoticeNotOver")(s.Release())
	must(t, w.l1.Skip(5*time.Second))
	s.send(buyer)(s.Release())
	s.send(buyer)(s.Withdraw(to))
	s.reject(buyer, "NothingOwed")(s.Withdraw(to))
	if got, err := w.client.BalanceAt(t.Context(), to, nil); err != nil || got.Cmp(gwei(bondGwei)) != 0 {
		t.Errorf("the recipient has %v wei (%v)", got, err)
	}
	s.wantBalanced()
}

// redeem signs a voucher with the first buyer's account, and redeems it.
func (w *fixture) redeem(vouchers *bindings.Vouchers, payee common.Address, total int64) (*types.Transaction, error) {
	domain, err := vouchers.DOMAIN(w.call())
	must(w.t, err)
	body := crypto.Keccak256(crypto.Keccak256([]byte("Voucher(address payee,uint128 total)")),
		common.BytesToHash(payee[:]).Bytes(), common.BigToHash(big.NewInt(total)).Bytes())
	signature := w.signWith(firstBuyer, avs.Keccak([]byte{0x19, 0x01}, domain[:], body))
	return vouchers.Redeem(w.owner, payee, big.NewInt(total), signature[:])
}

func testVouchersPayEachTotalOnce(t *testing.T, w *fixture) {
	_, tx, vouchers, err := bindings.DeployVouchers(w.owner, w.client, 100)
	w.sent("deploy", tx, err)
	payer, payee := signer(t, w.l1, firstBuyer), common.Address{0xac}
	tx, err = vouchers.Deposit(paying(payer, big.NewInt(1000)))
	w.sent("deposit", tx, err)
	redeem := func(total int64) (*types.Transaction, error) { return w.redeem(vouchers, payee, total) }
	wantRevert := func(want string) func(*types.Transaction, error) {
		return func(_ *types.Transaction, err error) {
			t.Helper()
			if !revert.Is(revert.Explain(err), want) {
				t.Fatalf("got %v, want %s", err, want)
			}
		}
	}
	wantRevert("NoNotice")(vouchers.Withdraw(payer, payer.From))
	tx, err = vouchers.GiveNotice(payer)
	w.sent("give notice", tx, err)
	for _, total := range []int64{300, 700} {
		tx, err = redeem(total)
		t.Logf("gas: redeem %d", w.sent("redeem", tx, err).GasUsed)
		wantRevert("NothingDue")(redeem(300))
	}
	wantRevert("NoticeNotOver")(vouchers.Withdraw(payer, payer.From))
	must(t, w.l1.Skip(100*time.Second))
	tx, err = vouchers.Withdraw(payer, payee)
	w.sent("withdraw", tx, err)
	wantRevert("NothingDue")(redeem(800))
	if got, err := w.client.BalanceAt(t.Context(), payee, nil); err != nil || got.Int64() != 1000 {
		t.Errorf("the payee has %v wei (%v), want 700 from vouchers and 300 from the withdrawal", got, err)
	}
}
