# Builds and publishes the release of a tag. docs/releasing.md lists the variables and the secrets.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

concurrency: release

jobs:
  build:
    runs-on: ubuntu-24.04
    # The container image takes its C library from the Debian that builds it.
    container:
      image: debian:bookworm
      options: --init
    timeout-minutes: 60
    steps:
      - name: Install the tools
        run: |
          apt-get update
          apt-get install -y --no-install-recommends busybox ca-certificates git jq maven mkdocs mkdocs-material umoci unzip
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          git config --global --add safe.directory "$GITHUB_WORKSPACE/.git"
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
      - name: Build
        run: |
          distribution/tests/programs/fetch required
          distribution/release/release build "$GITHUB_REF_NAME" target/release --etcdctl target/etcd/usr/bin/etcdctl \
            --url "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: target/release
          compression-level: 0

  # A job of its own: the build never sees a secret, and a second attempt publishes the same bytes.
  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v4
        with:
          name: release
          path: target/release
      - name: Publish to the registries
        if: vars.TENON_IMAGE || vars.TENON_CHART || vars.TENON_MAVEN
        env:
          IMAGE: ${{ vars.TENON_IMAGE }}
          CHART: ${{ vars.TENON_CHART }}
          MAVEN: ${{ vars.TENON_MAVEN }}
          TENON_REGISTRY_LOGIN: ${{ secrets.TENON_REGISTRY_LOGIN }}
          TENON_MAVEN_LOGIN: ${{ secrets.TENON_MAVEN_LOGIN }}
        run: distribution/release/release publish target/release ${IMAGE:+"--image=$IMAGE"} ${CHART:+"--chart=$CHART"} ${MAVEN:+"--maven=$MAVEN"}
      - name: Publish the downloads
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          gh release view "$GITHUB_REF_NAME" >/dev/null ||
            gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes "Read docs/upgrading.md before you upgrade."
          # After a new build, the files of an earlier attempt must not be replaced.
          if gh release download "$GITHUB_REF_NAME" --pattern SHA256SUMS --dir published; then
            cmp published/SHA256SUMS target/release/SHA256SUMS
          else
            gh release upload "$GITHUB_REF_NAME" target/release/SHA256SUMS
          fi
          gh release view "$GITHUB_REF_NAME" --json assets --jq '.assets[] | select(.state == "uploaded") | .name' >uploaded
          for file in target/release/*; do
            grep -qxF "${file##*/}" uploaded || gh release upload "$GITHUB_REF_NAME" --clobber "$file"
          done
          gh release edit "$GITHUB_REF_NAME" --draft=false
