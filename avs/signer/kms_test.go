package signer

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/avs/signer/kmstest"
)

func TestKMSSignsLikeLocalKey(t *testing.T) {
	key, want := newKey(t)
	kmstest.Start(t, &key.PublicKey, key)
	t.Setenv("AWS_REGION", "") // The ARN contains the region.
	account, sign, err := KMS(t.Context(), "arn:aws:kms:eu-west-1:111122223333:"+kmstest.Alias+"\r\n")
	if err != nil || account != want {
		t.Fatalf("account %s, %v; want %s", account, err, want)
	}
	remote, err := sign(t.Context(), chainID, transaction())
	if err != nil {
		t.Fatal(err)
	}
	account, sign = Key(key)
	local, err := sign(t.Context(), chainID, transaction())
	if err != nil || account != want || local.Hash() != remote.Hash() {
		t.Errorf("the key of %s signs %v (%v), KMS %v", account, local, err, remote)
	}
}

func TestKMSRejectsSignatureFromDifferentKey(t *testing.T) {
	key, _ := newKey(t)
	other, err := crypto.GenerateKey()
	if err != nil {
		t.Fatal(err)
	}
	// The server reports one key and signs with another, as happens if an alias is moved to a different key.
	kmstest.Start(t, &key.PublicKey, other)
	_, sign, err := KMS(t.Context(), kmstest.Alias)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := sign(t.Context(), chainID, transaction()); err == nil {
		t.Error("it was taken")
	}
}

func TestKMSNamesMissingConfiguration(t *testing.T) {
	key, _ := newKey(t)
	for _, c := range []struct{ id, unset, want string }{
		{kmstest.Alias, "AWS_REGION", "set AWS_REGION"},
		{kmstest.Alias, "AWS_ACCESS_KEY_ID", "set AWS_PROFILE"},
		{"alias/another", "AWS_PROFILE", "NotFoundException"},
	} {
		kmstest.Start(t, &key.PublicKey, key)
		t.Setenv(c.unset, "")
		if _, _, err := KMS(t.Context(), c.id); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s without %s: %v, want %q", c.id, c.unset, err, c.want)
		}
	}
}

func TestKMSErrorsOmitSecretOfEndpoint(t *testing.T) {
	key, _ := newKey(t)
	kmstest.Start(t, &key.PublicKey, key)
	var closing atomic.Bool
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if closing.Load() {
			panic(http.ErrAbortHandler)
		}
		kmstest.Handler(t, key).ServeHTTP(w, r)
	}))
	defer server.Close()
	t.Setenv("AWS_ENDPOINT_URL", server.URL+"/s3cret")
	t.Setenv("AWS_MAX_ATTEMPTS", "1")
	_, sign, err := KMS(t.Context(), kmstest.Alias)
	if err != nil {
		t.Fatal(err)
	}
	closing.Store(true)
	_, _, openErr := KMS(t.Context(), kmstest.Alias)
	_, signErr := sign(t.Context(), chainID, transaction())
	for _, err := range []error{openErr, signErr} {
		if !errors.Is(err, ErrUnavailable) || strings.Contains(err.Error(), "s3cret") {
			t.Errorf("got %v, want ErrUnavailable without the secret", err)
		}
	}
}
