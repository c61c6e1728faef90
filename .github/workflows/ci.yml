# Runs the checks of .ci/run, and builds the release for a tag.
name: CI

on:
  push:
    branches: [main]
    tags: ['v*']
  pull_request:

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    # .ci/run installs Debian's packages as root, and its tests create mounts and network namespaces.
    container:
      image: debian:12
      options: --privileged --init
    env:
      DEBIAN_FRONTEND: noninteractive
      LC_ALL: C.UTF-8
    steps:
      - name: Install the tools that the image lacks
        run: |
          apt-get update -q
          apt-get install -q -y --no-install-recommends ca-certificates curl git jq openssl procps unzip zip
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: '25'
      - uses: actions/setup-node@v5
        with:
          node-version: '20'
      - run: .ci/run
      - if: github.ref_type == 'tag'
        run: .ci/long release
      - if: github.ref_type == 'tag'
        uses: actions/upload-artifact@v5
        with:
          name: meshpay-${{ github.ref_name }}
          path: target/release
          if-no-files-found: error
