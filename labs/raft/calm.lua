-- Nothing is broken in this run, so elections come to an end.
local first_elections = 2  -- seconds: candidates may meet before there is a leader
local most_leaders = 5
local since = 0

rule("a leader stays", "became_leader", function(event)
  if event.time < first_elections then return end
  since = since + 1
  if since == most_leaders then
    return string.format("%d leaders between %d s and %.1f s, though nothing was broken",
      since, first_elections, event.time)
  end
end)
