# Runs a faultrig suite. The results go to the job summary, with up to five annotations. An artifact holds
# the run folders of cells that did not pass. The job fails if the suite fails.
name: faultrig suite
description: Run a suite of fault-injection tests, and fail the job if the suite fails
inputs:
  file:
    description: Path of the suite file
    default: suite.toml
  profile:
    description: Profile to run; leave empty for the suite file's default
    default: ''
  shard:
    description: Run only one shard of the cells, for example hash:2/4
    default: ''
  budget:
    description: Total time limit, for example 9m; leave empty for the profile's budget
    default: ''
  package:
    description: Path or URL of faultrig's archive or Debian package; not needed if faultrig is on PATH
    default: ''
  source:
    description: Git repository to build faultrig from if there is no package, as URL or URL#TAG
    default: ''
  sudo:
    description: Run as root, which live nodes need on hosted runners
    default: 'true'
  upload:
    description: Keep the results as an artifact
    default: 'true'
outputs:
  verdict:
    description: valid, anomaly, unknown, environment or usage
    value: ${{ steps.suite.outputs.verdict }}
  results:
    description: The results folder, which contains suite.json and index.html
    value: ${{ steps.suite.outputs.results }}
runs:
  using: composite
  steps:
    - name: Choose how to get faultrig
      id: origin
      shell: bash
      env:
        PACKAGE: ${{ inputs.package }}
        SOURCE: ${{ inputs.source }}
      run: |
        if command -v faultrig >/dev/null || [ -n "$PACKAGE" ]; then exit 0; fi
        if [ -z "$SOURCE" ]; then
          echo "::error::faultrig is not installed. Set FAULTRIG_PACKAGE or FAULTRIG_SOURCE in the workflow;" \
            "pull requests from forks get no repository variables."
          exit 1
        fi
        ref=HEAD
        if [[ $SOURCE == *'#'* ]]; then ref=${SOURCE#*#}; fi
        echo "commit=$(git ls-remote --exit-code -- "${SOURCE%%#*}" "$ref" | sed -n '1s/\t.*//p')" >>"$GITHUB_OUTPUT"
        grep -q '^commit=.' "$GITHUB_OUTPUT" || { echo "::error::Cannot find $ref in ${SOURCE%%#*}."; exit 1; }
    - name: Restore an earlier build
      if: steps.origin.outputs.commit != ''
      uses: actions/cache/restore@v6
      with:
        path: ${{ runner.temp }}/faultrig-build
        key: faultrig-${{ runner.arch }}-${{ steps.origin.outputs.commit }}
    - name: Build faultrig
      id: build
      if: steps.origin.outputs.commit != ''
      shell: bash
      env:
        SOURCE: ${{ inputs.source }}
      run: |
        if [ -e "$RUNNER_TEMP/faultrig-build" ]; then exit 0; fi
        branch=()
        if [[ $SOURCE == *'#'* ]]; then branch=(--branch "${SOURCE#*#}"); fi
        git clone --depth 1 "${branch[@]}" -- "${SOURCE%%#*}" "$RUNNER_TEMP/faultrig-source"
        cd "$RUNNER_TEMP/faultrig-source"
        ./dev package
        install -D build/package/faultrig-*.tar.gz "$RUNNER_TEMP/faultrig-build/faultrig.tar.gz"
        echo "built=true" >>"$GITHUB_OUTPUT"
    - name: Cache the build, even if the suite fails
      if: steps.build.outputs.built != ''
      uses: actions/cache/save@v6
      with:
        path: ${{ runner.temp }}/faultrig-build
        key: faultrig-${{ runner.arch }}-${{ steps.origin.outputs.commit }}
    - name: Install faultrig
      shell: bash
      env:
        PACKAGE: ${{ inputs.package }}
      run: |
        if command -v faultrig >/dev/null; then exit 0; fi
        file=${PACKAGE:-$RUNNER_TEMP/faultrig-build/faultrig.tar.gz}
        if [[ $file == http://* || $file == https://* ]]; then
          file=$RUNNER_TEMP/faultrig-download
          curl --fail --silent --show-error --location --output "$file" "$PACKAGE"
        fi
        mkdir -p "$RUNNER_TEMP/faultrig/usr"
        if [ "$(head -c 7 "$file" | tr -d '\0')" = '!<arch>' ]; then
          dpkg-deb --extract "$file" "$RUNNER_TEMP/faultrig"
        else
          tar -xzf "$file" -C "$RUNNER_TEMP/faultrig/usr" --strip-components=1
        fi
        echo "$RUNNER_TEMP/faultrig/usr/bin" >>"$GITHUB_PATH"
    - name: Run the suite
      id: suite
      shell: bash
      env:
        FILE: ${{ inputs.file }}
        PROFILE: ${{ inputs.profile }}
        SHARD: ${{ inputs.shard }}
        BUDGET: ${{ inputs.budget }}
        AS_ROOT: ${{ inputs.sudo }}
      run: |
        command=(faultrig suite "$FILE" --results faultrig-results)
        if [ -n "$PROFILE" ]; then command+=(--profile "$PROFILE"); fi
        if [ -n "$SHARD" ]; then command+=(--shard "$SHARD"); fi
        if [ -n "$BUDGET" ]; then command+=(--budget "$BUDGET"); fi
        if [ "$AS_ROOT" = true ] && [ "$(id -u)" -ne 0 ]; then
          command=(sudo --preserve-env env "PATH=$PATH" "${command[@]}")  # with the job's toolchains
        fi
        code=0
        "${command[@]}" || code=$?
        if [ "$AS_ROOT" = true ] && [ "$(id -u)" -ne 0 ] && [ -d faultrig-results ]; then
          sudo chown --recursive "$(id -u):$(id -g)" faultrig-results
        fi
        case $code in
          0) verdict=valid ;;
          1) verdict=anomaly ;;
          2) verdict=unknown ;;
          3) verdict=environment ;;
          *) verdict=usage ;;
        esac
        echo "verdict=$verdict" >>"$GITHUB_OUTPUT"
        echo "results=faultrig-results/latest" >>"$GITHUB_OUTPUT"
        exit "$code"
    - name: Keep the results
      if: always() && inputs.upload == 'true'
      uses: actions/upload-artifact@v7
      with:
        name: faultrig-${{ github.job }}-${{ strategy.job-index }}
        # `latest` is a link, which the upload would follow.
        path: |
          faultrig-results
          !faultrig-results/**/latest/**
        if-no-files-found: ignore
