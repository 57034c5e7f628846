# Tests each push, and each pull request from a fork.
name: ci

on:
  push:
    branches: ["**"]
  pull_request:

permissions:
  contents: read

jobs:
  tests:
    # A branch of this repository has been tested for its push.
    if: github.event_name == 'push' || github.event.pull_request.head.repo.full_name != github.repository
    uses: ./.github/workflows/tests.yml
    with:
      # A branch is compared with the default branch, so that a later push cannot hide the failure of an earlier one.
      base: >-
        ${{ github.event.pull_request.base.sha || (github.ref_name == github.event.repository.default_branch && github.event.before)
        || format('origin/{0}', github.event.repository.default_branch) }}
      timeout-minutes: 80
