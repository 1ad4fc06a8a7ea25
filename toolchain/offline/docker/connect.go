package main

import (
	"context"
	"strings"
	"sync"

	"github.com/hashicorp/terraform-plugin-sdk/v2/diag"
	"github.com/hashicorp/terraform-plugin-sdk/v2/helper/schema"

	"github.com/terraform-providers/terraform-provider-docker/shim"
)

type operation = func(context.Context, *schema.ResourceData, any) diag.Diagnostics

// connectLikeVersion5 makes the provider contact an ssh:// engine only at the first operation, and
// any other engine when the provider is configured, as @pulumi/docker 5 does.
// terraform-provider-docker 2.23.0 contacts every engine immediately, so a preview would fail while
// a remote host is down.
func connectLikeVersion5(p *schema.Provider) {
	var lock sync.Mutex
	isConnected := false
	connect := func(ctx context.Context, meta any) diag.Diagnostics {
		lock.Lock()
		defer lock.Unlock()
		if isConnected {
			return nil
		}
		engine := shim.Client(meta)
		if _, err := engine.Ping(ctx); err != nil {
			return diag.Errorf("Error pinging Docker server: %s", err)
		}
		isConnected = true
		return diag.FromErr(raiseAPI(ctx, engine))
	}
	configure := p.ConfigureContextFunc
	p.ConfigureContextFunc = func(ctx context.Context, d *schema.ResourceData) (any, diag.Diagnostics) {
		meta, diags := configure(ctx, d)
		if diags.HasError() || strings.HasPrefix(d.Get("host").(string), "ssh://") {
			return meta, diags
		}
		return meta, connect(ctx, meta)
	}
	connected := func(act operation) operation {
		if act == nil {
			return nil
		}
		return func(ctx context.Context, d *schema.ResourceData, meta any) diag.Diagnostics {
			if diags := connect(ctx, meta); diags.HasError() {
				return diags
			}
			return act(ctx, d, meta)
		}
	}
	for _, all := range []map[string]*schema.Resource{p.ResourcesMap, p.DataSourcesMap} {
		for _, r := range all {
			r.CreateContext, r.ReadContext = connected(r.CreateContext), connected(r.ReadContext)
			r.UpdateContext, r.DeleteContext = connected(r.UpdateContext), connected(r.DeleteContext)
		}
	}
}
