# The run's id is the seed, so a failure can be repeated with the command in the step's name.
name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: Properties and flaky files
            command: TEST_FAIL_ON_FLAKY=1 TEST_SEED=$((${{ github.run_id }} % 1000000000)) bash .ci/run
          - name: Examples and long labs
            command: npm run test:nightly
            micromamba: true
          # The simulator chooses its own seeds, and prints the one that fails.
          - name: Simulator
            command: >-
              scripts/setup.sh --build && npm run sim -- --seeds 2000 && npm run sim -- --sites --seeds 200 &&
              npm run sim -- test/scenario --extra-faults 2
          - name: Malformed input
            command: scripts/setup.sh --build && npm run fuzz -- --seed $((${{ github.run_id }} % 1000000000))
          - name: Real kernels
            command: npm run test:vm
          - name: Dependency audit
            command: npm audit
    uses: ./.github/workflows/debian.yml
    with:
      command: ${{ matrix.command }}
      micromamba: ${{ matrix.micromamba == true }}

  packages:
    uses: ./.github/workflows/debian.yml
    with:
      command: npm run test:release
      micromamba: true
