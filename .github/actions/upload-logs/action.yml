name: Upload the tests' logs
description: Uploads the output of the test suites, and the engines' logs of failed tests.
inputs:
  name:
    description: The artifact's name
    required: true
runs:
  using: composite
  steps:
    # Only root can read .dockernet, and the folder also holds keys and a passphrase.
    - shell: bash
      run: |
        mkdir "$RUNNER_TEMP/logs"
        for folder in .dockernet/test-logs .dockernet/failures; do
          if sudo test -d "$folder"; then sudo cp -r "$folder" "$RUNNER_TEMP/logs"; fi
        done
        sudo chown -R "$(id -u)" "$RUNNER_TEMP/logs"
    - uses: actions/upload-artifact@v4
      with:
        name: ${{ inputs.name }}
        path: ${{ runner.temp }}/logs
        retention-days: 14
