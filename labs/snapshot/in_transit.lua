-- One client moves a coin from account 0 to account 2 on n3, and then one to account 3 on n1, again
-- and again. n1 records its accounts at one moment. So a snapshot with k coins in account 3 has at
-- least k that left for account 2, and they count there even if they are still in transit.
local sent = 0

reads = {"read"}

function request(client)
  if client.number ~= 1 then return {type = "read"} end
  sent = sent + 1
  return {type = "transfer", from = 0, to = sent % 2 == 1 and 2 or 3, amount = 1}
end

function check_history(run)
  local min_far = {}  -- by the balance of account 3
  local far = 0
  for _, operation in ipairs(run.operations) do
    if operation.request.to == 2 and operation.outcome == "ok" then far = far + 1 end
    if operation.request.to == 3 then min_far[#min_far + 1] = far end
  end
  for _, operation in ipairs(run.operations) do
    local balances = operation.type == "read" and operation.outcome == "ok" and operation.reply.balances
    if type(balances) == "table" and math.type(balances["2"]) and balances["2"] < (min_far[balances["3"]] or 0) then
      return report_violation("money in transit", string.format(
        "a read has %s in account 3 and only %s in account 2, though %d had left for account 2 before",
        balances["3"], balances["2"], min_far[balances["3"]]), operation)
    end
  end
end
