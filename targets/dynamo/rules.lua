-- What a coordinator must do although clients cannot tell, checked on the traces of live runs.

-- A run may have no event of some kind, so every rule also hears that a node has started.
local function node_rule(name, event_name, check)
  rule(name, {event_name, "dynamo.recover"}, function(event)
    if event.name == event_name then return check(event.fields, event.node) end
  end)
end

node_rule("causal-clock", "dynamo.version", function(event, node)
  if event.past ~= event.seen then
    return ("%s wrote key %s with the vector clock %s after seeing %s, so a version that it replaced " ..
            "can return as a sibling"):format(node, event.key, event.past, event.seen)
  end
end)

node_rule("read-your-writes", "dynamo.read_with_hint", function(event, node)
  if event.returned < event.held then
    return ("%s answered a read of key %s with timestamp %d while it held a hint with timestamp %d, " ..
            "so a client can miss its own acknowledged write")
      :format(node, event.key, event.returned, event.held)
  end
end)

node_rule("read-repair", "dynamo.stale_replicas", function(event, node)
  if event.repaired < event.stale then
    return ("%s read key %s and found %d stale replicas, but repaired %d, so a later read can return " ..
            "an older value"):format(node, event.key, event.stale, event.repaired)
  end
end)
