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
	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/aws/arn"
	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/feature/ec2/imds"
	"github.com/aws/aws-sdk-go-v2/service/kms"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/internal/httpx"
)

// kmsTimeout is the timeout of one KMS request, including its retries.
const kmsTimeout = 30 * time.Second

// KMS returns the address and the signing function of a key in AWS KMS. id is the key's ID, alias or ARN.
func KMS(ctx context.Context, id string) (common.Address, Func, error) {
	ctx, cancel := context.WithTimeout(ctx, kmsTimeout)
	defer cancel()
	id = strings.TrimSpace(id)
	service, err := dialKMS(ctx, id)
	if err != nil {
		return common.Address{}, nil, err
	}
	endpoint := aws.ToString(service.Options().BaseEndpoint) // The SDK's errors quote this URL.
	public, err := eigenkms.GetECDSAPublicKey(ctx, service, id)
	if err != nil {
		return common.Address{}, nil, fmt.Errorf("get the public key from KMS (this requires a key of type "+
			"ECC_SECG_P256K1 and the permission kms:GetPublicKey): %w", markKMSOutage(httpx.ScrubError(err, endpoint)))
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
			return nil, fmt.Errorf("sign with KMS as %s (this requires the permission kms:Sign): %w", account,
				markKMSOutage(httpx.ScrubError(err, endpoint)))
		}
		return signed, check(tx, signed, chainID, account)
	}, nil
}

// dialKMS creates a client with the credentials in AWS's environment variables and profiles. It does not use
// eigensdk-go's client, which would fall back to the instance metadata service and act with whatever role it finds.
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
		return nil, errors.New("the KMS key's region is unknown: use the key's ARN, or set AWS_REGION")
	}
	if _, err := cfg.Credentials.Retrieve(ctx); err != nil {
		return nil, fmt.Errorf("no credentials for KMS; set AWS_PROFILE, or AWS_ACCESS_KEY_ID and "+
			"AWS_SECRET_ACCESS_KEY: %w", markKMSOutage(err))
	}
	return kms.NewFromConfig(cfg), nil
}
