package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/big"
	"strconv"
	"strings"
	"time"

	"github.com/docker/docker/api/types"
	engineapi "github.com/docker/docker/api/types/container"
	"github.com/docker/docker/client"
	"github.com/docker/docker/pkg/stdcopy"
	"github.com/hashicorp/terraform-plugin-sdk/v2/diag"
	"github.com/hashicorp/terraform-plugin-sdk/v2/helper/schema"

	"github.com/terraform-providers/terraform-provider-docker/shim"
)

func alignContainer(r *schema.Resource) {
	drop(r, "links", "networks", "network_alias", "ip_address", "ip_prefix_length", "gateway")
	mode := r.Schema["network_mode"]
	mode.Default, mode.DiffSuppressFunc = "bridge", nil
	test := r.Schema["healthcheck"].Elem.(*schema.Resource).Schema["test"]
	test.Required, test.Optional = false, true
	r.Schema["network_data"].Elem.(*schema.Resource).Schema["mac_address"] = &schema.Schema{Type: schema.TypeString, Computed: true}
	r.Schema["cpus"] = &schema.Schema{Type: schema.TypeString, Optional: true, ForceNew: true}
	r.Schema["volumes"].Elem.(*schema.Resource).Schema["selinux_relabel"] = &schema.Schema{Type: schema.TypeString, Optional: true, ForceNew: true}
	c := container{r.CreateContext, r.UpdateContext, r.DeleteContext}
	r.CreateContext, r.ReadContext, r.UpdateContext, r.DeleteContext = c.create, c.read, c.update, c.delete
}

// container holds the original functions of terraform-provider-docker 2.23.0, which its methods
// wrap.
type container struct {
	upstreamCreate schema.CreateContextFunc
	upstreamUpdate schema.UpdateContextFunc
	upstreamDelete schema.DeleteContextFunc
}

// create creates the container and waits for it to become healthy. The upstream wait is disabled,
// because version 2.23.0 crashes if the container has no health check or is removed during the
// wait. A container that fails to start stays on the engine, and is recorded as failed in the
// Pulumi state.
func (c container) create(ctx context.Context, d *schema.ResourceData, meta any) diag.Diagnostics {
	engine, wait := shim.Client(meta), d.Get("wait").(bool)
	d.Set("wait", false)
	d.Set("capabilities", prefixed(d.Get("capabilities").(*schema.Set)))
	diags := c.upstreamCreate(ctx, d, meta)
	d.Set("wait", wait)
	if diags.HasError() {
		return diags
	}
	if err := limitProcessors(ctx, d, engine); err != nil {
		return diag.FromErr(err)
	}
	if wait && d.Get("start").(bool) {
		if err := awaitHealth(ctx, d, engine); err != nil {
			return diag.FromErr(err)
		}
	}
	if err := recordOutput(ctx, d, engine); err != nil {
		return diag.FromErr(err)
	}
	return c.read(ctx, d, meta)
}

// prefixed adds the CAP_ prefix to capability names, as the official provider's Docker client does.
// NET_ADMIN is therefore read back as CAP_NET_ADMIN.
func prefixed(capabilities *schema.Set) []any {
	blocks := []any{}
	for _, given := range capabilities.List() {
		block := map[string]any{}
		for key, names := range given.(map[string]any) {
			all := []any{}
			for _, name := range names.(*schema.Set).List() {
				full := strings.ToUpper(name.(string))
				if full != "ALL" {
					full = "CAP_" + strings.TrimPrefix(full, "CAP_")
				}
				all = append(all, full)
			}
			block[key] = schema.NewSet(schema.HashString, all)
		}
		blocks = append(blocks, block)
	}
	return blocks
}

// limitProcessors applies the cpus limit to a new container, because terraform-provider-docker
// 2.23.0 has no cpus property.
func limitProcessors(ctx context.Context, d *schema.ResourceData, engine *client.Client) error {
	cpus := d.Get("cpus").(string)
	if cpus == "" {
		return nil
	}
	count, ok := new(big.Rat).SetString(cpus)
	if !ok {
		return fmt.Errorf("cpus: expected a number, got %q", cpus)
	}
	nano, _ := count.Mul(count, big.NewRat(1e9, 1)).Float64()
	_, err := engine.ContainerUpdate(ctx, d.Id(), engineapi.UpdateConfig{Resources: engineapi.Resources{NanoCPUs: int64(nano)}})
	return err
}

