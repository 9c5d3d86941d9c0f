// Package kmstest provides a fake AWS KMS server on loopback for tests.
package kmstest

import (
	"crypto/ecdsa"
	"encoding/asn1"
	"encoding/json"
	"math/big"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/crypto"
)

// Alias is the alias of the server's only key.
const Alias = "alias/espresso"

// Start serves a key until the test ends. It overrides all AWS environment variables, so that the SDK can only reach
// this server. Requests for instance metadata also go to it, and fail the test.
func Start(t *testing.T, public *ecdsa.PublicKey, signs *ecdsa.PrivateKey) {
	t.Helper()
	server := httptest.NewServer(service{t, public, signs})
	t.Cleanup(server.Close)
	for _, entry := range os.Environ() {
		if name, _, _ := strings.Cut(entry, "="); strings.HasPrefix(name, "AWS_") {
			t.Setenv(name, "")
		}
	}
	for name, value := range map[string]string{
		"AWS_ENDPOINT_URL": server.URL, "AWS_EC2_METADATA_SERVICE_ENDPOINT": server.URL,
		"AWS_CONFIG_FILE": os.DevNull, "AWS_SHARED_CREDENTIALS_FILE": os.DevNull,
		"AWS_REGION": "eu-west-1", "AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": "test",
	} {
		t.Setenv(name, value)
	}
}

// Handler serves a key without changing the environment, for a test that configures another process.
func Handler(t *testing.T, key *ecdsa.PrivateKey) http.Handler {
	return service{t, &key.PublicKey, key}
}

type service struct {
	t      *testing.T
	public *ecdsa.PublicKey
	signs  *ecdsa.PrivateKey
}

func (s service) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var request struct {
		KeyID   string
		Message []byte
	}
	err := json.NewDecoder(r.Body).Decode(&request)
	answer := map[string]any{}
	switch {
	case err != nil:
	case !strings.HasSuffix(request.KeyID, Alias):
		w.WriteHeader(http.StatusBadRequest)
		answer["__type"] = "NotFoundException"
	case r.Header.Get("X-Amz-Target") == "TrentService.Sign":
		answer["Signature"], err = s.sign(request.Message)
	default:
		answer["PublicKey"], err = s.publicKey()
	}
	if err != nil {
		s.t.Errorf("KMS was asked to %s %s: %v", r.Method, r.URL, err)
	}
	_ = json.NewEncoder(w).Encode(answer) // The client may have disconnected.
}

// publicKey returns the key as a DER SubjectPublicKeyInfo for secp256k1.
func (s service) publicKey() ([]byte, error) {
	point := crypto.FromECDSAPub(s.public)
	return asn1.Marshal(struct {
		Algorithm []asn1.ObjectIdentifier
		Key       asn1.BitString
	}{
		[]asn1.ObjectIdentifier{{1, 2, 840, 10045, 2, 1}, {1, 3, 132, 0, 10}},
		asn1.BitString{Bytes: point, BitLength: 8 * len(point)},
	})
}

// sign returns a signature with a high s value. KMS does that half of the time, and Ethereum rejects it unless it is
// normalized.
func (s service) sign(digest []byte) ([]byte, error) {
	sig, err := crypto.Sign(digest, s.signs)
	if err != nil {
		return nil, err
	}
	low := new(big.Int).SetBytes(sig[32:64])
	return asn1.Marshal([]*big.Int{new(big.Int).SetBytes(sig[:32]), low.Sub(crypto.S256().Params().N, low)})
}
