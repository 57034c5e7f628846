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
      # Tests count their seeds upwards, so each run gets 10,000 of its own. A repeated job gets the same ones again.
      arguments: all ${{ matrix.part }}/4 -Plong --seed ${{ github.run_number }}0000
      timeout-minutes: 360
