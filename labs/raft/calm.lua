-- Nothing is broken in this run, so elections come to an end.
local first_elections = 2  -- seconds: candidates may meet before there is a leader
local most_leaders = 5
local since, before = 0, nil
-- A leader tells all others at once. Whoever stands for the next term has not heard of it, so that
-- election begins within one message, and is won two messages later, or four with a pre-vote.
local longest_race = 0.4  -- seconds

rule("a leader stays", "became_leader", function(event)
  local last, term = before, event.fields.term
  before = event
  local is_next = last and math.type(term) == "integer" and last.fields.term == term - 1
  if is_next and event.time > last.time + longest_race then
    return string.format("%s replaced %s, which had led for %.1f s, though nothing was broken",
      event.node, last.node, event.time - last.time)
  end
  if event.time < first_elections then return end
  since = since + 1
  if since == most_leaders then
    return string.format("%d leaders between %d s and %.1f s, though nothing was broken",
      since, first_elections, event.time)
  end
end)
