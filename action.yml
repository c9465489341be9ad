name: Quorate check
description: Explores every state of a project's specs, and fails if a property breaks or a count is not as expected.
branding: { icon: check-circle, color: green }

inputs:
  arguments:
    description: Arguments of quorate-check, such as "run my-spec --time-limit 10m". Quotes keep words together. Without any, it runs the gate.
    default: ""
  working-directory:
    description: The folder of the project. Its dependencies are installed if they are not.
    default: "."
  junit:
    description: The file for the results in JUnit's format.
    default: quorate-check.xml
  artifact:
    description: The name under which counterexamples are kept.
    default: quorate-traces

runs:
  using: composite
  steps:
    - name: Check
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      env:
        ARGUMENTS: ${{ inputs.arguments }}
        JUNIT: ${{ inputs.junit }}
        # Arguments may be on several lines, and in quotes. Backslashes stay, since patterns have them.
        SPLIT: |
          for (const [word] of process.env.ARGUMENTS.matchAll(/(?:"[^"]*"|'[^']*'|\S)+/g)) {
            process.stdout.write(word.replaceAll(/"([^"]*)"|'([^']*)'/g, "$1$2") + "\0");
          }
      run: |
        # In a monorepo, packages may be installed in a folder above.
        if ! npx --no-install quorate-check --help > /dev/null 2>&1; then npm ci; fi
        words=()
        while IFS= read -r -d '' word; do words+=("$word"); done < <(node --eval "$SPLIT")
        npx --no-install quorate-check "${words[@]}" --junit "$JUNIT"

    - name: Keep the counterexamples
      if: failure()
      uses: actions/upload-artifact@v4
      with:
        name: ${{ inputs.artifact }}
        path: ${{ inputs.working-directory }}/traces
        if-no-files-found: ignore
