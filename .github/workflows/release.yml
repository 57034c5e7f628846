# Builds and publishes the release of a tag. docs/internals/releasing.md has the steps that come before the first tag.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

concurrency: release

# These variables of the repository are optional. They override the settings, but do not change the README.
env:
  IMAGE: ${{ vars.TENON_IMAGE }}
  CHART: ${{ vars.TENON_CHART }}
  MAVEN: ${{ vars.TENON_MAVEN }}

jobs:
  build:
    strategy:
      fail-fast: false
      matrix:
        include:
          - {architecture: amd64, runner: ubuntu-24.04}
          - {architecture: arm64, runner: ubuntu-24.04-arm}
    runs-on: ${{ matrix.runner }}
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
      - name: Check that the README names the addresses
        run: |
          jq -e .url distribution/release/settings.json || { echo "::error::Run 'release configure' before tagging: see docs/internals/releasing.md"; exit 1; }
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
      - name: Build
        run: |
          PATH=$(.ci/install-maven):$PATH
          distribution/tests/programs/fetch required
          distribution/release/release build "$GITHUB_REF_NAME" target/release --etcdctl target/etcd/usr/bin/etcdctl \
            --url "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
      - uses: actions/upload-artifact@v7
        with:
          name: release-${{ matrix.architecture }}
          path: target/release
          compression-level: 0

  # A job of its own: the build never sees a secret, and a second attempt publishes the same bytes.
  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          pattern: release-*
          path: target
      - run: distribution/release/release merge target/release target/release-amd64 target/release-arm64
      - name: Publish
        env:
          TENON_GITHUB_TOKEN: ${{ github.token }}
          TENON_REGISTRY_LOGIN: ${{ secrets.TENON_REGISTRY_LOGIN || format('{0}:{1}', github.actor, github.token) }}
          TENON_MAVEN_LOGIN: ${{ secrets.TENON_MAVEN_LOGIN }}
          TENON_FILES_LOGIN: ${{ secrets.TENON_FILES_LOGIN }}
          TENON_CENTRAL_LOGIN: ${{ secrets.TENON_CENTRAL_LOGIN }}
          TENON_SIGNING_KEY: ${{ secrets.TENON_SIGNING_KEY }}
          TENON_SIGNING_PASSPHRASE: ${{ secrets.TENON_SIGNING_PASSPHRASE }}
        shell: bash
        run: |
          distribution/release/release publish target/release --configured --github "$GITHUB_API_URL/repos/$GITHUB_REPOSITORY" \
            ${IMAGE:+"--image=$IMAGE"} ${CHART:+"--chart=$CHART"} ${MAVEN:+"--maven=$MAVEN"}

  # The site names the downloads, so it follows them.
  site:
    needs: publish
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deploy.outputs.page_url }}
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: release-amd64
      - run: mkdir site && tar -xzf tenon-*-site.tar.gz -C site --strip-components 1
      # The deployment needs exactly one artifact of its name, also when the job is repeated.
      - uses: actions/upload-pages-artifact@v5
        with:
          name: site-${{ github.run_attempt }}
          path: site
      - id: deploy
        uses: actions/deploy-pages@v5
        with:
          artifact_name: site-${{ github.run_attempt }}

  # Fails until every artifact can be read without a login. Its summary lists the owner's remaining steps, also if the job "site" has failed.
  verify:
    needs: [publish, site]
    if: ${{ !cancelled() && needs.publish.result == 'success' }}
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          pattern: release-*
          path: target
      - run: distribution/release/release merge target/release target/release-amd64 target/release-arm64
      - name: Read every artifact without a login
        shell: bash
        run: |
          distribution/release/release verify target/release --configured --github "$GITHUB_API_URL/repos/$GITHUB_REPOSITORY" \
            ${IMAGE:+"--image=$IMAGE"} ${CHART:+"--chart=$CHART"} ${MAVEN:+"--maven=$MAVEN"} | tee -a "$GITHUB_STEP_SUMMARY"
