-- Nothing is broken in this run, and a leader tells all others at once. So whoever stands for the
-- next term does so before that message has come, or never.
local longest_race = 0.35  -- seconds; a message takes 0.04 at most
local since = {}  -- by term: when it got its leader

rule("a leader stays", {"became_leader", "voted"}, function(event)
  local term = event.fields.term
  if run.live or math.type(term) ~= "integer" then return end  -- live, times are those of reading
  if event.name == "became_leader" then since[term] = event.time end
  local led = since[term - 1]
  if event.name == "voted" and event.fields.candidate == event.node and led and event.time > led + longest_race then
    return string.format("%s stood for term %d, %.2f s after term %d had got its leader, though nothing was broken",
      event.node, term, event.time - led, term - 1)
  end
end)
