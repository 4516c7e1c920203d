-- Causal broadcast on a single node (Birman, Schiper and Stephenson, section 5.1), checked on the
-- traces of live runs. Vector clocks are lists with an entry for each node.

-- A run may have no event of some kind, so every rule also hears that a node has started.
local function node_rule(name, event_name, check)
  rule(name, {event_name, "causal.recover"}, function(event)
    if event.name == event_name then return check(event.fields, event.node) end
  end)
end

local function covers(clock, other)
  for index, count in ipairs(other) do
    if clock[index] < count then return false end
  end
  return true
end

local function text(clock) return "[" .. table.concat(clock, ", ") .. "]" end

node_rule("causal-delivery", "causal.append", function(event, node)
  if not covers(event.clock, event.after) then
    return ("%s delivered write %d of %s, which depends on %s, when it had only %s, so a client can " ..
            "see an effect before its cause")
      :format(node, event.sequence, event.origin, text(event.after), text(event.clock))
  end
  if event.origin == node and not covers(event.after, event.clock) then
    return ("%s had the writes %s, but its write %d names only %s as dependencies, so others can show " ..
            "it before its causes"):format(node, text(event.clock), event.sequence, text(event.after))
  end
end)

node_rule("exchange", "causal.exchange", function(event, node)
  if not covers(event.clock, event.peer_clock) then
    return ("%s had only %s after a complete exchange with %s, which had %s, so a write spreads only " ..
            "while its origin is reachable")
      :format(node, text(event.clock), event.peer, text(event.peer_clock))
  end
end)

node_rule("durable-before-visible", "causal.state", function(event, node)
  if event.shown > event.durable then
    return ("%s showed %d writes to clients while its disk had %d, so a restart can take back what " ..
            "a client has read"):format(node, event.shown, event.durable)
  end
end)
