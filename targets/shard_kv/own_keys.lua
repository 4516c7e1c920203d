-- Clients that know where their keys are, to measure throughput. Each tries keys of its own until its node
-- serves one, and keeps that. It writes and reads in turn, and must read what it has written.
local clients = {}

function request(client)
  local own = clients[client.number] or {tries = 0, value = 0}
  clients[client.number] = own
  local last = client.last
  if last and last.outcome == "ok" and last.request.type == "write" then
    own.served = last.request.key
    return {type = "read", key = own.served}
  end
  -- A write without an answer might come late, so its key is left as well.
  if not last or last.outcome ~= "ok" then own.tries = own.tries + 1 end
  own.value = own.value + 1
  return {type = "write", key = client.number .. "/" .. own.tries, value = own.value}
end

function final(client)
  local own = clients[client.number]
  return own and own.served and {type = "read", key = own.served} or {}
end

reads = {"read"}

function judge(run)
  local written, served = {}, 0
  for _, operation in ipairs(run.operations) do
    local key = operation.request.key
    local write = written[key]
    if operation.outcome == "info" then written[key] = nil end
    if operation.outcome == "ok" then
      if operation.started < run.healed then served = served + 1 end
      if operation.type == "write" then
        written[key] = operation
      elseif write and operation.reply.value ~= write.request.value then
        accuse("own write not read", "key " .. key .. " has lost " .. write.request.value, write, operation)
      end
    end
  end
  sample("requests served a second", served / (run.healed - run.ready))
end
