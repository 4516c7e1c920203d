-- Clients count in shards and have them moved. Each numbers its requests for a shard, and sends one
-- again until it is answered. So the answers for a key are 1, 2, 3 ..., one for each request.
local shards, nodes = 4, 3
local latest, is_open = {}, {}  -- by client and shard

local function place_of(who, shard) return who * shards + shard end

local function next_request(who, shard, moves)
  local place = place_of(who, shard)
  local body = {type = "count", client = who, shard = shard, key = shard + shards * math.random(0, 1)}
  if moves then body = {type = "move", client = who, shard = shard, to = "n" .. math.random(nodes)} end
  body.number = latest[place] and latest[place].number + 1 or 1
  latest[place], is_open[place] = body, true
  return body
end

function request(client)
  local last, shard = client.last, math.random(0, shards - 1)
  if last and last.outcome == "ok" then is_open[place_of(client.number, last.request.shard)] = false end
  local place = place_of(client.number, shard)
  if latest[place] and (is_open[place] or math.random() < 0.15) then return latest[place] end
  return next_request(client.number, shard, math.random() < 0.25)
end

quiet = 1

-- Only the next answer shows whether the last request counted twice.
function final(client)
  local requests = {}
  for shard = 0, shards - 1 do
    requests[#requests + 1] = latest[place_of(client.number, shard)]
    requests[#requests + 1] = next_request(client.number, shard, false)
  end
  return requests
end

-- Each once, however often it was sent: from its first start to its first answer.
local function requests_of(run)
  local by_name, all = {}, {}
  for _, operation in ipairs(run.operations) do
    local body = operation.request
    local name = "request " .. body.number .. " of client " .. body.client .. " for shard " .. body.shard
    if not by_name[name] then
      by_name[name] = {name = name, body = body, started = operation.started, ended = math.huge}
      all[#all + 1] = by_name[name]
    end
    local one = by_name[name]
    if operation.outcome == "ok" and not one.answer then
      one.answer, one.ended, one.value = operation, operation.ended, operation.reply.value
      one.was_first = operation.started == one.started
    elseif operation.outcome == "ok" and body.type == "count" and one.value ~= operation.reply.value then
      accuse("two answers", name .. " left another value when it was asked for again", one.answer, operation)
    end
  end
  return all
end

local function judge_counts(counts)
  local answered = {}
  for _, count in ipairs(counts) do
    if math.type(count.value) == "integer" then
      answered[#answered + 1] = count
    elseif count.answer then
      return accuse("no value", "the answer has no whole number `value`", count.answer)
    end
  end
  table.sort(answered, function(a, b) return a.value < b.value end)
  for place, count in ipairs(answered) do
    local before, most = answered[place - 1], place + #counts - #answered
    if count.value > most then
      return accuse("counted twice", count.name .. " left " .. count.value .. ", and only " .. most
        .. " requests can have counted by then", count.answer)
    elseif before and (before.value == count.value or before.started > count.ended) then
      return accuse("lost count", count.name .. " left " .. count.value .. ", and " .. before.name
        .. " left " .. before.value, count.answer, before.answer)
    end
  end
end

-- Any move that had begun may be the last one, unless another came wholly between it and the count.
local function judge_holder(count, moves)
  local last = moves[1]
  for _, move in ipairs(moves) do
    if move.ended < count.started and move.started > last.started then last = move end
  end
  for _, move in ipairs(moves) do
    local may_be_last = move.started <= count.ended and move.ended >= last.started
    if may_be_last and move.body.to == count.answer.reply.node then return true end
  end
  accuse("wrong node", "shard " .. count.body.shard .. " was on " .. last.body.to .. ", and the answer names "
    .. tostring(count.answer.reply.node), last.answer or count.answer, count.answer)
end

-- Clients ask for the shards in their order, so those behind a lost one are not asked for.
local function judge_end(run)
  local served, unserved = {}, {}
  for _, operation in ipairs(run.operations) do
    if run.healed and operation.started > run.healed + quiet then
      local shard = operation.request.shard
      if operation.outcome == "ok" then served[shard] = true end
      unserved[shard] = unserved[shard] or operation
      if not served[shard] and operation.started > unserved[shard].started + 3 then
        return accuse("lost shard", "nobody serves shard " .. shard .. ", long after the last fault",
          unserved[shard], operation)
      end
    end
  end
end

function judge(run)
  local counts, moves = {}, {}
  for shard = 0, shards - 1 do
    counts[shard], counts[shard + shards] = {}, {}
    moves[shard] = {{body = {to = run.nodes[shard % nodes + 1]}, started = -2, ended = -1}}
  end
  local all = requests_of(run)
  for _, one in ipairs(all) do
    table.insert(one.body.type == "move" and moves[one.body.shard] or counts[one.body.key], one)
  end
  for key = 0, 2 * shards - 1 do judge_counts(counts[key]) end
  for _, one in ipairs(all) do
    local is_told = one.body.type == "count" and one.was_first
    if is_told and not judge_holder(one, moves[one.body.shard]) then break end
  end
  judge_end(run)
end
