// Command pulumi-resource-command is the stand-in for Pulumi's command provider, for machines that
// can reach only package registries.
//
// The Go module proxy does not serve pulumi-command 1.2.1, so this program reimplements it with the
// same type tokens, properties, defaults and life cycle. A stack works with either provider.
package main

import (
	"context"
	"fmt"
	"os"

	"github.com/pulumi/pulumi-go-provider/infer"

	"dockernet/offline/command/local"
	"dockernet/offline/command/remote"
)

const version = "1.2.1"

func main() {
	provider, err := infer.NewProviderBuilder().
		WithResources(
			infer.Resource(local.Command{}),
			infer.Resource(remote.Command{}),
			infer.Resource(remote.CopyToRemote{}),
		).
		WithFunctions(infer.Function(local.Run{})).
		Build()
	if err == nil {
		err = provider.Run(context.Background(), "command", version)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
