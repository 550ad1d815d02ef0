# clang-tidy over all files, and each long test.
name: weekly
on:
  schedule:
    - cron: "17 3 * * 0"
  workflow_dispatch:
jobs:
  tidy:
    uses: ./.github/workflows/test.yml
    with:
      options: --tidy
  long:
    strategy:
      fail-fast: false
      matrix:
        name: [faults, restore, links, history, payments, names, verbs, endure, console, spec,
               explore, combinations, drills, restarts, rough, arm64, reproducible, systems]
    uses: ./.github/workflows/test.yml
    with:
      options: --long ${{ matrix.name }}
