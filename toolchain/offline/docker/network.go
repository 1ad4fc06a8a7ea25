package main

import (
	"context"
	"maps"
	"slices"

	"github.com/docker/docker/api/types"
	"github.com/docker/docker/api/types/network"
	"github.com/hashicorp/terraform-plugin-sdk/v2/diag"
	"github.com/hashicorp/terraform-plugin-sdk/v2/helper/schema"

	"github.com/terraform-providers/terraform-provider-docker/shim"
)

// alignNetwork replaces the create, read and delete functions for networks, because version 2.23.0
// sleeps two seconds before each inspection. Like the official provider, the replacements treat any
// failed inspection as a deleted network.
func alignNetwork(r *schema.Resource) {
	drop(r, "check_duplicate")
	r.CreateContext, r.ReadContext, r.DeleteContext = createNetwork, readNetwork, deleteNetwork
}

func createNetwork(ctx context.Context, d *schema.ResourceData, meta any) diag.Diagnostics {
	request := types.NetworkCreate{
		CheckDuplicate: true, // Docker before 25 would otherwise allow duplicate network names.
		Driver:         d.Get("driver").(string),
		Internal:       d.Get("internal").(bool),
		Attachable:     d.Get("attachable").(bool),
		Ingress:        d.Get("ingress").(bool),
		EnableIPv6:     d.Get("ipv6").(bool),
		Options:        stringMap(d.Get("options")),
		Labels:         map[string]string{},
		IPAM:           &network.IPAM{Driver: d.Get("ipam_driver").(string)},
	}
	for _, label := range d.Get("labels").(*schema.Set).List() {
		pair := label.(map[string]any)
		request.Labels[pair["label"].(string)] = pair["value"].(string)
	}
	for _, config := range d.Get("ipam_config").(*schema.Set).List() {
		pool := config.(map[string]any)
		request.IPAM.Config = append(request.IPAM.Config, network.IPAMConfig{
			Subnet:     pool["subnet"].(string),
			IPRange:    pool["ip_range"].(string),
			Gateway:    pool["gateway"].(string),
			AuxAddress: stringMap(pool["aux_address"]),
		})
	}
	made, err := shim.Client(meta).NetworkCreate(ctx, d.Get("name").(string), request)
	if err != nil {
		return diag.Errorf("Unable to create network: %s", err)
	}
	d.SetId(made.ID)
	return readNetwork(ctx, d, meta)
}

func readNetwork(ctx context.Context, d *schema.ResourceData, meta any) diag.Diagnostics {
	found, err := shim.Client(meta).NetworkInspect(ctx, d.Id(), types.NetworkInspectOptions{})
	if err != nil {
		d.SetId("")
		return nil
	}
	labels, pools := []any{}, []any{}
	for label, value := range found.Labels {
		labels = append(labels, map[string]any{"label": label, "value": value})
	}
	for _, pool := range found.IPAM.Config {
		pools = append(pools, map[string]any{"subnet": pool.Subnet, "ip_range": pool.IPRange,
			"gateway": pool.Gateway, "aux_address": pool.AuxAddress})
	}
	return set(d, map[string]any{
		"name": found.Name, "labels": labels, "driver": found.Driver, "internal": found.Internal,
		"attachable": found.Attachable, "ingress": found.Ingress, "ipv6": found.EnableIPv6,
		"ipam_driver": found.IPAM.Driver, "ipam_config": pools, "options": found.Options, "scope": found.Scope,
	})
}

func deleteNetwork(ctx context.Context, d *schema.ResourceData, meta any) diag.Diagnostics {
	return remove(ctx, "has active endpoints", func() error {
		if _, err := shim.Client(meta).NetworkInspect(ctx, d.Id(), types.NetworkInspectOptions{}); err != nil {
			return nil
		}
		return shim.Client(meta).NetworkRemove(ctx, d.Id())
	})
}

// alignGetNetwork adds the list of a network's containers to the result of getNetwork.
func alignGetNetwork(r *schema.Resource) {
	member := map[string]*schema.Schema{}
	for _, name := range []string{"container_id", "name", "endpoint_id", "mac_address", "ipv4_address", "ipv6_address"} {
		member[name] = &schema.Schema{Type: schema.TypeString, Computed: true}
	}
	r.Schema["containers"] = &schema.Schema{Type: schema.TypeList, Computed: true, Elem: &schema.Resource{Schema: member}}
	read := r.ReadContext
	r.ReadContext = func(ctx context.Context, d *schema.ResourceData, meta any) diag.Diagnostics {
		if diags := read(ctx, d, meta); diags.HasError() {
			return diags
		}
		found, err := shim.Client(meta).NetworkInspect(ctx, d.Id(), types.NetworkInspectOptions{})
		if err != nil {
			return diag.FromErr(err)
		}
		members := []any{}
		for _, id := range slices.Sorted(maps.Keys(found.Containers)) {
			one := found.Containers[id]
			members = append(members, map[string]any{
				"container_id": id, "name": one.Name, "endpoint_id": one.EndpointID,
				"mac_address": one.MacAddress, "ipv4_address": one.IPv4Address, "ipv6_address": one.IPv6Address,
			})
		}
		return set(d, map[string]any{"containers": members})
	}
}

func stringMap(value any) map[string]string {
	out := map[string]string{}
	for key, one := range value.(map[string]any) {
		out[key] = one.(string)
	}
	return out
}
