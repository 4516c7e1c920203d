-- Clients of n1 move money between two of its own accounts, while the others read. Such a transfer
-- needs no other node, so it has nothing to wait for.
local longest = 0.3  -- seconds; the way to the node and back takes 0.08 at most

reads = {"read"}

function request(client)
  if client.node ~= "n1" then return {type = "read"} end
  if math.random(2) == 1 then return {type = "transfer", from = 3, to = 0, amount = 1} end
  return {type = "transfer", from = 0, to = 3, amount = 2}
end

function judge(run)
  for _, operation in ipairs(run.operations) do
    local took = (operation.ended or run.ended) - operation.started
    if operation.type == "transfer" and took > longest then
      return accuse("stands still", string.format("a transfer within n1 took %.2f s", took), operation)
    end
  end
end
