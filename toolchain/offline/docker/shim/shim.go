// Package shim gives access to the Terraform provider's internal package. Go allows that import
// because the shim's module path is below the provider's module path.
package shim

import (
	"github.com/docker/docker/client"
	"github.com/hashicorp/terraform-plugin-sdk/v2/helper/schema"

	"github.com/terraform-providers/terraform-provider-docker/internal/provider"
)

// NewProvider returns a new instance of the Terraform provider, which the caller may modify.
func NewProvider(version string) *schema.Provider { return provider.New(version)() }

// Client returns the Docker client from the meta value that the provider passes to its resources.
func Client(meta any) *client.Client { return meta.(*provider.ProviderConfig).DockerClient }

// RecordContainer copies the result of a container inspection into the resource's state. The
// function is patched into the Terraform provider by offline/edits.ts.
var RecordContainer = provider.RecordContainer

// ErrUnhealthy is the error for a container that does not become healthy before the timeout.
var ErrUnhealthy = provider.ErrUnhealthy
