/**
 * A patch for one Go source file: every match of `pattern` is replaced by `replacement`. Without a
 * pattern, the file is deleted.
 */
export type Edit = readonly [file: string, pattern?: RegExp, replacement?: string];

/** Returns a regex that matches every whole line that contains `pattern`. */
const lines = (pattern: RegExp): RegExp => new RegExp(`^.*(${pattern.source}).*\n`, "gm");
/**
 * Returns a regex that matches a Go block from `head` to the closing brace at the same indentation.
 */
const block = (head: RegExp): RegExp =>
  new RegExp(`^(\t*)(?:${head.source}).*\\{\n[^]*?^\\1\\}\n`, "gm");
const refusal = (scheme: string): string =>
  `return nil, fmt.Errorf("this Pulumi CLI was built without %s://; put an official CLI on PATH and run npm run setup", ${scheme})\n`;
const isCloud = (url: string): string =>
  ["s3", "gs", "azblob"].map((name) => `${url}.Scheme == "${name}"`).join(" || ");
const CONTAINERS = "internal/provider/resource_docker_container_funcs.go";
const IMAGES = "internal/provider/resource_docker_image_funcs.go";
const IN_CONTEXT = `if !isLegacy && !filepath.IsAbs(specifiedDockerfile) {
specifiedDockerfile = filepath.Join(specifiedContext, specifiedDockerfile)
}
`;
const RECORD = `return RecordContainer(d, container)
}
var ErrUnhealthy = errContainerFailedToBeInHealthyState
func RecordContainer(d *schema.ResourceData, container types.ContainerJSON) diag.Diagnostics {
var err error`;

/**
 * The patches that are applied to a copy of each Go dependency before the build. The build fails if
 * a pattern has no match. A patch may remove a feature or make a stand-in behave more like the
 * official program. It must never improve on the official program, or the tests would pass where
 * users fail.
 */
export const EDITS: Readonly<Record<string, readonly Edit[]>> = {
  // Remove the AWS, Azure and Google Cloud clients. They are half of the CLI's source, and a
  // machine that must build the CLI from source cannot reach a cloud anyway.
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
    ["secrets/cloud/manager.go", lines(/pinAzureKeyVersion/)],
    ["secrets/cloud/azure_key_version.go", block(/type azureGet|func (newAzureGet|pinAzure)/)],
    ["secrets/cloud/azure_key_version.go", lines(/"context"|azkeys"|azurekeyvault"/)],
    ["secrets/cloud/azure_key_version.go", /azurekeyvault\.Scheme/g, '"azurekeyvault"'],
    ["cmd/esc/cli/env.go", lines(/newEnvSetupCmd/)],
    ...["", "_aws", "_azure", "_gcp"].map((cloud): Edit => [`cmd/esc/cli/setup${cloud}.go`]),
    // Remove the commands that only talk to Pulumi Cloud, and the trace viewer.
    [
      "cmd/pulumi/pulumi.go",
      lines(
        /\/pulumi\/(cloud|env|insights|neo|org|trace)"|\t(cloud|cmdEnv|insights|neo|org|trace)\.New\w+Cmd/,
      ),
    ],
    ["cmd/pulumi/pulumi.go", lines(/\thelpers := /)],
    ...["cmd.go", "exit_codes.go"].flatMap((name): Edit[] => [
      [`cmd/pulumi/cmd/${name}`, block(/if apiErr, ok := errors\.AsType\[\*cloud\./)],
      [`cmd/pulumi/cmd/${name}`, lines(/\/pulumi\/cloud"/)],
    ]),
    // Remove the debug log that every command writes into the Pulumi home. The log cannot be
    // switched off, and takes 40% of the CLI's CPU time in a preview. `--verbose` still works.
    ["cmd/pulumi/pulumi.go", lines(/backendlogging\.StartLogging/)],
    ["cmd/pulumi/pulumi.go", /&backendlogging\.SlogLogExporter\{\}/g, "nil"],
    // Remove the syntax highlighter from `pulumi env`, whose lexers would be loaded at every start.
    ["cmd/esc/cli/env_get.go", /theme := style\.Chroma[^}]*/g, "return nil\n"],
    ["cmd/esc/cli/env_get.go", lines(/chroma\/v2\//)],
  ],
  // The providers' libraries are older than the CLI's Go SDK, which has changed two of its methods.
  "github.com/pulumi/pulumi-go-provider": [
    "infer/resource.go",
    "internal/putil/putil.go",
    "middleware/rpc/provider.go",
  ].map((file): Edit => [file, /\.All \{/g, ".All() {"]),
  "github.com/pulumi/pulumi-terraform-bridge/v3": [
    [
      "pkg/tfbridge/provider.go",
      /\.DiffIncludeUnknowns\(newInputsIC\)/g,
      ".Diff(newInputsIC)\nif req.OldInputs.DeepEqualsIncludeUnknowns(newInputsIC) {\nobjDiff = nil\n}",
    ],
  ],
  "github.com/terraform-providers/terraform-provider-docker": [
    // Remove the loop that logs every image on the engine, which the official provider does not do.
    [IMAGES, block(/for id := range data\.DockerImages/)],
    // Find the Dockerfile as the official provider does. Its buildx starts at the build context, and
    // reads a Dockerfile that .dockerignore lists. Its legacy builder does neither.
    [IMAGES, /\(string\), buildOptions\.Dockerfile/g, '$&, rawBuild["use_legacy_builder"] == true'],
    [
      IMAGES,
      /specifiedDockerfile string(\).*\n)/g,
      `specifiedDockerfile string, isLegacy bool$1${IN_CONTEXT}`,
    ],
    [
      IMAGES,
      lines(/CanonicalTarNameForPath/),
      "if !isLegacy {\nspecifiedDockerfile = relDockerfile\n}\n",
    ],
    [
      IMAGES,
      lines(/return buildCtx, specifiedDockerfile/),
      'if relDockerfile != "" {\nspecifiedDockerfile = relDockerfile\n}\n$&',
    ],
    [
      "internal/provider/resource_docker_registry_image_funcs.go",
      /(prepareBuildContext\(.*)\)/g,
      "$1, true)",
    ],
    // The upstream read function waits, and removes a stopped container. Extract only its part that
    // records the container's state, as RecordContainer, and stop create from calling the read
    // function.
    [CONTAINERS, /^\tif !container\.State\.Running \{\n\t\td\.Set\("exit_code"/gm, `${RECORD}\n$&`],
    [CONTAINERS, /^\treturn resourceDockerContainerRead\(ctx, d, meta\)/gm, "return nil"],
    // Append `z` or `Z` to the options of a mount.
    [
      "internal/provider/resource_docker_container_structures.go",
      lines(/retHostConfigBinds = append/),
      'if label := volume["selinux_relabel"].(string); label != "" {\nreadWrite += "," + label\n}\n$&',
    ],
    // Remove the initial ping, because docker/connect.go decides when to contact the engine.
    ["internal/provider/provider.go", /_, err = client\.Ping\(ctx\)/g, ""],
  ],
};

/**
 * The language host puts a proxy between the program and the CLI, which refuses every call that is
 * newer than the host, such as the registration of a resource hook. Let the program call the CLI.
 */
export const LANGUAGE_HOST_EDITS: typeof EDITS = {
  "github.com/pulumi/pulumi/sdk/v3": [
    [
      "nodejs/cmd/pulumi-language-nodejs/main.go",
      /fmt\.Sprintf\("127\.0\.0\.1:%d", handle\.Port\)(?=, pipes)/g,
      "req.GetMonitorAddress()",
    ],
  ],
};
