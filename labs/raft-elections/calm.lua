-- Nothing is broken in this run, and a leader tells all others at once. So whoever stands for the
-- next term does so before that message has come, or never.
local longest_race = 0.35  -- seconds; a message takes 0.04 at most
local since = {}  -- by term: when it got its leader
-- With threads, the events of different nodes have no order, and a slow start or a busy host may cost
-- an election or two. So there the leaders are only counted.
local max_leaders = 3
local leaders = 0

rule("a leader stays", {"became_leader", "voted"}, function(event)
  local term = event.fields.term
  if math.type(term) ~= "integer" then return end
  if event.name == "became_leader" then
    if not since[term] then leaders = leaders + 1 end
    since[term] = event.time
  end
  if run.live then
    return leaders > max_leaders and string.format("%d terms had a leader, though nothing was broken", leaders) or nil
  end
  local led = since[term - 1]
  if event.name == "voted" and event.fields.candidate == event.node and led and event.time > led + longest_race then
    return string.format("%s stood for term %d, %.2f s after term %d had got its leader, though nothing was broken",
      event.node, term, event.time - led, term - 1)
  end
end)
