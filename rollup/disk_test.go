package rollup

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/rpc"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/internal/atomicfile/diskwatch"
	"github.com/espresso-avs/espresso/internal/atomicfile/fsync"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
)

func expectDiskError(t *testing.T, c *rpc.Client, method string, argument any) {
	t.Helper()
	if err := c.CallContext(t.Context(), nil, method, argument); err == nil ||
		!strings.Contains(err.Error(), errDisk.Error()) {
		t.Errorf("%s returned %v", method, err)
	}
}

func TestNodeWithAFailingDiskRejectsTransactions(t *testing.T) {
	real, dir := fsync.Data, t.TempDir()
	t.Cleanup(func() { fsync.Data = real })
	fsync.Data = func(f *os.File) error {
		if filepath.Dir(f.Name()) == dir {
			return syscall.EIO
		}
		return real(f)
	}
	ctx, stop := diskwatch.Start(context.Background(), zerolog.Nop(), dir)
	defer stop()
	w := newWorld(t)
	c, err := rpc.DialContext(t.Context(), w.runIn(ctx, t.TempDir(), w.L1.HTTP()).url)
	ok(t, err)
	defer c.Close()
	raw, err := gethtypes.NewTx(&gethtypes.LegacyTx{}).MarshalBinary()
	ok(t, err)
	avstest.Until(t, func() bool { return diskwatch.Check(ctx) != nil })
	expectDiskError(t, c, "eth_sendRawTransaction", hexutil.Bytes(raw))
	expectDiskError(t, c, "eth_sendRawTransactionSync", hexutil.Bytes(raw))
}

func TestWalletPortRejectsTransactionsWhileTheDiskFails(t *testing.T) {
	w := newWalletWorld(t)
	raw := w.signTx(w.wallet, gethtypes.DynamicFeeTx{To: &common.Address{0xed}})
	w.node.diskFails.Store(new(func() bool { return true }))
	expectDiskError(t, w.port, "eth_sendRawTransaction", raw)
	expectDiskError(t, w.port, "espresso_sendTiedTransactions", w.signTie(0))
	w.node.diskFails.Store(new(func() bool { return false }))
	w.preconfirm(raw)
}
