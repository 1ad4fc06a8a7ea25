# The package uses internals of Pulumi's SDK under an open version range, and relies on what Pulumi's
# engine replaces together. So a new SDK or CLI can break the package without any commit here. Like
# test.yml, this workflow has not been run.
name: sdk-range
on:
  schedule:
    - cron: "17 5 * * 1"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  sdk-range:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
        with:
          # A test loads the components of an earlier release.
          fetch-depth: 0
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      # The set-up prefers a CLI on PATH to the version that it would install.
      - uses: pulumi/actions@v6
        with:
          pulumi-version: latest
      - run: >-
          sudo env "PATH=$PATH" npm test --
          test/full/engine/sdk-range.test.ts
          test/full/cloud-vms/replaced-vm.test.ts
          test/full/practice-nodes/practice-node.test.ts
      - if: failure() || cancelled()
        uses: ./.github/actions/upload-logs
        with:
          name: logs-sdk-range
