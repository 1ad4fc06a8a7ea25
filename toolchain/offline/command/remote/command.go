package remote

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	p "github.com/pulumi/pulumi-go-provider"
	"github.com/pulumi/pulumi-go-provider/infer"
	"github.com/pulumi/pulumi/sdk/v3/go/common/resource"

	"dockernet/offline/command/common"
)

// Logging selects which of a command's output streams are written to Pulumi's log.
type Logging string

// Values lists the allowed values, which makes Logging an enum in the provider's schema.
func (Logging) Values() []infer.EnumValue[Logging] { return common.LogLevels[Logging]() }

// Command is the resource command:remote:Command.
type Command struct{}

// CommandInputs are the inputs of command:remote:Command.
type CommandInputs struct {
	common.LifecycleInputs
	common.ProcessInputs
	Logging    *Logging    `pulumi:"logging,optional"`
	Connection *Connection `pulumi:"connection" provider:"secret"`
}

// CommandOutputs are the outputs of command:remote:Command.
type CommandOutputs struct {
	CommandInputs
	common.Outputs
}

// Create runs the create command. If no create command is set, no SSH connection is opened.
func (Command) Create(
	ctx context.Context, req infer.CreateRequest[CommandInputs],
) (infer.CreateResponse[CommandOutputs], error) {
	state := CommandOutputs{CommandInputs: req.Inputs}
	id, err := resource.NewUniqueHex(req.Name, 8, 0)
	if err == nil && req.Inputs.Create != nil && !req.DryRun {
		err = state.run(ctx, *req.Inputs.Create)
	}
	return infer.CreateResponse[CommandOutputs]{ID: id, Output: state}, err
}

// Update runs the update command, or the create command if no update command is set. A change of
// any input causes an update, even of the connection or the delete command. Only a change of
// triggers replaces the resource.
func (Command) Update(
	ctx context.Context, req infer.UpdateRequest[CommandInputs, CommandOutputs],
) (infer.UpdateResponse[CommandOutputs], error) {
	state := CommandOutputs{CommandInputs: req.Inputs, Outputs: req.State.Outputs}
	var err error
	if command := req.Inputs.OnUpdate(); command != nil && !req.DryRun {
		err = state.run(ctx, *command)
	}
	return infer.UpdateResponse[CommandOutputs]{Output: state}, err
}

// Delete runs the delete command, if one is set, using the connection settings that the last create
// or update recorded in the Pulumi state.
func (Command) Delete(ctx context.Context, req infer.DeleteRequest[CommandOutputs]) (infer.DeleteResponse, error) {
	var err error
	if command := req.State.Delete; command != nil {
		err = req.State.run(ctx, *command)
	}
	return infer.DeleteResponse{}, err
}

// run executes the command over SSH and overwrites the outputs. As in the official provider, a
// command that has started ignores ctx: a cancelled update waits for the command and records its
// output.
func (c *CommandOutputs) run(ctx context.Context, command string) error {
	client, err := c.Connection.Dial(ctx)
	if err != nil {
		return err
	}
	defer client.Close()
	session, err := client.NewSession()
	if err != nil {
		return err
	}
	defer session.Close()

	for _, name := range slices.Sorted(maps.Keys(c.Environment)) {
		if err := session.Setenv(name, c.Environment[name]); err != nil {
			p.GetLogger(ctx).Error(refused(name))
			return fmt.Errorf("could not set environment variable %q: %w", name, err)
		}
	}
	for name, value := range c.PreviousOutput(c.Outputs) {
		if err := session.Setenv(name, value); err != nil {
			p.GetLogger(ctx).Warning(refused(name)) // Only warn: the user did not set the variable.
		}
	}
	if c.Stdin != nil {
		session.Stdin = strings.NewReader(*c.Stdin)
	}
	recorder := common.Record(ctx, c.Logging)
	session.Stdout, session.Stderr = recorder.Stdout(), recorder.Stderr()
	c.Outputs, err = recorder.Finish(command, session.Run(command))
	return err
}

func refused(variable string) string {
	return fmt.Sprintf("Unable to set '%s'. This only works if your SSH server is configured to accept "+
		"these variables via AcceptEnv. Alternatively, if a Bash-like shell runs the command on the remote host, "+
		"you could prefix the command itself with the variables in the form 'VAR=value command'", variable)
}
