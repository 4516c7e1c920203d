-- One client empties account 0, which nothing refills, while the others read. Its balance is then
-- known at each transfer.
local amounts = {101, 60, 41, 40, 1}
local sent = 0

reads = {"read"}

function request(client)
  if client.number ~= 1 or sent == #amounts then return {type = "read"} end
  sent = sent + 1
  return {type = "transfer", from = 0, to = sent, amount = amounts[sent]}
end

function check_history(run)
  local balance = 100
  for _, operation in ipairs(run.operations) do
    if operation.type == "transfer" then
      local amount, is_done = operation.request.amount, operation.outcome == "ok"
      if not is_done and not (operation.error or ""):find("precondition-failed", 1, true) then return end
      if is_done ~= (amount <= balance) then
        return report_violation("funds", string.format("a transfer of %d from an account with %d %s",
          amount, balance, is_done and "succeeded" or "was refused"), operation)
      end
      if is_done then balance = balance - amount end
    end
  end
end
