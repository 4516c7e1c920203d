-- The kit checks what Raft delivers on applyCh, and logs a violation with the field `what`. The rules
-- also follow `applied`, because a rule that meets no event makes a run unknown.
local function explanation(event) return event.fields.what end

rule("ApplyMsg has the lab's fields", {"applied", "missing_field"}, explanation)
rule("entries are applied in order", {"applied", "apply_gap"}, explanation)
rule("snapshots are implemented", {"applied", "no_snapshots"}, explanation)
rule("snapshots are intact", {"applied", "bad_snapshot"}, explanation)
rule("Start keeps its contract", {"applied", "broken_contract"}, explanation)
