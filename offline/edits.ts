/**
 * A change of one file: a pattern and what replaces each match. Without a pattern the file is
 * removed.
 */
export type Edit = readonly [file: string, pattern?: RegExp, replacement?: string];

/** Every line that has a match. */
const lines = (pattern: RegExp): RegExp => new RegExp(`^.*(${pattern.source}).*\n`, "gm");
/** The block that begins with a match, up to the closing brace at the same indentation. */
const block = (head: RegExp): RegExp =>
  new RegExp(`^(\t*)(?:${head.source}).*\\{\n[^]*?^\\1\\}\n`, "gm");
const refusal = (scheme: string): string =>
  `return nil, fmt.Errorf("this Pulumi CLI was built without %s://; put an official CLI on PATH and run npm run setup", ${scheme})\n`;
const isCloud = (url: string): string =>
  ["s3", "gs", "azblob"].map((name) => `${url}.Scheme == "${name}"`).join(" || ");
const CONTAINERS = "internal/provider/resource_docker_container_funcs.go";
const RECORD = `return RecordContainer(d, container)
}
var ErrUnhealthy = errContainerFailedToBeInHealthyState
func RecordContainer(d *schema.ResourceData, container types.ContainerJSON) diag.Diagnostics {
var err error`;

/**
 * What is changed in a copy of each dependency before the build. A pattern without a match fails
 * it. An edit leaves something out or brings a result closer to the official program's; none may
 * improve on it, or the tests would pass where users fail.
 */
export const EDITS: Readonly<Record<string, readonly Edit[]>> = {
  // Clients of clouds are half of the CLI's source, and a machine that has to build it reaches
  // none.
  "github.com/pulumi/pulumi/pkg/v3": [
    [
      "backend/diy/backend.go",
      block(/if p\.Scheme == gcsblob/),
      `if ${isCloud("p")} {\n${refusal("p.Scheme")}}\n`,
    ],
    ["backend/diy/backend.go", block(/if p\.Scheme == azureblob/)],
    ["backend/diy/backend.go", lines(/\/(azureblob|gcsblob|s3blob|authhelpers)"/)],
    ["backend/diy/backend.go", /ValidBucketScheme\(u\.Scheme\)/g, `$& || ${isCloud("u")}`],
    ["backend/diy/bucket.go", block(/func fixupS3CopySource|if asFunc\(&input\)/)],
    ["backend/diy/bucket.go", lines(/awss3|"net\/url"/)],
    ["secrets/cloud/manager.go", block(/switch u\.Scheme/), refusal("u.Scheme")],
    ["secrets/cloud/manager.go", lines(/"gocloud\.dev\/secrets\/|cloudkms\/v1"|authhelpers"/)],
    [
      "operations/resources.go",
      lines(/case "(cloud|aws|gcp)":|return (Cloud|AWS|GCP)OperationsProvider/),
    ],
    ["operations/operations_aws.go"],
    ["operations/operations_cloud_aws.go"],
    ["operations/operations_gcp.go"],
    // Commands that only talk to Pulumi Cloud, and the viewer of traces.
    [
      "cmd/pulumi/pulumi.go",
      lines(
        /\/pulumi\/(cloud|env|insights|neo|org|trace)"|\t(cloud|cmdEnv|insights|neo|org|trace)\.New\w+Cmd/,
      ),
    ],
    ...["cmd.go", "exit_codes.go"].flatMap((name): Edit[] => [
      [`cmd/pulumi/cmd/${name}`, block(/if errors\.As\(err, &apiErr\)/)],
      [`cmd/pulumi/cmd/${name}`, lines(/\/pulumi\/cloud"|cloud\.APIError/)],
    ]),
    // Of `pulumi env`, too: every start of the CLI would load their lexers and a second list of
    // passwords.
    ["cmd/esc/cli/env_get.go", /theme := style\.Chroma[^}]*/g, "return nil\n"],
    ["cmd/esc/cli/env_get.go", lines(/chroma\/v2\//)],
    ["cmd/esc/cli/env_set.go", /ccojocar/g, "nbutton23"],
  ],
  "github.com/terraform-providers/terraform-provider-docker": [
    // It logs every image of the engine, which version 5 does not.
    [
      "internal/provider/resource_docker_image_funcs.go",
      block(/for id := range data\.DockerImages/),
    ],
    // Its read waits, and removes a container that has stopped. The rest of it becomes a function,
    // and create ends without it.
    [CONTAINERS, /^\tif !container\.State\.Running \{\n\t\td\.Set\("exit_code"/gm, `${RECORD}\n$&`],
    [CONTAINERS, /^\treturn resourceDockerContainerRead\(ctx, d, meta\)/gm, "return nil"],
    // docker/connect.go decides when the engine is contacted.
    ["internal/provider/provider.go", /_, err = client\.Ping\(ctx\)/g, ""],
  ],
};
