-- Clients propose different values for the same decree at the same time, and now and then for an old
-- one. All must be told one value, which somebody has proposed.
local decrees_a_second = 10
local most_ballots = 15 -- a proposer that rests after each begins fewer before it gives up
local last = 0

function request(client)
  local decree = math.floor(client.time * decrees_a_second)
  if math.random(5) == 1 then decree = math.random(0, decree) end
  last = last + 1
  return {type = "propose", decree = decree, value = last}
end

function judge(run)
  local proposed, chosen = {}, {}
  for _, operation in ipairs(run.operations) do
    if operation.outcome ~= "fail" then proposed[operation.request.value] = operation.request.decree end
  end
  for _, operation in ipairs(run.operations) do
    if operation.outcome == "ok" then
      local decree, reply = operation.request.decree, operation.reply
      chosen[decree] = chosen[decree] or operation
      sample("ballots for a decree", reply.ballots)
      if chosen[decree].reply.value ~= reply.value then
        return accuse("two values", "decree " .. decree .. " has two values", chosen[decree], operation)
      elseif proposed[reply.value] ~= decree then
        return accuse("never proposed", "nobody has proposed this value for decree " .. decree, operation)
      elseif reply.ballots > most_ballots then
        return accuse("duel", operation.node .. " was outbid " .. reply.ballots - 1 .. " times in a row", operation)
      end
    end
  end
  if not next(chosen) then doubt("no value was chosen") end
end
