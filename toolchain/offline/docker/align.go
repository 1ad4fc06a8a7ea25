package main

import (
	"context"
	"strings"
	"time"

	"github.com/docker/docker/client"
	"github.com/hashicorp/terraform-plugin-sdk/v2/diag"
	"github.com/hashicorp/terraform-plugin-sdk/v2/helper/retry"
	"github.com/hashicorp/terraform-plugin-sdk/v2/helper/schema"

	"github.com/terraform-providers/terraform-provider-docker/shim"
)

// alignedProvider returns terraform-provider-docker 2.23.0, adapted to match @pulumi/docker 5. It
// drops the properties that version 5 no longer has, and imitates version 5 wherever a Pulumi
// program would notice a difference. README.md lists the details.
func alignedProvider() *schema.Provider {
	p := shim.NewProvider(upstream)
	alignContainer(p.ResourcesMap["docker_container"])
	alignImage(p.ResourcesMap["docker_image"])
	alignNetwork(p.ResourcesMap["docker_network"])
	alignVolume(p.ResourcesMap["docker_volume"])
	alignGetNetwork(p.DataSourcesMap["docker_network"])
	// Accept an empty context, which selects none. CheckConfig refuses any other value.
	p.Schema["context"] = &schema.Schema{Type: schema.TypeString, Optional: true}
	connectLikeVersion5(p)
	return p
}

func alignImage(r *schema.Resource) {
	drop(r, "latest", "output", "pull_trigger")
	r.Schema["pull_triggers"].ConflictsWith = nil
	r.Schema["build"].ConflictsWith = []string{"pull_triggers"}
	// Accept the provenance option but ignore it: this provider uses the engine's built-in builder,
	// which never adds an attestation.
	r.Schema["build"].Elem.(*schema.Resource).Schema["provenance"] = &schema.Schema{Type: schema.TypeString, Optional: true}
	// use_legacy_builder selects the engine's built-in builder, which this provider always uses. The
	// option only changes how the Dockerfile is found (see edits.ts).
	r.Schema["build"].Elem.(*schema.Resource).Schema["use_legacy_builder"] = &schema.Schema{Type: schema.TypeBool, Optional: true}
}

func alignVolume(r *schema.Resource) {
	read := r.ReadContext
	r.ReadContext = func(ctx context.Context, d *schema.ResourceData, meta any) diag.Diagnostics {
		if _, err := shim.Client(meta).VolumeInspect(ctx, d.Id()); client.IsErrNotFound(err) {
			d.SetId("")
			return nil
		}
		return read(ctx, d, meta)
	}
	r.DeleteContext = func(ctx context.Context, d *schema.ResourceData, meta any) diag.Diagnostics {
		return remove(ctx, "volume is in use", func() error {
			return shim.Client(meta).VolumeRemove(ctx, d.Id(), true)
		})
	}
}

func drop(r *schema.Resource, names ...string) {
	for _, name := range names {
		delete(r.Schema, name)
	}
}

// removalPatience is how long to retry the removal of a network or volume that is still in use.
// terraform-provider-docker 2.23.0 waits equally long, but polls only every five seconds.
const removalPatience = 30 * time.Second

// remove retries a removal while the engine reports that the object is in use. An object that no
// longer exists counts as removed. At the deadline, remove returns a timeout error instead of the
// engine's error, as the official provider does.
func remove(ctx context.Context, busy string, attempt func() error) diag.Diagnostics {
	for deadline := time.Now().Add(removalPatience); ; {
		err := attempt()
		switch {
		case err == nil || client.IsErrNotFound(err):
			return nil
		case !strings.Contains(err.Error(), busy):
			return diag.FromErr(err)
		case time.Now().After(deadline):
			return diag.FromErr(&retry.TimeoutError{ExpectedState: []string{"removed"}, Timeout: removalPatience})
		}
		if err := sleep(ctx, 200*time.Millisecond); err != nil {
			return diag.FromErr(err)
		}
	}
}

func sleep(ctx context.Context, pause time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(pause):
		return nil
	}
}

func set(d *schema.ResourceData, values map[string]any) diag.Diagnostics {
	for name, value := range values {
		if err := d.Set(name, value); err != nil {
			return diag.FromErr(err)
		}
	}
	return nil
}
