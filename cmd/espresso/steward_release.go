package main

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/avs/steward"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/build"
)

const hubsWarning = `warning: encryption, fair ordering and preconfirmations do not work in an epoch with hubs
warning: builders do not work with hubs, and preconfers can lose the covers of promises that are pending when hubs start
warning: users of encrypted or fair rollups should withdraw first, because those rollups' nodes cannot submit with hubs
warning: contracts cannot read a block's namespaces unless its hubs hold more than a third of the stake
warning: any operator that has registered a socket may become a hub, and then needs more bandwidth and storage
`

func release(c *cli.Context) error {
	deadline, err := day(c, "deadline")
	if err != nil {
		return err
	}
	hubsFrom, err := parseHubsFrom(c)
	if err != nil {
		return err
	}
	digest, err := fileDigest(c.Path("file"))
	if err != nil {
		return err
	}
	warned := false // The plan may be built more than once.
	return runAdminCommand(c, "", func(s *adminSession) ([]deploy.Step, error) {
		protocol, err := announcedProtocol(build.NewestProtocol(s.d.Domain()), c.Uint("protocol"), hubsFrom)
		if err != nil {
			return nil, err
		}
		if hubsFrom != 0 && hubsFrom != types.NoHubs && !warned {
			note(c, hubsWarning)
			warned = true
		}
		version := registry.VersionWithHubs(c.String("release"), protocol, hubsFrom)
		return steward.Release(s.d, version, digest, uint64(deadline.Unix()), c.String("uri"))
	})
}

// parseHubsFrom returns the committee size in --hubs-from, types.NoHubs for "off", or 0 if the flag is not set.
func parseHubsFrom(c *cli.Context) (uint16, error) {
	text := c.String("hubs-from")
	switch n, err := strconv.ParseUint(text, 10, 16); {
	case !c.IsSet("hubs-from"):
		return 0, nil
	case text == "off":
		return types.NoHubs, nil
	case err != nil || n == 0 || n > types.MaxOperators:
		return 0, fmt.Errorf(`invalid --hubs-from %q: expected a number of operators from 1 to %d, or "off"`, text,
			types.MaxOperators)
	default:
		return uint16(n), nil
	}
}

// announcedProtocol returns the protocol that a notice names. It returns an error if this binary cannot run that
// protocol, or if the protocol has no hubs although the notice selects them.
func announcedProtocol(newest types.Protocol, protocol uint, hubsFrom uint16) (types.Protocol, error) {
	if hubsFrom != 0 {
		protocol = cmp.Or(protocol, uint(types.ProtocolHubs))
	}
	switch {
	case hubsFrom != 0 && protocol < uint(types.ProtocolHubs):
		return 0, fmt.Errorf("--hubs-from needs protocol %d, but --protocol is %d", types.ProtocolHubs, protocol)
	case protocol > uint(newest):
		return 0, fmt.Errorf("--protocol %d is not supported: this binary supports up to %d; announce a release with "+
			"that release's own binary", protocol, newest)
	}
	return types.Protocol(protocol), nil
}

func fileDigest(path string) (digest types.Hash, err error) {
	f, err := os.Open(path)
	if err != nil {
		return digest, fmt.Errorf("open the released file: %w", err)
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	h := sha256.New()
	if _, err := io.Copy(h, f); err != nil {
		return digest, fmt.Errorf("read the released file: %w", err)
	}
	return types.Hash(h.Sum(nil)), nil
}
