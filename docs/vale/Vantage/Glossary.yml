# The words that docs/concepts/glossary.md has replaced.
extends: substitution
message: "Use '%s' instead of '%s' (see the glossary)."
level: error
ignorecase: true
swap:
  devices?: switch
  members?: replica
  (?:controller|cluster) nodes?: replica
  web pages?: web UI
  budgets?|quotas?: rate limit
  brakes?: back-off
  made[- ]up: spoofed
  twins?: duplicate datapath ID
  loans?|lent|borrowed: relayed
  hunts?: fault-injection test
  virtual time: deterministic simulation
  records? \d+: ADR
  promises?: guarantee
  cures?: workaround
