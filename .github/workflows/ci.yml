name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  run:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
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
      - run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: reports
          path: muster-*/target/*-reports

  # The README's test command, and a local cluster of the example.
  development:
    strategy:
      fail-fast: false
      matrix:
        system: [windows-2025, macos-15]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
        with:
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
      - run: mvn --batch-mode verify
      - run: >-
          java config/cluster/LocalCluster.java muster-helidon-example/cluster.properties start &&
          curl --fail -X POST "http://127.0.0.1:8081/counters/visits/add?delta=1" &&
          java config/cluster/LocalCluster.java muster-helidon-example/cluster.properties stop
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: reports-${{ matrix.system }}
          path: |
            muster-*/target/*-reports
            muster-helidon-example/target/cluster/*.log
