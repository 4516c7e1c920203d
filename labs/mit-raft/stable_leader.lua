-- The network is healthy, so elections must come to an end. The first ones may collide.
local settled_after, max_leaders = 2, 3  -- seconds; leaders after that
local leaders = 0

rule("a leader stays", "became_leader", function(event)
  if event.time < settled_after then return end
  leaders = leaders + 1
  if leaders > max_leaders then
    return string.format("%d leaders were elected between %d s and %.1f s, without any fault",
      leaders, settled_after, event.time)
  end
end)
