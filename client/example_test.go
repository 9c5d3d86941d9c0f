package client_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
)

// This example submits a transaction to namespace 42, and waits for a proof that it is final.
func Example() {
	// On a real network, use an operator's URL, and get the verifier from package client/l1 or from TrustFile.
	url, verifier, stop := startExampleNetwork()
	defer stop()
	ctx := context.Background()

	nodes, err := client.New([]string{url})
	if err != nil {
		log.Panic(err)
	}
	tx, err := nodes.Submit(ctx, 42, []byte("hello"))
	if err != nil {
		log.Panic(err)
	}
	final, err := nodes.FinalByProof(ctx, verifier, tx)
	if err != nil {
		log.Panic(err)
	}
	fmt.Println("final at height", final.Height)
	// Output: final at height 1
}

// A rollup reads its namespace in order. After a restart, it continues after the last height that it stored.
func ExampleClient_Follow() {
	url, verifier, stop := startExampleNetwork("deposit", "swap", "withdraw") // one block each, in namespace 42
	defer stop()

	nodes, err := client.New([]string{url})
	if err != nil {
		log.Panic(err)
	}
	const lastStored = 1
	done := errors.New("done")
	err = nodes.Follow(context.Background(), verifier, lastStored+1, 42, func(block *client.Namespace) error {
		for _, tx := range block.Transactions {
			fmt.Printf("height %d: %s\n", block.Height, tx.Data)
		}
		if block.Height == 3 {
			return done // Any error ends the stream.
		}
		return nil
	})
	if !errors.Is(err, done) {
		log.Panic(err)
	}
	// Output:
	// height 2: swap
	// height 3: withdraw
}

// A saved proof can be verified later without a node.
func ExampleClient_Prove() {
	url, verifier, stop := startExampleNetwork("hello")
	defer stop()

	nodes, err := client.New([]string{url})
	if err != nil {
		log.Panic(err)
	}
	_, proof, err := nodes.Prove(context.Background(), verifier, 1, 42, false)
	if err != nil {
		log.Panic(err)
	}
	saved, err := json.Marshal(proof)
	if err != nil {
		log.Panic(err)
	}

	var loaded schema.NamespaceProof
	if err := json.Unmarshal(saved, &loaded); err != nil {
		log.Panic(err)
	}
	block, err := verifier.Namespace(&loaded)
	if err != nil {
		log.Panic(err)
	}
	fmt.Printf("height %d: %s\n", block.Height, block.Transactions[0].Data)

	loaded.Height++
	_, err = verifier.Namespace(&loaded)
	fmt.Println("an altered proof is rejected:", errors.Is(err, client.ErrProof))
	// Output:
	// height 1: hello
	// an altered proof is rejected: true
}

// If a node rejects a request, the error has the HTTP status and a reason code.
func ExampleError() {
	url, _, stop := startExampleNetwork()
	defer stop()

	nodes, err := client.New([]string{url})
	if err != nil {
		log.Panic(err)
	}
	_, err = nodes.Header(context.Background(), 1000)
	if rejection, ok := errors.AsType[*client.Error](err); ok {
		fmt.Println(rejection.Status, rejection.Answer.Reason)
	}
	// Output: 404 not_found
}