// awaitHealth waits until the container is healthy. Like the official provider, it waits for the
// full timeout even if the container has exited, and its error gives no reason.
func awaitHealth(ctx context.Context, d *schema.ResourceData, engine *client.Client) error {
	for deadline := time.Now().Add(time.Duration(d.Get("wait_timeout").(int)) * time.Second); ; {
		found, err := engine.ContainerInspect(ctx, d.Id())
		switch {
		case err != nil:
			return err
		case found.State.Health == nil:
			return errors.New("wait: neither the container nor its image has a healthcheck")
		case found.State.Health.Status == types.Healthy:
			return nil
		case time.Now().After(deadline):
			return shim.ErrUnhealthy
		}
		if err := sleep(ctx, 200*time.Millisecond); err != nil {
			return err
		}
	}
}

// recordOutput reads an attached container's logs again, because terraform-provider-docker 2.23.0
// leaves Docker's binary stream headers in container_logs.
func recordOutput(ctx context.Context, d *schema.ResourceData, engine *client.Client) error {
	if d.Get("container_logs").(string) == "" || d.Get("tty").(bool) || d.Get("rm").(bool) {
		return nil
	}
	logs, err := engine.ContainerLogs(ctx, d.Id(), types.ContainerLogsOptions{ShowStdout: true, ShowStderr: true})
	if err != nil {
		return err
	}
	defer logs.Close()
	var text bytes.Buffer
	if _, err := stdcopy.StdCopy(&text, &text, logs); err != nil {
		return err
	}
	return d.Set("container_logs", text.String())
}

// readIfSet lists the container properties that the official provider reads back from the engine
// only if the Pulumi state already has a value for them.
var readIfSet = []string{"log_opts", "pid_mode", "ports", "ulimit"}

// read refreshes a container's state. It reports a stopped container as must_run = false, so the
// next update starts the container, whereas version 2.23.0 would remove it. A stopped container
// loses its ports and addresses in the Pulumi state.
func (c container) read(ctx context.Context, d *schema.ResourceData, meta any) diag.Diagnostics {
	found, err := shim.Client(meta).ContainerInspect(ctx, d.Id())
	if client.IsErrNotFound(err) {
		d.SetId("")
		return nil
	}
	if err != nil {
		return diag.Errorf("Unable to inspect container: %s", err)
	}
	// Keep the devices as declared, because the engine fills in defaults for omitted device fields.
	values := map[string]any{"network_data": networkData(found), "devices": d.Get("devices")}
	for _, name := range readIfSet {
		if _, isSet := d.GetOk(name); !isSet {
			values[name] = nil
		}
	}
	if !found.State.Running {
		if !d.Get("must_run").(bool) {
			values["ports"] = d.Get("ports")
		}
		values["must_run"] = false
	}
	if !strings.HasPrefix(d.Get("image").(string), "sha256:") { // Keep an image name, not its ID.
		values["image"] = found.Config.Image
	}
	if nano := found.HostConfig.NanoCPUs; nano > 0 {
		values["cpus"] = withFraction(float64(nano) / 1e9)
	}
	if diags := shim.RecordContainer(d, found); diags.HasError() {
		return diags
	}
	return set(d, values)
}

func withFraction(number float64) string {
	text := strconv.FormatFloat(number, 'f', -1, 64)
	if !strings.Contains(text, ".") {
		text += ".0"
	}
	return text
}

// networkData lists the container's networks in random order, like the official provider. It
// includes the MAC address, which terraform-provider-docker 2.23.0 omits.
func networkData(found types.ContainerJSON) []any {
	all := []any{}
	for name, one := range found.NetworkSettings.Networks {
		all = append(all, map[string]any{
			"network_name": name, "mac_address": one.MacAddress,
			"ip_address": one.IPAddress, "ip_prefix_length": one.IPPrefixLen, "gateway": one.Gateway,
			"global_ipv6_address": one.GlobalIPv6Address, "global_ipv6_prefix_length": one.GlobalIPv6PrefixLen,
			"ipv6_gateway": one.IPv6Gateway,
		})
	}
	return all
}

// update starts a stopped container before it applies other changes. It does not inspect the
// container afterwards, so the Pulumi state has no IP address until the next refresh.
func (c container) update(ctx context.Context, d *schema.ResourceData, meta any) diag.Diagnostics {
	if d.HasChange("must_run") && d.Get("must_run").(bool) && d.Get("start").(bool) {
		if err := shim.Client(meta).ContainerStart(ctx, d.Id(), types.ContainerStartOptions{}); err != nil {
			return diag.Errorf("Unable to start container: %s", err)
		}
	}
	return c.upstreamUpdate(ctx, d, meta)
}

func (c container) delete(ctx context.Context, d *schema.ResourceData, meta any) diag.Diagnostics {
	diags := c.upstreamDelete(ctx, d, meta)
	for _, one := range diags {
		// Compare case-insensitively, because Podman reports "no such container" in lower case.
		if strings.Contains(strings.ToLower(one.Summary), "no such container") {
			d.SetId("")
			return nil
		}
	}
	return diags
}
