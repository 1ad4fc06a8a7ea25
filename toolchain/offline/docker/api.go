package main

import (
	"context"
	"regexp"

	"github.com/docker/docker/api/types/versions"
	"github.com/docker/docker/client"
)

// newestAPI is the newest Docker API version that this provider's requests were tested with. By
// default the Go client uses at most version 1.41, which an engine may reject as too old. Docker
// 29.0 does, and so does any engine with a higher "min-api-version".
const newestAPI = "1.44"

var tooOld = regexp.MustCompile(`Minimum supported API version is (\d+\.\d+)`)

// raiseAPI switches the client to the engine's minimum API version if the engine rejects the
// client's version as too old.
func raiseAPI(ctx context.Context, engine *client.Client) error {
	if _, err := engine.ServerVersion(ctx); err != nil {
		if least := leastAPI(err); least != "" {
			return client.WithVersion(least)(engine)
		}
	}
	return nil
}

// leastAPI extracts the engine's minimum API version from a "client version is too old" error. It
// returns "" for any other error, and for a version above newestAPI, so that the user sees the
// engine's error.
func leastAPI(refusal error) string {
	said := tooOld.FindStringSubmatch(refusal.Error())
	if said == nil || versions.GreaterThan(said[1], newestAPI) {
		return ""
	}
	return said[1]
}
