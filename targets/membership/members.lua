-- Clients ask everybody who is there. Nobody may be called dead before there was time to object, the
-- dead must be found, and in the end all must be alive to all. The times are those of target.toml.
reads = {"members"}
quiet = 5
local time_to_object = 1 -- seconds; a clock that drifts makes it shorter
local time_to_find = 4   -- a round of pings, the time to object, and for the news to travel

function request() return {type = "members"} end

local function was_calm(run, from, to)
  for _, fault in ipairs(run.faults) do
    if fault.started <= to and (not fault.ended or fault.ended >= from) then return false end
  end
  return true
end

-- The one fault between the two times, if it keeps nodes down all the while.
local function only_fault(run, from, to)
  local only
  for _, fault in ipairs(run.faults) do
    if fault.started <= to and (not fault.ended or fault.ended >= from) then
      local stops = fault.family == "kill" or fault.family == "pause" or fault.family == "power"
      if only or not stops or fault.started > from or (fault.ended and fault.ended <= to) then return end
      only = fault
    end
  end
  return only
end

-- What is dead stays dead to a node until a higher incarnation comes up.
local function check_the_dead(run)
  local dead = {} -- what each node has said last of each dead one
  for _, operation in ipairs(run.operations) do
    local reply = operation.outcome == "ok" and operation.reply
    for name, state in pairs(reply and reply.members or {}) do
      local key = operation.node .. " " .. name
      local said = dead[key]
      if state == "dead" then
        dead[key] = operation
      elseif said and said.ended < operation.started
          and reply.incarnations[name] <= said.reply.incarnations[name]
          and not struck(operation.node, said.started, operation.ended) then
        accuse("risen from the dead", operation.node .. " knew that " .. name .. " was dead, and has heard nothing newer",
               said, operation)
        return
      end
    end
  end
end

local harmless = {packet = true, clock = true, disk = true} -- these faults leave all nodes up and in touch

local function were_all_there(run, from, to)
  for _, fault in ipairs(run.faults) do
    if not harmless[fault.family] and fault.started <= to and (not fault.ended or fault.ended >= from) then return false end
  end
  return true
end

-- Each time that a node begins to call another dead: one that is down, or while all were there.
local function measure(run)
  local said, false_alarms = {}, 0
  for _, operation in ipairs(run.operations) do
    local members = operation.outcome == "ok" and operation.reply.members
    local before = said[operation.node]
    for name, state in pairs(before and members or {}) do
      if state == "dead" and before[name] ~= "dead" then
        local from, to = operation.started - time_to_find, operation.ended
        local fault = struck(name, from, to)
        local is_down = fault and fault.family == "kill" and (not fault.ended or fault.ended > to)
        if is_down and not struck(operation.node, from, to) then
          sample("seconds to find the dead", to - fault.started)
        elseif were_all_there(run, from, to) then
          false_alarms = false_alarms + 1
        end
      end
    end
    said[operation.node] = members or before
  end
  if next(said) then share("false deaths an hour", false_alarms, (run.ended - run.ready) / 3600) end
end

function judge(run)
  check_the_dead(run)
  measure(run)
  for _, operation in ipairs(run.operations) do
    local members = operation.outcome == "ok" and operation.reply.members
    local to = operation.ended
    if members and was_calm(run, run.ready, to - time_to_object / 2) then
      for name, state in pairs(members) do
        if state == "dead" then
          accuse("false death", name .. " had no time to object", operation)
        end
      end
    end
    local fault = members and only_fault(run, operation.started - time_to_find, to)
    for _, name in ipairs(fault and fault.nodes or {}) do
      if members[name] ~= "dead" and name ~= operation.node then
        accuse("missed death", name .. " has been down for a while, and " .. operation.node ..
               " calls it " .. members[name], operation)
      end
    end
    if members and run.healed and operation.started >= run.healed + quiet then
      for name, state in pairs(members) do
        if state ~= "alive" then
          accuse("not taken back", operation.node .. " calls " .. name .. " " .. state ..
                 " long after the last fault", operation)
        end
      end
    end
  end
end
