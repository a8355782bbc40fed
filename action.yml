name: Troupe
description: Runs the Go tests of a controller on a cluster of Troupe, and disturbs the controller at each of its writes.
branding: { icon: play, color: blue }

inputs:
  tests:
    description: The arguments of `go test`, such as ./internal/controller/... Empty for no tests.
    default: ./...
  envtest:
    description: What the cluster of the tests has besides an API server, such as controllers or nodes=3.
    default: ""
  test-controller:
    description: The arguments of `troupe test controller`, such as ./manager --crds config/crd/bases --workload resize.yaml
    default: ""
  working-directory:
    description: The folder of the Go module.
    default: .
  report:
    description: The name of the artifact with JUnit reports, traces and pages.
    default: troupe

runs:
  using: composite
  steps:
    - name: Install Troupe
      shell: bash
      run: npm ci --prefix "$GITHUB_ACTION_PATH" --no-audit --no-fund
    - name: Run the tests
      if: inputs.tests != ''
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      env: { TESTS: "${{ inputs.tests }}", TROUPE_ENVTEST: "${{ inputs.envtest }}" }
      run: '"$GITHUB_ACTION_PATH/cli/testing/github/go-tests.sh" "$RUNNER_TEMP/troupe"'
    - name: Disturb the controller
      if: (success() || failure()) && inputs.test-controller != ''
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      env: { WORDS: "${{ inputs.test-controller }}" }
      run: |
        source "$GITHUB_ACTION_PATH/cli/testing/github/split-words.sh"
        split_words test-controller "$WORDS"
        mkdir -p "$RUNNER_TEMP/troupe"
        node "$GITHUB_ACTION_PATH/dist/cli/main.js" test controller \
          --junit "$RUNNER_TEMP/troupe/controller.xml" --record "$RUNNER_TEMP/troupe/controller" "${words[@]}"
    - name: Keep the reports
      if: success() || failure()
      uses: actions/upload-artifact@v7
      with: { name: "${{ inputs.report }}", path: "${{ runner.temp }}/troupe", if-no-files-found: ignore }
