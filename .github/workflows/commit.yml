# What a developer runs before each commit, and the tests that this skips for their time.
name: each commit
on: [push, pull_request]
jobs:
  test:
    uses: ./.github/workflows/test.yml
    with:
      options: --long full
