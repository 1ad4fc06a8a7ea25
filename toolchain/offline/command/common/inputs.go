// Package common holds the inputs and the output recording that local and remote commands share.
package common

import (
	"github.com/pulumi/pulumi-go-provider/infer"
)

// LifecycleInputs are the commands to run when the resource is created, updated or deleted, and the
// triggers that replace the resource.
type LifecycleInputs struct {
	Triggers *[]any  `pulumi:"triggers,optional" provider:"replaceOnChanges"`
	Create   *string `pulumi:"create,optional"`
	Update   *string `pulumi:"update,optional"`
	Delete   *string `pulumi:"delete,optional"`
}

// OnUpdate returns the command that an update runs: the update command, otherwise the create
// command, or nil if neither is set.
func (in LifecycleInputs) OnUpdate() *string {
	if in.Update != nil {
		return in.Update
	}
	return in.Create
}

// ProcessInputs configure the environment variables and standard input of every run of a command.
type ProcessInputs struct {
	Environment            map[string]string `pulumi:"environment,optional"`
	Stdin                  *string           `pulumi:"stdin,optional"`
	AddPreviousOutputInEnv *bool             `pulumi:"addPreviousOutputInEnv,optional"`
}

// Outputs hold the stdout and stderr of the last create or update, without the final newline.
type Outputs struct {
	Stdout string `pulumi:"stdout"`
	Stderr string `pulumi:"stderr"`
}

// PreviousOutput returns the environment variables that pass the previous command's stdout and
// stderr to the next command.
func (in ProcessInputs) PreviousOutput(last Outputs) map[string]string {
	env := map[string]string{}
	if in.AddPreviousOutputInEnv != nil && !*in.AddPreviousOutputInEnv {
		return env
	}
	if last.Stdout != "" {
		env["PULUMI_COMMAND_STDOUT"] = last.Stdout
	}
	if last.Stderr != "" {
		env["PULUMI_COMMAND_STDERR"] = last.Stderr
	}
	return env
}

// LogLevels returns the values of a Logging enum. The local and remote packages each define a
// Logging type, because the schema token (command:local:Logging, command:remote:Logging) is derived
// from the Go package's name.
func LogLevels[T ~string]() []infer.EnumValue[T] {
	return []infer.EnumValue[T]{
		{Name: "stdout", Value: "stdout", Description: "Capture stdout in logs but not stderr"},
		{Name: "stderr", Value: "stderr", Description: "Capture stderr in logs but not stdout"},
		{Name: "stdoutAndStderr", Value: "stdoutAndStderr", Description: "Capture stdout and stderr in logs"},
		{Name: "none", Value: "none", Description: "Capture no logs"},
	}
}
