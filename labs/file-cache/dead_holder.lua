-- All nodes read one file until n4 is killed with its copy. Then a client of n2 writes it.
reads = {"read"}
local killed = 1.5 -- seconds, as in lab.toml
local longest = 0.7 -- seconds: the longest lease, a safety margin, the messages and the disk
local writer, value = nil, 0
local first_read -- is random, so that the kill meets leases of every age

function request(client)
  writer = writer or client.node == "n2" and client.number
  first_read = first_read or math.random()
  if client.time < first_read then return {type = "read", key = 2} end
  if client.number ~= writer or client.time < killed then return {type = "read", key = 1} end
  value = value + 1
  return {type = "write", key = 1, value = value}
end

function final() return {type = "read", key = 1} end

function judge(run)
  local writes = 0
  for _, operation in ipairs(run.operations) do
    if operation.type == "write" and only_down(operation.started, operation.ended) == 1 then
      writes = writes + 1
      if operation.outcome ~= "ok" then return accuse("write held up", "n4 is dead, and its lease is over", operation) end
      local took = operation.ended - operation.started
      if took > longest then return accuse("write held up", string.format("a write took %.2f s", took), operation) end
    end
  end
  if writes == 0 then doubt("nothing was written while n4 was dead") end
end
