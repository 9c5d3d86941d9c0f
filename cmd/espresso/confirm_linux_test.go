package main

import (
	"fmt"
	"io"
	"os"
	"strings"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/DelegationManager"
	"github.com/ethereum/go-ethereum/common"
	"golang.org/x/sys/unix"
)

// typing runs an operator command on a terminal on which the user types the answers. It returns the screen's text.
func (w *lifeWorld) typing(answers, line string) (string, error) {
	user := orPanic(os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0))
	defer user.Close()
	w.check(unix.IoctlSetPointerInt(int(user.Fd()), unix.TIOCSPTLCK, 0))
	name := fmt.Sprint("/dev/pts/", orPanic(unix.IoctlGetInt(int(user.Fd()), unix.TIOCGPTN)))
	terminal := orPanic(os.OpenFile(name, os.O_RDWR|unix.O_NOCTTY, 0))
	orPanic(user.WriteString(answers))
	screen := make(chan []byte)
	go func() {
		text, _ := io.ReadAll(user) // It ends with an error when the terminal is closed.
		screen <- text
	}()
	app := newApp()
	app.Reader, app.Writer, app.ErrWriter = terminal, terminal, terminal
	err := app.RunContext(w.t.Context(), strings.Fields("espresso operator "+line))
	w.check(terminal.Close())
	return string(<-screen), err
}

func TestCommandsAskOnATerminal(t *testing.T) {
	w := lifeCase(t, false)
	w.becomeOperator(0)
	w.depositDirectly(lifeOperator, w.liquid(), 10)
	w.depositDirectly(lifeFirstDelegator, w.liquid(), 4990)
	w.mined(w.delegation.DelegateTo(w.signer(lifeFirstDelegator), w.self,
		DelegationManager.ISignatureUtilsMixinTypesSignatureWithExpiry{Expiry: common.Big0}, [32]byte{}))
	const risk = "5000 LST slashable (a weight of 4000 ETH), of which 4990 LST belongs to delegators"
	w.prints("register", "warning: no --magnitude", risk)

	screen, err := w.typing("what?\n\n", "register --broadcast")
	if err == nil || !strings.Contains(screen, risk) || strings.Count(screen, "[y/N]") != 2 ||
		w.refresh().sets[0].member {
		t.Fatalf("without a yes: %v\n%s", err, screen)
	}
	if screen, err = w.typing("Y\n", "register --broadcast"); err != nil || !w.refresh().sets[0].member {
		t.Fatalf("with a yes: %v\n%s", err, screen)
	}
	screen, err = w.typing("", "register --magnitude 1 --broadcast")
	if err != nil || strings.Contains(screen, "[y/N]") {
		t.Fatalf("with a magnitude: %v\n%s", err, screen)
	}
	if screen, err = w.typing("yes\n", "deregister --broadcast"); err != nil || len(w.refresh().withdrawals) != 1 {
		t.Fatalf("the offer to withdraw: %v\n%s", err, screen)
	}
}
