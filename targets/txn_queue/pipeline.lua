-- Clients send messages, work on them as consumers of a group, and read the results. A consumer fetches a
-- message, writes a result that names it, and commits. Now and then it aborts, leaves, or joins under
-- another's name, as a new process does while the old one still runs. Each message must have one result.
reads = {"read", "fetch"}
local names = 3 -- consumers of the group, at most
local consumers, next_read, last = {}, 0, 0

local function fresh()
  last = last + 1
  return last
end

local function ask(consumer, type, more)
  local request = more or {}
  request.type, request.member, request.epoch = type, consumer.member, consumer.epoch
  return request
end

local function join(client)
  local member = math.random(4) == 1 and math.random(names) or client.number
  consumers[client.number] = {member = member}
  return {type = "join", member = member}
end

local function consume(client)
  local consumer, ended = consumers[client.number], client.last
  if not consumer or not ended or ended.outcome ~= "ok" or ended.request.type == "leave" then return join(client) end
  local type, reply = ended.request.type, ended.reply
  if type == "join" then consumer.epoch = reply.epoch end
  if type == "fetch" and reply.offset then
    consumer.fetched, consumer.attempt = reply, fresh()
    return ask(consumer, "write", {value = {partition = reply.partition, offset = reply.offset, attempt = consumer.attempt}})
  elseif type == "write" then
    local fetched, dice = consumer.fetched, math.random(20)
    if dice == 1 then return join(client) end
    if dice <= 5 then return ask(consumer, "abort") end
    return ask(consumer, "commit", {generation = fetched.generation, partition = fetched.partition, offset = fetched.offset,
                                    attempt = consumer.attempt, wrote = reply.offset})
  end
  return ask(consumer, math.random(8) == 1 and "leave" or "fetch")
end

function request(client)
  if client.number <= names then return consume(client) end
  local ended = client.last
  if ended and ended.outcome == "ok" and ended.reply.next then next_read = math.max(next_read, ended.reply.next) end
  if math.random(2) == 1 then return {type = "read", from = next_read} end
  return {type = "send", value = fresh()}
end

function final(client) return {type = "read", from = client.number == 1 and 0 or next_read} end

-- The records that any reader has seen, by offset, each with its read. A reader is passed no record
-- that is committed, before or after.
local function records_of(run, committed)
  local records, reads, stable = {}, {}, 0
  for _, operation in ipairs(run.operations) do
    if operation.type == "read" and operation.outcome == "ok" then
      local seen = {}
      for _, record in ipairs(operation.reply.records) do
        seen[record.offset], records[record.offset] = true, {value = record.value, read = operation}
      end
      reads[#reads + 1] = {operation = operation, seen = seen}
      stable = math.max(stable, operation.reply.next)
    end
  end
  for _, read in ipairs(reads) do
    for offset = read.operation.request.from, read.operation.reply.next - 1 do
      local witness = committed[offset] or records[offset] and records[offset].read
      if witness and not read.seen[offset] then
        return accuse("result skipped", "a reader is led past offset " .. offset .. ", which is committed", witness, read.operation)
      end
    end
  end
  return records, stable
end

function judge(run)
  local committed, maybe_committed = {}, {}
  for _, operation in ipairs(run.operations) do
    if operation.type == "commit" and operation.outcome ~= "fail" then
      maybe_committed[operation.request.attempt] = true
      if operation.outcome == "ok" then committed[operation.request.wrote] = operation end
    end
  end
  local records, stable = records_of(run, committed)
  if not records then return end
  local latest = {} -- of each partition
  for offset = 0, stable - 1 do
    local record = records[offset]
    if record then
      local value, before = record.value, latest[record.value.partition]
      local words = "message " .. value.offset .. " of partition " .. value.partition
      local due = before and before.value.offset + 1 or 0
      if not maybe_committed[value.attempt] then
        return accuse("aborted read", "a result of " .. words .. " is read and was never committed", record.read)
      elseif value.offset < due then
        return accuse("worked on twice", words .. " has two results", before.read, record.read)
      elseif value.offset > due then
        return accuse("message lost", words .. " has a result, and the one before it has none", record.read)
      end
      latest[value.partition] = record
    end
  end
  if not next(latest) then doubt("no result was read") end
end
