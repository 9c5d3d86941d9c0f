package main

import "testing"

// Package resume tests the approval itself, with whole nodes.
func TestApproveResumeNeedsARunningNodeAndAPercentage(t *testing.T) {
	s := newShell(t)
	s.must("keys new --kind ecdsa --keystore @eth.json --password-file @password")
	s.write("operator.yaml", "deployment: deployment.json\nl1_rpc: ['"+s.chainFor("eth.json").HTTP()+"']\n"+
		"p2p: {socket: '127.0.0.1:9470'}\napi: {listen: '127.0.0.1:"+freePort(t)+"'}\n"+
		"key: {keystore: bls.json, password_file: password}\n")
	s.refused("operator approve-resume --config @operator.yaml --max-unbacked 101", "from 0 to 100")
	s.refused("operator approve-resume --config @operator.yaml", "which must be running")
}
