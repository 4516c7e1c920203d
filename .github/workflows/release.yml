# Builds and tests the archives, wheels and Debian packages of a tag, and attaches them to a draft release.
name: release
on:
  push:
    tags: ['v*']
  workflow_dispatch:
permissions:
  contents: read
jobs:
  package:
    runs-on: ubuntu-latest
    container:
      image: debian:12  # the packages bring along this release's libraries
      options: --privileged  # live tests need namespaces and FUSE
    timeout-minutes: 90
    strategy:
      matrix:
        architecture: [amd64, arm64]
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends git ca-certificates
      - uses: actions/checkout@v7
      - run: git config --global --add safe.directory "$PWD"
      - if: matrix.architecture == 'amd64'  # the packages are made of this same build
        run: ./dev test --integration
      - run: ./dev package ${{ matrix.architecture }}
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.architecture }}
          path: build/package
  publish:
    if: github.ref_type == 'tag'
    needs: package
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          merge-multiple: true
      - env:
          GH_TOKEN: ${{ github.token }}
        run: |
          mv student/* .
          sha256sum -- *.tar.gz *.whl *.deb >SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --draft -- *.tar.gz *.whl *.deb SHA256SUMS
