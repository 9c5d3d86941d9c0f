package main

import (
	"strings"
	"testing"
)

func TestOperatorCommandsUseTheConfigurationAndAProof(t *testing.T) {
	s := newShell(t)
	own := decode[madeKey](t, s.must("keys new --json --kind ecdsa --keystore @eth.json --password-file @password"))
	s.must("keys new --kind bls --keystore @bls.json --password-file @password")
	rpc, other := s.chainFor("eth.json").HTTP(), "0x"+strings.Repeat("1", 40)
	s.write("operator.yaml", "deployment: deployment.json\nl1_rpc: ['"+rpc+"']\np2p: {socket: '127.0.0.1:9470'}\n"+
		"account: {keystore: eth.json, password_file: password}\n")
	t.Chdir(s.dir)
	on := " --rpc " + rpc + " --deployment deployment.json"
	s.refused("operator status"+on, "--ecdsa-keystore is missing") // A complete command line ignores the file.
	s.refused("operator status --deployment deployment.json", "the network is missing")
	s.prints("operator status --operator "+other, other, "with 0 ETH for gas")

	prove := "keys prove --keystore bls.json --password-file password" + on
	s.must(prove + " --out proof.json --operator " + own.Public)
	s.must(prove + " --out other.json --operator " + other)
	s.write("edited.json", strings.Replace(s.read("other.json"), other, own.Public, 1))
	s.write("foreign.json", strings.Replace(s.read("proof.json"), `"chain_id": `, `"chain_id": 1`, 1))
	const register = "operator register --deposit 32 --broadcast --proof "
	s.refused(register+"other.json", "is for operator "+other)
	s.refused(register+"edited.json", "invalid proof of possession")
	s.refused(register+"foreign.json", "different network")
	s.refused(register+"bls.json", "is not a proof of possession")
	s.write("other.yaml", "deployment: deployment.json\nl1_rpc: ['"+rpc+"']\np2p: {socket: '127.0.0.1:9472'}\n"+
		"account: {address: '"+other+"'}\nkey: {keystore: bls.json, password_file: password}\n")
	const onOtherNode = "operator register --deposit 32 --config other.yaml --ecdsa-keystore eth.json"
	s.refused(onOtherNode, "BLS key is for operator "+other)
	s.refused(onOtherNode+" --proof proof.json", "--socket is required")
	s.prints(register+"proof.json", "done: 6 steps") // The rejected runs have sent nothing.

	s.must("operator socket --socket 127.0.0.1:9471 --broadcast")
	s.prints(register+"proof.json", "fully registered")
	s.prints("operator status", "socket 127.0.0.1:9471", "slashable    32 STAKE")
}
