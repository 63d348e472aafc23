name: Deep tests

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  shards:
    runs-on: ubuntu-24.04
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - id: list
        shell: bash
        run: echo "names=$(.ci/deep --list | cut -d' ' -f1 | uniq | jq -Rnc '[inputs]')" >>"$GITHUB_OUTPUT"

  deep:
    needs: shards
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        shard: ${{ fromJSON(needs.shards.outputs.names) }}
        # It needs database servers, a browser, Temporal and Kubernetes, which this workflow does not install.
        exclude:
          - shard: external
    steps:
      - uses: actions/checkout@v7
        with:
          # Some tests build earlier releases from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - name: Install Maven 3.10
        shell: bash
        working-directory: ${{ runner.temp }}
        run: |
          mvn -q dependency:copy -Dartifact=org.apache.maven:apache-maven:3.10.3:tar.gz:bin -DoutputDirectory=.
          tar xf apache-maven-3.10.3-bin.tar.gz
          echo "$RUNNER_TEMP/apache-maven-3.10.3/bin" >>"$GITHUB_PATH"
      - run: .ci/deep "$SHARD"
        env:
          SHARD: ${{ matrix.shard }}
      # .ci/run does not build these modules.
      - if: matrix.shard == 'runtimes'
        run: .ci/lint -Pruntimes,bench
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: reports-${{ matrix.shard }}
          path: target/deep
