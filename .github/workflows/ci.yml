# Runs each stage of .ci/run as a job for every change, and each part of .ci/long once a week. For a tag, one job runs the whole of
# .ci/run and then builds the release.
name: CI

on:
  push:
    branches: [main]
    tags: ['v*']
  pull_request:
  schedule:
    - cron: '17 2 * * 0'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  commands:
    runs-on: ubuntu-24.04
    outputs:
      list: ${{ steps.list.outputs.list }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: list
        shell: bash
        run: |
          case $GITHUB_EVENT_NAME:$GITHUB_REF_TYPE in
            schedule:* | workflow_dispatch:*) commands=$(.ci/long --list | sed 's#^#.ci/long #') ;;
            push:tag) commands=.ci/run ;;
            *) commands=$(.ci/run --list | sed 's#^#.ci/run #') ;;
          esac
          echo "list=$(jq --raw-input . <<<"$commands" | jq --slurp --compact-output .)" >>"$GITHUB_OUTPUT"

  build:
    needs: commands
    name: ${{ matrix.command }}
    strategy:
      fail-fast: false
      matrix:
        command: ${{ fromJSON(needs.commands.outputs.list) }}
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
          fetch-depth: 0 # The part "upgrade" builds the previous release.
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: '25'
      - uses: actions/setup-node@v5
        with:
          node-version: '26'
      # Debian's Maven is too old.
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      # It installs geckodriver and actionlint, which Debian lacks.
      - if: startsWith(matrix.command, '.ci/run')
        uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: ${{ matrix.command }}
      - if: github.event_name == 'push' && github.ref_type == 'tag'
        run: .ci/long release
      - if: github.event_name == 'push' && github.ref_type == 'tag'
        uses: actions/upload-artifact@v5
        with:
          name: meshpay-${{ github.ref_name }}
          path: target/release
          if-no-files-found: error
