package signer

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"strings"
	"time"

	eigenkms "github.com/Layr-Labs/eigensdk-go/aws/kms"
	"github.com/Layr-Labs/eigensdk-go/signerv2"
	"github.com/aws/aws-sdk-go-v2/aws/arn"
	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/feature/ec2/imds"
	"github.com/aws/aws-sdk-go-v2/service/kms"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"
)

// kmsTimeout is for one request with its retries.
const kmsTimeout = 30 * time.Second

// KMS signs with a key in AWS KMS, which is named by its id, alias or ARN.
func KMS(ctx context.Context, id string) (common.Address, Func, error) {
	ctx, cancel := context.WithTimeout(ctx, kmsTimeout)
	defer cancel()
	id = strings.TrimSpace(id)
	service, err := dialKMS(ctx, id)
	if err != nil {
		return common.Address{}, nil, err
	}
	public, err := eigenkms.GetECDSAPublicKey(ctx, service, id)
	if err != nil {
		return common.Address{}, nil, fmt.Errorf("ask KMS for the account (it takes a key of type ECC_SECG_P256K1 and "+
			"the right kms:GetPublicKey): %w", err)
	}
	account := crypto.PubkeyToAddress(*public)
	return account, func(ctx context.Context, chainID *big.Int, tx *types.Transaction) (*types.Transaction, error) {
		ctx, cancel := context.WithTimeout(ctx, kmsTimeout)
		defer cancel()
		sign, err := signerv2.KMSSignerFn(ctx, service, public, id, chainID)
		if err != nil {
			return nil, err
		}
		signed, err := sign(account, tx)
		if err != nil {
			return nil, fmt.Errorf("ask KMS to sign as %s (it takes the right kms:Sign): %w", account, err)
		}
		return signed, check(tx, signed, chainID, account)
	}, nil
}

// dialKMS uses the credentials that the user names in AWS's variables and profiles. eigensdk-go's own client would,
// where there are none, ask the machine's metadata service and act with whatever role it finds there.
func dialKMS(ctx context.Context, id string) (*kms.Client, error) {
	options := []func(*config.LoadOptions) error{config.WithEC2IMDSClientEnableState(imds.ClientDisabled)}
	if name, err := arn.Parse(id); err == nil {
		options = append(options, config.WithRegion(name.Region))
	}
	cfg, err := config.LoadDefaultConfig(ctx, options...)
	if err != nil {
		return nil, fmt.Errorf("read AWS's configuration: %w", err)
	}
	if cfg.Region == "" {
		return nil, errors.New("the KMS key's region is unknown: name the key by its ARN, or set AWS_REGION")
	}
	if _, err := cfg.Credentials.Retrieve(ctx); err != nil {
		return nil, fmt.Errorf("no credentials for KMS; set AWS_PROFILE, or AWS_ACCESS_KEY_ID and "+
			"AWS_SECRET_ACCESS_KEY: %w", err)
	}
	return kms.NewFromConfig(cfg), nil
}
