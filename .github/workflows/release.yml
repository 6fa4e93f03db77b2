# Builds the packages, the images and the site from a tag such as v0.5.0. The logic is in .ci/release.
# This workflow has not run on GitHub. CONTRIBUTING.md says how to set it up.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  packages:
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    container: gcc:16-trixie
    env: {CC: gcc, CXX: g++}
    steps:
      # Without Git, the checkout has no history, and the packages would not name their commit.
      - run: |
          apt-get update && apt-get install --yes --no-install-recommends bzip2 ca-certificates git
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v7
        with: {fetch-depth: 20}
      - uses: mamba-org/setup-micromamba@v3
        with: {init-shell: none}
      - run: |
          micromamba create --yes --prefix /opt/cmake --channel conda-forge cmake=4.4
          ln -s /opt/cmake/bin/cmake /opt/cmake/bin/cpack /usr/local/bin/
      - run: .ci/release packages "$GITHUB_REF_NAME"
      - uses: actions/upload-artifact@v7
        with: {name: "packages-${{ matrix.runner }}", path: build/dist}
  image:
    needs: packages
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with: {name: "packages-${{ matrix.runner }}", path: build/dist}
      - run: .ci/release image "$GITHUB_REF_NAME"
      - uses: actions/upload-artifact@v7
        with: {name: "image-${{ matrix.runner }}", path: build/dist/ordeal-image-*}
  site:
    needs: packages
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with: {name: packages-ubuntu-24.04, path: build/dist}
      # Root, because the example search makes network namespaces.
      - run: sudo .ci/release site "$GITHUB_REF_NAME" && sudo chown -R "$USER" build
      - uses: actions/upload-pages-artifact@v5
        with: {path: build/site}
  publish:
    needs: [image, site]
    runs-on: ubuntu-24.04
    permissions: {contents: write, pages: write, id-token: write}
    environment: github-pages
    steps:
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with: {pattern: "{packages,image}-*", merge-multiple: true, path: build/dist}
      - run: .ci/release publish "$GITHUB_REF_NAME"
        env:
          GH_TOKEN: ${{ github.token }}
          ORDEAL_IMAGE: ${{ vars.ORDEAL_IMAGE }}
          REGISTRY_USER: ${{ vars.REGISTRY_USER }}
          REGISTRY_TOKEN: ${{ secrets.REGISTRY_TOKEN }}
      - uses: actions/deploy-pages@v5
