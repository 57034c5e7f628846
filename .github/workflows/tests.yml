# Runs .ci/run on a fresh Debian. The workflows "ci" and "nightly" call it.
name: tests

on:
  workflow_call:
    inputs:
      arguments:
        description: The arguments of .ci/run
        type: string
        default: ""
      base:
        description: The commit before the change
        type: string
        default: ""
      new-seeds:
        type: boolean
        default: false
      timeout-minutes:
        type: number
        required: true

permissions:
  contents: read

jobs:
  run:
    runs-on: ubuntu-24.04
    # The tests take their programs from Debian. They make loop devices, namespaces and containers, whose storage cannot be on an overlay.
    container:
      image: debian:bookworm
      options: --init --privileged --shm-size 2g
      volumes: ["/dev:/dev", "/tmp", "/var/tmp"]
    timeout-minutes: ${{ inputs.timeout-minutes }}
    env:
      LANG: C.UTF-8
    steps:
      - name: Install the tools
        run: |
          apt-get update
          apt-get install -y --no-install-recommends binutils bzip2 ca-certificates curl e2fsprogs git iproute2 maven openssl procps python3 xz-utils zstd
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          git config --global --add safe.directory "$GITHUB_WORKSPACE/.git"
      - uses: actions/checkout@v5
        with:
          # The history selects the groups of tests, and has the previous release.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
      - uses: actions/setup-node@v5
        with:
          node-version: "26"
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Test
        env:
          ARGUMENTS: ${{ inputs.arguments }}
          BASE: ${{ inputs.base }}
          NEW_SEEDS: ${{ inputs.new-seeds }}
        shell: bash
        run: |
          read -ra arguments <<< "$ARGUMENTS"
          # The first push of a branch has no base, and a forced push may have removed it.
          if git merge-base "$BASE" HEAD >/dev/null 2>&1; then arguments+=(--base "$BASE"); fi
          # Tests count their seeds upwards, and some choose a variant by a remainder. A repeated job gets the same seeds again.
          if [ "$NEW_SEEDS" = true ]; then arguments+=(--seed "$((GITHUB_RUN_NUMBER * 10007))"); fi
          .ci/run "${arguments[@]}"
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: reports-${{ job.check_run_id }}
          path: "**/target/*-reports/"
          retention-days: 14
