package common

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"
)

func recording(level string) (*Recorder, *[]string) {
	recorder := Record(context.Background(), &level)
	lines := &[]string{}
	recorder.logLine = func(line string) { *lines = append(*lines, line) }
	return recorder, lines
}

func TestRecorderKeepsBothStreamsWhateverIsLogged(t *testing.T) {
	logged := map[string][]string{
		"stdoutAndStderr": {"one", "two", "", "three"},
		"stdout":          {"one", "", "three"},
		"stderr":          {"two"},
		"none":            {},
	}
	for level, want := range logged {
		recorder, lines := recording(level)
		for _, part := range []string{"o", "ne\r\n"} {
			fmt.Fprint(recorder.Stdout(), part)
		}
		fmt.Fprint(recorder.Stderr(), "two\n")
		fmt.Fprint(recorder.Stdout(), "\nthree")
		out, err := recorder.Finish("true", nil)
		if err != nil || out != (Outputs{Stdout: "one\r\n\nthree", Stderr: "two"}) {
			t.Errorf("%s: %q, %v", level, out, err)
		}
		if !reflect.DeepEqual(*lines, want) {
			t.Errorf("%s: logged %q, want %q", level, *lines, want)
		}
	}
}

func TestRecorderHangsOnALongLineOnlyIfItIsLogged(t *testing.T) {
	long := strings.Repeat("x", 2*maxLine)
	quiet, _ := recording("none")
	fmt.Fprint(quiet.Stdout(), long)
	if out, err := quiet.Finish("true", nil); err != nil || out.Stdout != long {
		t.Errorf("%d bytes, %v", len(out.Stdout), err)
	}
	logging, _ := recording("stdout")
	written := make(chan struct{})
	go func() {
		fmt.Fprint(logging.Stdout(), long)
		close(written)
	}()
	select {
	case <-written:
		t.Error("the write has ended")
	case <-time.After(100 * time.Millisecond):
	}
}

func TestFailureNamesCommandAndOutput(t *testing.T) {
	recorder, _ := recording("none")
	fmt.Fprintln(recorder.Stdout(), "half done")
	fmt.Fprintln(recorder.Stderr(), "disk full")
	cause := errors.New("exit status 1")
	_, err := recorder.Finish("dd", cause)
	if !errors.Is(err, cause) || err.Error() != "exit status 1: running \"dd\":\nhalf done\ndisk full\n" {
		t.Error(err)
	}
}

func TestPreviousOutput(t *testing.T) {
	no := false
	last := Outputs{Stdout: "a"}
	want := map[string]string{"PULUMI_COMMAND_STDOUT": "a"}
	if got := (ProcessInputs{}).PreviousOutput(last); !reflect.DeepEqual(got, want) {
		t.Error(got)
	}
	if got := (ProcessInputs{AddPreviousOutputInEnv: &no}).PreviousOutput(last); len(got) != 0 {
		t.Error(got)
	}
}
