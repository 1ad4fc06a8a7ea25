# This workflow passes actionlint, but has not been run: no GitHub runner can be reached where this
# project is developed. `npm run matrix` runs the labs on more engines.
name: test
on: [push, pull_request]
permissions:
  contents: read
jobs:
  unit:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 24
          cache: npm
      - run: npm ci
      - run: sudo apt-get update && sudo apt-get install --yes --no-install-recommends shellcheck shfmt
      - run: npm run lint
      - run: npm run unit
  gate:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v4
        with:
          # The gate compares the source with earlier releases.
          fetch-depth: 0
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - run: sudo env "PATH=$PATH" .ci/run
      - if: failure() || cancelled()
        uses: ./.github/actions/upload-logs
        with:
          name: logs-gate
  engine:
    strategy:
      fail-fast: false
      matrix:
        engine: ["20.10", "26.1", "28.5", "29"]
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    env:
      ENGINE: ${{ matrix.engine }}
      # Docker has no 20.10 packages for Ubuntu 24.04 (noble), so that engine comes from 22.04 (jammy).
      SUITE: ${{ matrix.engine == '20.10' && 'jammy' || 'noble' }}
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 24
          cache: npm
      - name: Replace the runner's engine with one from Docker's packages
        run: |
          sudo curl -fsSL https://download.docker.com/linux/ubuntu/gpg -o /etc/apt/keyrings/docker.asc
          echo "deb [signed-by=/etc/apt/keyrings/docker.asc] https://download.docker.com/linux/ubuntu $SUITE stable" |
            sudo tee /etc/apt/sources.list.d/docker.list
          sudo apt-get update
          version=$(apt-cache madison docker-ce | awk -v engine=":$ENGINE." 'index($3, engine) { print $3; exit }')
          sudo apt-get install --yes --allow-downgrades "docker-ce=$version" "docker-ce-cli=$version" containerd.io
          docker version --format '{{.Server.Version}}' | grep -F "$ENGINE."
      - run: npm ci
      - name: Create the environment practice, check it, and destroy it
        run: |
          sudo env "PATH=$PATH" npm start
          sudo env "PATH=$PATH" npx pulumi destroy --yes --stack practice
      - name: Run programs that use the npm package
        run: sudo env "PATH=$PATH" npm test -- --serial test/gate/package.test.ts test/full/engine/reference-examples.test.ts test/full/engine/options.test.ts
      - if: failure() || cancelled()
        uses: ./.github/actions/upload-logs
        with:
          name: logs-engine-${{ matrix.engine }}
  package:
    strategy:
      fail-fast: false
      matrix:
        # The oldest versions that the package accepts, and today's.
        include:
          - { node: "20.19.0", pulumi: "3.212.0" }
          - { node: "22.12.0", pulumi: "3" }
          - { node: "24", pulumi: "3" }
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: ${{ matrix.node }}
          cache: npm
      - run: npm run build
      # The ignored rule assumes that require cannot load ES modules. The supported Node.js versions can.
      - run: npx --yes @arethetypeswrong/cli@0.18.5 .dockernet/package/dockernet-*.tgz --ignore-rules cjs-resolves-to-esm
      - name: Install the tarball in an empty folder, import it and require it
        run: |
          mkdir "$RUNNER_TEMP/program"
          cd "$RUNNER_TEMP/program"
          npm init --yes
          npm install "$GITHUB_WORKSPACE"/.dockernet/package/dockernet-*.tgz @pulumi/pulumi@${{ matrix.pulumi }}
          node --input-type=module --eval 'import { BridgeNetwork } from "dockernet"; console.log(BridgeNetwork)'
          node --input-type=commonjs --eval 'console.log(require("dockernet").BridgeNetwork)'
