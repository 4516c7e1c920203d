-- Raft's rules for a single node (paper, Figure 2; dissertation, sections 4.1 and 6.4), checked on
-- the traces of live runs. Each needs only the order of one node's own events.

-- A run may have no event of some kind, so every rule also hears that a node has started.
local function node_rule(name, events, check)
  events[#events + 1] = "raft.start"
  rule(name, events, function(event) return check(event.fields, event.name, event.node) end)
end

local votes = {}
node_rule("durable-vote", {"raft.voted", "raft.vote_kept"}, function(event, name, node)
  local last = votes[node]
  if name == "raft.voted" or event.is_new then
    votes[node] = name == "raft.voted" and event or nil
  elseif last and (event.term < last.term or event.term == last.term and event.vote ~= last.candidate) then
    local cause = name == "raft.start" and "a restart" or "stepping down"
    return ("%s forgot its vote for %s in term %d after %s, so it could help to elect a second leader")
      :format(node, last.candidate, last.term, cause)
  end
end)

node_rule("election-restriction", {"raft.logs_compared"}, function(event, name, node)
  if name == "raft.start" then return end
  local is_behind = event.last_term < event.own_last_term or
                    event.last_term == event.own_last_term and event.last < event.own_last
  if is_behind then
    return ("%s voted for %s, whose log (index %d, term %d) is behind its own (index %d, term %d), " ..
            "so the new leader may lack committed entries")
      :format(node, event.candidate, event.last, event.last_term, event.own_last, event.own_last_term)
  end
end)

node_rule("own-term-commit", {"raft.first_commit"}, function(event, name, node)
  if name ~= "raft.start" and event.entry_term ~= event.term then
    return ("%s, the leader of term %d, committed an entry of term %d by counting its replicas, " ..
            "although a later leader may still overwrite it"):format(node, event.term, event.entry_term)
  end
end)

node_rule("apply-after-commit", {"raft.applied"}, function(event, name, node)
  if name ~= "raft.start" and event.index > event.commit then
    return ("%s applied index %d when it knew only index %d to be committed, so clients can see a " ..
            "write that is later overwritten"):format(node, event.index, event.commit)
  end
end)

local applied = {}
node_rule("monotone-applied", {"raft.applied"}, function(event, name, node)
  local last = applied[node]
  applied[node] = name ~= "raft.start" and event.index or nil
  if last and name ~= "raft.start" and event.index < last then
    return ("%s went back from index %d to %d without a restart, and so undid committed writes")
      :format(node, last, event.index)
  end
end)

node_rule("cut-on-conflict", {"raft.entry_replaced"}, function(event, name, node)
  if name ~= "raft.start" and event.old_term == event.new_term then
    return ("%s truncated its log at index %d, where it agreed with the leader, and may have " ..
            "dropped entries that it had acknowledged"):format(node, event.index)
  end
end)

node_rule("read-after-own-commit", {"raft.first_read"}, function(event, name, node)
  if name ~= "raft.start" and event.commit_term ~= event.term then
    return ("%s began a read before it had committed an entry of its term %d, so it may not have " ..
            "known the latest commit"):format(node, event.term)
  end
end)

node_rule("one-change", {"raft.change_proposed"}, function(event, name, node)
  if name == "raft.start" then return end
  if event.previous > event.commit then
    return ("%s began a membership change while the one at index %d was not committed, so two " ..
            "majorities may share no node"):format(node, event.previous)
  end
  if event.commit_term ~= event.term then
    return ("%s began a membership change before it had committed an entry of its term %d, so an " ..
            "earlier leader's change may still win"):format(node, event.term)
  end
end)
