# What a developer runs before each commit.
name: each commit
on: [push, pull_request]
jobs:
  test:
    uses: ./.github/workflows/test.yml
