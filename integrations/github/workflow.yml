# Fault injection for every pull request, with longer runs at night. `faultrig init` wrote this file; change it
# as you like. The jobs run on the runner itself, so your toolchains are available.
name: faultrig
on:
  pull_request:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
permissions:
  contents: read
env:
  # Path or URL of faultrig's archive or Debian package. Pull requests from forks get no repository variables: if you
  # accept them, write the value here.
  FAULTRIG_PACKAGE: ${{ vars.FAULTRIG_PACKAGE }}
  # Without a package, faultrig is built from this git repository and cached. URL#TAG pins a release.
  FAULTRIG_SOURCE: ${{ vars.FAULTRIG_SOURCE || '{source}' }}
jobs:
  pull-request:
    if: github.event_name != 'schedule'
    runs-on: ubuntu-latest
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v7
      # Build your system here, so that its manifest finds the program.
      - uses: ./.github/actions/faultrig
        with:
          profile: pr
          package: ${{ env.FAULTRIG_PACKAGE }}
          source: ${{ env.FAULTRIG_SOURCE }}
  nightly:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-latest
    timeout-minutes: 350
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v7
      # Build your system here too.
      - uses: ./.github/actions/faultrig
        with:
          profile: nightly
          shard: hash:${{ matrix.shard }}/4
          package: ${{ env.FAULTRIG_PACKAGE }}
          source: ${{ env.FAULTRIG_SOURCE }}
