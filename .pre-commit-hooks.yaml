- id: pvegen-check
  name: errors in the cluster descriptions
  description: Show every error in the descriptions that are committed.
  entry: pvegen check --with-includes
  language: python
  files: (^|/)cluster\.toml$
  # A commit may change only an included file, which can have any name.
  always_run: true
- id: pvegen-build
  name: scripts are what the description makes
  description: Show where dist/ is stale, or not added to git. State other descriptions, or -o DIR, in args.
  entry: pvegen build --check --tracked
  language: python
  # A commit that only deletes a script names no file that is left to look at.
  always_run: true
  pass_filenames: false
