-- Clients ask everybody whom they suspect. Nobody may be suspected just after it was heard, and the dead
-- must be found. The times are those of target.toml.
reads = {"suspects"}
local short_silence = 0.3 -- seconds; a clock that runs twice as fast still makes no suspect of it
local time_to_find = 4    -- the longest gaps that are learnt, on a clock that runs half as fast

function request() return {type = "suspects"} end

local function stops(fault) return fault.family == "kill" or fault.family == "pause" or fault.family == "power" end

-- The one fault between the two times, if it keeps nodes down all the while.
local function only_outage(run, from, to)
  local only
  for _, fault in ipairs(run.faults) do
    if fault.started <= to and (not fault.ended or fault.ended >= from) then
      if only or not stops(fault) or fault.kind == "restart" then return end
      only = fault
    end
  end
  return only and only.started <= from and (not only.ended or only.ended > to) and only
end

local function set_of(list)
  local set = {}
  for _, item in ipairs(list or {}) do set[item] = true end
  return set
end

-- An answer of the same life, so shortly before that the node was heard since.
local function heard_just_before(answers, index, operation)
  for i = #answers, 1, -1 do
    local before = answers[i]
    if before.started < operation.ended - short_silence then return end
    if before.reply.life == operation.reply.life and before.reply.nodes[index].heard < operation.reply.nodes[index].heard then
      return before
    end
  end
end

-- A suspicion that is new. It is false if nothing but slow or lost packets and wrong clocks came before it.
local function measure(run, name, operation)
  local fault = struck(name, operation.started - time_to_find, operation.ended)
  local is_undisturbed = not struck(operation.node, operation.started - time_to_find, operation.ended)
  if is_undisturbed and fault and stops(fault) and (not fault.ended or fault.ended > operation.ended) then
    sample("seconds to a suspicion", operation.ended - fault.started)
  end
  for _, any in ipairs(run.faults) do
    local is_recent = any.started <= operation.ended and (any.ended or math.huge) >= operation.started - time_to_find
    if is_recent and (stops(any) or any.family == "partition") then return false end
  end
  return true
end

function judge(run)
  local answers, false_alarms = {}, 0
  for _, operation in ipairs(run.operations) do
    if operation.outcome == "ok" then
      answers[operation.node] = answers[operation.node] or {}
      local own = answers[operation.node]
      local outage = only_outage(run, operation.started - time_to_find, operation.ended)
      local down = set_of(outage and outage.nodes)
      for index, state in ipairs(operation.reply.nodes) do
        local name = run.nodes[index]
        local before = state.suspect and heard_just_before(own, index, operation)
        if before then
          return accuse("rash suspicion", operation.node .. " suspects " .. name .. ", which it has just heard", before, operation)
        elseif down[name] and not down[operation.node] and not state.suspect then
          return accuse("missed death", name .. " has been down for a while, and its phi at " .. operation.node ..
                        " is " .. state.phi, operation)
        end
        local is_new = state.suspect and #own > 0 and not own[#own].reply.nodes[index].suspect
        if is_new and measure(run, name, operation) then false_alarms = false_alarms + 1 end
      end
      own[#own + 1] = operation
    end
  end
  if not next(answers) then return doubt("nobody has answered") end
  share("false suspicions an hour", false_alarms, (run.ended - run.ready) / 3600)
end
