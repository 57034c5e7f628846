# Runs every test with more cases and new seeds. The end of each log names the seed.
name: nightly

on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  tests:
    strategy:
      fail-fast: false
      matrix:
        # GitHub ends a job after six hours.
        part: [1, 2, 3, 4]
    uses: ./.github/workflows/tests.yml
    with:
      arguments: all ${{ matrix.part }}/4 -Plong
      new-seeds: true
      timeout-minutes: 360
