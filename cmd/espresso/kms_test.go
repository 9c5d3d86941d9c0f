package main

import (
	"testing"

	"github.com/espresso-avs/espresso/avs/signer/kmstest"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

func TestOperatorCommandsSignWithKMS(t *testing.T) {
	s := newShell(t)
	s.must("keys new --kind ecdsa --keystore @eth.json --password-file @password")
	s.must("keys new --kind bls --keystore @bls.json --password-file @password")
	key, err := keystore.LoadECDSA(s.path("eth.json"), mustPassword(t))
	if err != nil {
		t.Fatal(err)
	}
	kmstest.Start(t, &key.PublicKey, key)
	by := " --rpc " + s.chainFor("eth.json").HTTP() + " --deployment @deployment.json --kms-key " + kmstest.Alias
	s.must("operator register --broadcast --bls-keystore @bls.json --bls-password-file @password --socket " +
		"127.0.0.1:9470 --deposit 10" + by)
	if !decode[struct{ Member bool }](t, s.must("operator status --json"+by)).Member {
		t.Error("it has not joined")
	}
	s.refused("operator status --ecdsa-keystore @eth.json"+by, "choose one")
	s.refused("operator status --account 0x1111111111111111111111111111111111111111"+by, "the key belongs to")
}
