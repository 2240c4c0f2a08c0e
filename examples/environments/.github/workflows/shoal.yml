# Previews pull requests, and applies the branch staging to staging, and main to production. See README.md.
name: Shoal

on:
  pull_request:
    branches: [staging, main]
  push:
    branches: [staging, main]

permissions:
  contents: read

env:
  TARGET: ${{ (github.base_ref || github.ref_name) == 'main' && 'production' || 'staging' }}

jobs:
  plan:
    if: github.event.pull_request.head.repo.full_name == github.repository
    runs-on: self-hosted
    environment: ${{ github.base_ref == 'main' && 'production-preview' || 'staging-preview' }}
    permissions:
      contents: read
      pull-requests: write
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Plan, and comment if something would change
        env:
          SHOAL_SERVER: ${{ vars.SHOAL_SERVER }}
          SHOAL_TOKEN: ${{ secrets.SHOAL_TOKEN }}
          GH_TOKEN: ${{ github.token }}
          PULL_REQUEST: ${{ github.event.pull_request.number }}
        run: |
          code=0
          shoal plan . --env "$TARGET" --preview --markdown --exit-code > "$RUNNER_TEMP/plan.md" || code=$?
          cat "$RUNNER_TEMP/plan.md" >> "$GITHUB_STEP_SUMMARY"
          [ "$code" = 8 ] || exit "$code"
          gh pr comment "$PULL_REQUEST" --body-file "$RUNNER_TEMP/plan.md"

  apply:
    if: github.event_name == 'push'
    runs-on: self-hosted
    environment: ${{ github.ref_name == 'main' && 'production' || 'staging' }}
    concurrency: shoal-${{ github.ref_name }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Apply
        env:
          SHOAL_SERVER: ${{ vars.SHOAL_SERVER }}
          SHOAL_TOKEN: ${{ secrets.SHOAL_TOKEN }}
        run: shoal apply . --env "$TARGET" --allow-reverts --reason "Commit $GITHUB_SHA"
