-- One client sends to three logs, and commits its offsets in two of them with a single request. A
-- second after it has stopped, every node must list those two, and omit the third. The other
-- clients also keep polling the first log, where no message may stay hidden for over a second.
local last_commit = 1.2  -- seconds; the run lasts 2.5
local logs, offsets, turn = {"1", "2", "3"}, {}, 0

reads = {"list_committed_offsets", "poll"}

local function list() return {type = "list_committed_offsets", keys = logs} end

function request(client)
  if client.number % 2 == 0 and client.last and client.last.request.type ~= "poll" then
    return {type = "poll", offsets = {["1"] = offsets["1"] or 0}}
  end
  if client.number ~= 1 or client.time > last_commit then return list() end
  local last = client.last
  if last and last.request.type == "send" and last.outcome == "ok" then offsets[last.request.key] = last.reply.offset end
  turn = turn + 1
  if turn % 4 == 0 and offsets["1"] and offsets["2"] then
    return {type = "commit_offsets", offsets = {["1"] = offsets["1"], ["2"] = offsets["2"]}}
  end
  return {type = "send", key = logs[math.max(turn % 4, 1)], msg = turn}
end

function final() return list() end

local function check_polls(operations)
  local sends = {}
  for _, operation in ipairs(operations) do
    if operation.outcome == "ok" and operation.type == "send" and operation.request.key == "1" then
      sends[operation.reply.offset or -1] = operation
    elseif operation.outcome == "ok" and operation.type == "poll" then
      local send, found = sends[operation.request.offsets["1"]], operation.reply.msgs
      local messages = type(found) == "table" and found["1"]
      if send and operation.started > send.ended + 1 and (type(messages) ~= "table" or #messages == 0) then
        return report_violation("stale poll", string.format(
          "%s returns no message of log 1, over a second after one was acknowledged", operation.node), send, operation)
      end
    end
  end
end

function check_history(run)
  check_polls(run.operations)
  local commit
  for _, operation in ipairs(run.operations) do
    if operation.type == "commit_offsets" and operation.outcome == "ok" then commit = operation end
  end
  if not commit then return report_unknown("no commit was acknowledged") end
  for _, operation in ipairs(run.operations) do
    local listed = operation.outcome == "ok" and operation.type == "list_committed_offsets" and operation.reply.offsets
    if type(listed) == "table" and listed["3"] then
      return report_violation("overcommitted", "log 3 is listed, but nobody committed an offset of it", operation)
    end
    for _, log in ipairs(listed and operation.started > commit.ended + 1 and {"1", "2"} or {}) do
      local offset = type(listed) == "table" and listed[log]
      if type(offset) ~= "number" or offset < commit.request.offsets[log] then
        return report_violation("commit not listed", string.format("offset %d of log %s was committed, but %s lists %s",
          commit.request.offsets[log], log, operation.node, offset and tostring(offset) or "none"), commit, operation)
      end
    end
  end
end
