// Package preconfer holds the configuration of `espresso preconfer run`, and the part of that service which buys
// sequencing rights on Ethereum. rollup.Preconfer signs the preconfirmations.
package preconfer

import (
	"errors"
	"math/big"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/client/reservation"
	"github.com/espresso-avs/espresso/internal/app/marketplace/lottery"
	"github.com/espresso-avs/espresso/internal/configfile"
	"github.com/espresso-avs/espresso/rollup/preconf"
)

// Config is the configuration of a preconfer. config-files/preconfer.yaml documents each key.
type Config struct {
	Rollups  []string        `yaml:"rollups"` // paths of rollup.Config files
	DataDir  string          `yaml:"data_dir"`
	Account  poster.Settings `yaml:"account"`
	API      APIConfig       `yaml:"api"`
	Listen   string          `yaml:"listen"`
	Cover    string          `yaml:"cover"`    // in ETH
	MaxLoss  string          `yaml:"max_loss"` // in ETH
	Bids     []BidConfig     `yaml:"bids"`
	Builder  BuilderConfig   `yaml:"builder"`
	Poll     time.Duration   `yaml:"poll"`
	LogLevel string          `yaml:"log_level"`
	// Reservation is shared by the preconfer and its rollup nodes.
	Reservation reservation.Settings `yaml:"reservation,omitempty"`
}

// APIConfig states where nodes reach the preconfer.
type APIConfig struct {
	Listen string `yaml:"listen"`
	URL    string `yaml:"url"`
}

// BidConfig is a bundle that the preconfer buys in every period.
type BidConfig struct {
	Sellers  []string `yaml:"sellers"`   // if it is empty, the sellers of all configured rollups
	MaxPrice string   `yaml:"max_price"` // in ETH per period
	// LotteryBid is the ETH to bid in a lottery, for a part of the period. If it is empty, it is MaxPrice.
	LotteryBid string `yaml:"lottery_bid"`
}

// BuilderConfig names a builder that the preconfer pays if its messages are included slowly.
type BuilderConfig struct {
	URL        string        `yaml:"url"`
	After      time.Duration `yaml:"after"`
	GweiPerKiB uint64        `yaml:"gwei_per_kib"`
	LimitGwei  uint64        `yaml:"limit_gwei"`
}

// LoadConfig reads and validates a configuration file.
func LoadConfig(path string) (Config, error) {
	c := Config{DataDir: "preconfer-data", Builder: BuilderConfig{After: time.Second}, Poll: 2 * time.Second,
		LogLevel: "info"}
	if err := configfile.Load(path, "config-files/preconfer.yaml", &c, c.Validate, &c.DataDir, &c.Account.Keystore,
		&c.Account.PasswordFile, &c.Reservation.Keystore, &c.Reservation.PasswordFile); err != nil {
		return Config{}, err
	}
	for i := range c.Rollups {
		configfile.Beside(path, &c.Rollups[i])
	}
	return c, nil
}

// Validate returns all errors in the configuration, one per line.
func (c *Config) Validate() error {
	var errs configfile.Faults
	errs.Check(len(c.Rollups) > 0, "rollups: list the node configuration of at least one rollup")
	errs.Check(c.DataDir != "", "data_dir: set it to a directory for state that must survive a restart")
	c.Account.Check(&errs)
	errs.Check(c.Account.Web3Signer == "" && c.Account.KMSKey == "",
		"account: a preconfer needs a keystore, because it signs every preconfirmation with this key")
	errs.Listen("api.listen", c.API.Listen, "0.0.0.0:8792")
	if err := preconf.CheckURL(c.API.URL, true); err != nil {
		errs.Check(false, "api.url: %w", err)
	}
	if c.Listen != "" {
		errs.Listen("listen", c.Listen, "127.0.0.1:8793")
	}
	cover, coverValid := gwei(c.Cover)
	errs.Check(coverValid, "cover: write an amount in ETH with at most 9 decimals, such as 0.001")
	limit, limitValid := gwei(c.MaxLoss)
	errs.Check(limitValid, "max_loss: write an amount in ETH with at most 9 decimals, such as 1")
	errs.Check(!limitValid || limit/2 >= cover, "max_loss: must be at least twice the cover")
	for i, b := range c.Bids {
		wei, err := enroll.ParseUnits(b.MaxPrice, 18)
		errs.Check(err == nil && wei.Sign() > 0, "bids[%d].max_price: write a positive amount in ETH, such as 0.05", i)
		if b.LotteryBid != "" && err == nil {
			part, err := enroll.ParseUnits(b.LotteryBid, 18)
			errs.Check(err == nil && part.Sign() > 0 && lottery.Limit(wei, part, wei).Cmp(wei) == 0 &&
				part.Cmp(wei) <= 0, "bids[%d].lottery_bid: write an amount in ETH from 2%% to 100%% of max_price", i)
		}
		for _, seller := range b.Sellers {
			errs.Check(common.IsHexAddress(seller), "bids[%d].sellers: %q is not a valid address", i, seller)
		}
	}
	errs.Check(c.Builder.URL == "" || c.Builder.After > 0 && c.Builder.GweiPerKiB > 0 && c.Builder.LimitGwei > 0,
		"builder: after, gwei_per_kib and limit_gwei must be positive if url is set")
	errs.Check(c.Poll > 0, "poll: must be a positive duration such as 2s")
	errs.LogLevel(c.LogLevel)
	return errors.Join(errs.Err(), c.Reservation.Validate())
}

// CoverGwei returns Cover and MaxLoss of a valid configuration in gwei.
func (c *Config) CoverGwei() (cover, maxLoss uint64) {
	cover, _ = gwei(c.Cover)
	maxLoss, _ = gwei(c.MaxLoss)
	return cover, maxLoss
}

func gwei(ether string) (uint64, bool) {
	n, err := enroll.ParseUnits(ether, 9)
	if err != nil || !n.IsUint64() {
		return 0, false
	}
	return n.Uint64(), true
}

// Wish is a bundle that a Bidder buys in every period.
type Wish struct {
	Sellers  []common.Address
	MaxPrice *big.Int // in wei
	// LotteryBid is the wei to bid in a lottery. If it is nil, it is MaxPrice.
	LotteryBid *big.Int
}

// Wishes returns the bids of a valid configuration. served lists the sellers of the configured rollups.
func (c *Config) Wishes(served []common.Address) (out []Wish) {
	for _, b := range c.Bids {
		w := Wish{Sellers: served}
		w.MaxPrice, _ = enroll.ParseUnits(b.MaxPrice, 18) // Validate has checked it
		if b.LotteryBid != "" {
			w.LotteryBid, _ = enroll.ParseUnits(b.LotteryBid, 18)
		}
		if len(b.Sellers) > 0 {
			w.Sellers = nil
		}
		for _, seller := range b.Sellers {
			w.Sellers = append(w.Sellers, common.HexToAddress(seller))
		}
		out = append(out, w)
	}
	return out
}
