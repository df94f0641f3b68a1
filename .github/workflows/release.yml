# Tests a tag, and builds and signs its release as an artifact. Publishes nothing: see docs/internals/releasing.md.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  test:
    strategy:
      matrix:
        command: [bash .ci/run, npm run test:vm, npm run test:release]
    uses: ./.github/workflows/debian.yml
    with:
      command: ${{ matrix.command }}
      micromamba: true

  build:
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    environment: release
    container: node:24-bookworm
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Check the tag and the compatibility fixtures
        run: |
          version=$(node -p 'require("./package.json").version')
          test "$GITHUB_REF_NAME" = "v$version"
          test -d "test/fixtures/releases/$version"
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - name: Install the packaging tools
        run: |
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
          apt-get update -q
          scripts/apt-install.sh apt-utils binutils gnupg rpm xz-utils
      - name: Import the signing key
        env:
          SIGNING_KEY: ${{ secrets.RELEASE_SIGNING_KEY }}
        run: printenv SIGNING_KEY | gpg --batch --import
      - name: Build
        run: |
          key=$(gpg --list-secret-keys --with-colons | awk -F : '$1 == "fpr" { print $10; exit }')
          scripts/release.sh --key "$key"
      - uses: actions/upload-artifact@v4
        with:
          name: quorate-${{ github.ref_name }}
          path: dist/release
          if-no-files-found: error
