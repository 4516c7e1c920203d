-- Clients add one to counters. Each asks again, with the same number, until it is answered, and now
-- and then after that. So the answers for a key are 1, 2, 3 ..., one for each request.
local keys = 2
local latest, is_open = {}, {}  -- by client

local function next_add(who)
  local number = latest[who] and latest[who].number + 1 or 1
  latest[who] = {type = "count", client = who, number = number, key = math.random(keys)}
  is_open[who] = true
  return latest[who]
end

function request(client)
  local who = client.number
  if client.last and client.last.outcome == "ok" then is_open[who] = false end
  if latest[who] and (is_open[who] or math.random() < 0.15) then return latest[who] end
  return next_add(who)
end

-- Only the next answer shows whether the last request counted twice.
function final(client)
  local before = latest[client.number] or next_add(client.number)
  return {before, next_add(client.number)}
end

-- By key, in the order in which they were first asked for.
local function adds_of(run)
  local by_name, by_key = {}, {}
  for key = 1, keys do by_key[key] = {} end
  for _, operation in ipairs(run.operations) do
    local name = "request " .. operation.request.number .. " of client " .. operation.request.client
    if not by_name[name] then
      by_name[name] = {name = name, started = operation.started}
      table.insert(by_key[operation.request.key], by_name[name])
    end
    local add, value = by_name[name], operation.outcome == "ok" and operation.reply.value
    if operation.outcome ~= "ok" then
      -- It may have counted, or may not.
    elseif math.type(value) ~= "integer" then
      accuse("no value", "the answer has no whole number `value`", operation)
    elseif not add.value then
      add.value, add.answer = value, operation
    elseif add.value ~= value then
      accuse("two answers", name .. " left " .. add.value .. ", and " .. value
        .. " when it was asked for again", add.answer, operation)
    end
  end
  return by_key
end

local function judge_key(adds)
  local answered = {}
  for _, add in ipairs(adds) do
    if add.value then answered[#answered + 1] = add end
  end
  local unknown = #adds - #answered
  table.sort(answered, function(a, b) return a.value < b.value end)
  local before, youngest = {value = 0}, nil
  for place, add in ipairs(answered) do
    if add.value <= before.value then
      return accuse("lost count", add.name .. " left " .. add.value .. ", which was there before it",
        before.answer or add.answer, add.answer)
    elseif add.value > place + unknown then
      return accuse("counted twice", add.name .. " left " .. add.value .. ", and only "
        .. place + unknown .. " requests can have counted by then", add.answer)
    elseif youngest and youngest.started > add.answer.ended then
      return accuse("lost count", youngest.name .. " left " .. youngest.value .. " after "
        .. add.name .. " had left " .. add.value, add.answer, youngest.answer)
    end
    before = add
    if not youngest or add.started > youngest.started then youngest = add end
  end
end

function judge(run)
  for _, adds in ipairs(adds_of(run)) do judge_key(adds) end
end
