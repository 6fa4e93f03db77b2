# Runs the README's test command. This workflow has not run on GitHub.
name: test
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: true
jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    # Privileged, because runs on real processes make network namespaces.
    container: {image: "debian:12", options: --privileged --init}
    steps:
      # Without Git, the checkout is only an archive, and the build would not name its commit.
      - run: |
          apt-get update && apt-get install --yes --no-install-recommends bzip2 ca-certificates git
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v7
      # It supplies the compiler, because Debian's is too old.
      - uses: mamba-org/setup-micromamba@v3
        with: {init-shell: none}
      - run: ./test
