/** A change of one file: a pattern and what replaces each match. Without a pattern the file is removed. */
export type Edit = readonly [file: string, pattern?: RegExp, replacement?: string];

/** Every line that has a match. */
const lines = (pattern: RegExp): RegExp => new RegExp(`^.*(${pattern.source}).*\n`, "gm");
/** The block that begins with a match, up to the closing brace at the same indentation. */
const block = (head: RegExp): RegExp => new RegExp(`^(\t*)(?:${head.source}).*\\{\n[^]*?^\\1\\}\n`, "gm");
const refusal = (scheme: string): string =>
  `return nil, fmt.Errorf("this Pulumi CLI was built without %s://; put an official CLI on PATH and run npm run setup", ${scheme})\n`;
const isCloud = (url: string): string =>
  ["s3", "gs", "azblob"].map((name) => `${url}.Scheme == "${name}"`).join(" || ");
const CONTAINERS = "internal/provider/resource_docker_container_funcs.go";
const RECORD = `return RecordContainer(d, container)
}
func RecordContainer(d *schema.ResourceData, container types.ContainerJSON) diag.Diagnostics {
var err error`;
/** All steps that wait for the state to be saved share one write. None goes on before its change is written. */
const SHARED_WRITE = `waiting, changed := []mutationRequest{request}, request.mutator()
for more := true; more; {
	select {
	case next := <-mutationRequests:
		waiting, changed = append(waiting, next), next.mutator() || changed
	default:
		more = false
	}
}
if changed {`;

/** What is changed in a copy of each dependency before the build. A pattern without a match fails it. */
export const EDITS: Readonly<Record<string, readonly Edit[]>> = {
  // Clients of clouds are half of the CLI's source, and a machine that has to build it reaches none.
  "github.com/pulumi/pulumi/pkg/v3": [
    ["backend/diy/backend.go", block(/if p\.Scheme == gcsblob/), `if ${isCloud("p")} {\n${refusal("p.Scheme")}}\n`],
    ["backend/diy/backend.go", block(/if p\.Scheme == azureblob/)],
    ["backend/diy/backend.go", lines(/\/(azureblob|gcsblob|s3blob|authhelpers)"/)],
    ["backend/diy/backend.go", /ValidBucketScheme\(u\.Scheme\)/g, `$& || ${isCloud("u")}`],
    ["backend/diy/bucket.go", block(/func fixupS3CopySource|if asFunc\(&input\)/)],
    ["backend/diy/bucket.go", lines(/awss3|"net\/url"/)],
    ["secrets/cloud/manager.go", block(/switch u\.Scheme/), refusal("u.Scheme")],
    ["secrets/cloud/manager.go", lines(/"gocloud\.dev\/secrets\/|cloudkms\/v1"|authhelpers"/)],
    ["operations/resources.go", lines(/case "(cloud|aws|gcp)":|return (Cloud|AWS|GCP)OperationsProvider/)],
    ["operations/operations_aws.go"],
    ["operations/operations_cloud_aws.go"],
    ["operations/operations_gcp.go"],
    // Commands that only talk to Pulumi Cloud, and the viewer of traces.
    [
      "cmd/pulumi/pulumi.go",
      lines(/\/pulumi\/(cloud|env|insights|neo|org|trace)"|\t(cloud|cmdEnv|insights|neo|org|trace)\.New\w+Cmd/),
    ],
    ...["cmd.go", "exit_codes.go"].flatMap((name): Edit[] => [
      [`cmd/pulumi/cmd/${name}`, block(/if errors\.As\(err, &apiErr\)/)],
      [`cmd/pulumi/cmd/${name}`, lines(/\/pulumi\/cloud"|cloud\.APIError/)],
    ]),
    // Unasked, the CLI and its providers log every property of every request: a third of their time. --verbose still does.
    ["cmd/pulumi/pulumi.go", /^.*backendlogging\.StartLogging.*/gm, "if verbose > 0 {\n$&\n}"],
    [
      "cmd/pulumi/pulumi.go",
      block(/if err := cmdutil\.InitOtelReceiver/),
      'if verbose > 0 || otelTracesFlag != "" {\n$&}\n',
    ],
    ["backend/snapshot.go", /if request\.mutator\(\) \{/g, SHARED_WRITE],
    ["backend/snapshot.go", /request\.result <- err/g, "for _, request := range waiting {\n$&\n}"],
    // Of `pulumi env`, too: every start of the CLI would load their lexers and a second list of passwords.
    ["cmd/esc/cli/env_get.go", /theme := style\.Chroma[^}]*/g, "return nil\n"],
    ["cmd/esc/cli/env_get.go", lines(/chroma\/v2\//)],
    ["cmd/esc/cli/env_set.go", /ccojocar/g, "nbutton23"],
  ],
  "github.com/terraform-providers/terraform-provider-docker": [
    // It logs each container twice, and each of those 500 lines is a request to the CLI.
    [CONTAINERS, lines(/jsonObj|"encoding\/json"/)],
    ["internal/provider/resource_docker_image_funcs.go", block(/for id := range data\.DockerImages/)],
    // Its read waits, and removes a container that has stopped. The rest of it becomes a function.
    [CONTAINERS, /^\tif !container\.State\.Running \{\n\t\td\.Set\("exit_code"/gm, `${RECORD}\n$&`],
    // To read one container it lists all of them.
    [CONTAINERS, /ContainerListOptions\{All: true/g, '$&, Filters: filters.NewArgs(filters.Arg("id", ID))'],
    [CONTAINERS, /^import \(/gm, '$&\n"github.com/docker/docker/api/types/filters"'],
  ],
};
