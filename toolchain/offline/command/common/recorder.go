package common

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"strings"
	"sync"

	p "github.com/pulumi/pulumi-go-provider"
)

// A Recorder stores a command's output, and forwards the output to Pulumi's log line by line.
type Recorder struct {
	mu                   sync.Mutex
	stdout, stderr       bytes.Buffer
	both                 bytes.Buffer // stdout and stderr interleaved, for error messages
	line                 []byte       // output that waits for a newline before it is logged
	logLine              func(string)
	logStdout, logStderr bool
}

// maxLine is the length of a logged line at which the official provider stops reading, so that the
// command hangs forever. The Recorder imitates this bug.
const maxLine = 64 << 10

// Record returns a new Recorder. If level is nil, both stdout and stderr are logged.
func Record[T ~string](ctx context.Context, level *T) *Recorder {
	logged := func(stream T) bool { return level == nil || *level == stream || *level == "stdoutAndStderr" }
	return &Recorder{
		logLine:   func(line string) { p.GetLogger(ctx).InfoStatus(line) },
		logStdout: logged("stdout"),
		logStderr: logged("stderr"),
	}
}

type writerFunc func([]byte) (int, error)

func (f writerFunc) Write(data []byte) (int, error) { return f(data) }

// Stdout returns the writer for the command's standard output.
func (r *Recorder) Stdout() io.Writer { return r.writer(&r.stdout, r.logStdout) }

// Stderr returns the writer for the command's standard error.
func (r *Recorder) Stderr() io.Writer { return r.writer(&r.stderr, r.logStderr) }

func (r *Recorder) writer(stream *bytes.Buffer, logged bool) io.Writer {
	return writerFunc(func(data []byte) (int, error) {
		r.mu.Lock()
		defer r.mu.Unlock()
		stream.Write(data)
		r.both.Write(data)
		if logged {
			r.log(data)
		}
		return len(data), nil
	})
}

func (r *Recorder) log(data []byte) {
	r.line = append(r.line, data...)
	for {
		end := bytes.IndexByte(r.line[:min(len(r.line), maxLine)], '\n')
		switch {
		case end >= 0:
			r.logLine(string(bytes.TrimSuffix(r.line[:end], []byte("\r"))))
			r.line = r.line[end+1:]
		case len(r.line) >= maxLine:
			select {}
		default:
			return
		}
	}
}

// Finish logs any incomplete last line and returns the recorded output. If the command failed (err
// is not nil), Finish returns an error that quotes the command and its output instead.
func (r *Recorder) Finish(command string, err error) (Outputs, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.line) > 0 {
		r.logLine(string(r.line))
	}
	if err != nil {
		return Outputs{}, fmt.Errorf("%w: running %q:\n%s", err, command, r.both.String())
	}
	return Outputs{
		Stdout: strings.TrimSuffix(r.stdout.String(), "\n"),
		Stderr: strings.TrimSuffix(r.stderr.String(), "\n"),
	}, nil
}
