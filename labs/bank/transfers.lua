-- Clients move money and read all accounts. A read has the total, and each of its balances fits the
-- transfers that were answered before it and those that may have happened.
local accounts, first_balance = 6, 20

reads = {"read"}

function request()
  if math.random(3) == 1 then return {type = "read"} end
  local from = math.random(0, accounts - 1)
  local to = (from + math.random(accounts - 1)) % accounts
  return {type = "transfer", from = from, to = to, amount = math.random(12)}
end

-- One reader only: many at once would meet each other's locks.
function final(client) return client.number == 1 and {{type = "read"}} or {} end

-- The least and the most that the account can have had during the operation.
local function bounds(transfers, account, during)
  local least, most = first_balance, first_balance
  for _, transfer in ipairs(transfers) do
    if transfer.started > during.ended then break end
    local body = transfer.request
    local change = body.to == account and body.amount or body.from == account and -body.amount or 0
    local is_sure = transfer.outcome == "ok" and transfer.ended < during.started
    if is_sure or change < 0 then least = least + change end
    if is_sure or change > 0 then most = most + change end
  end
  return least, most
end

local function judge_read(transfers, read)
  local balances, total = read.reply.balances, 0
  for account = 0, accounts - 1 do
    local balance = type(balances) == "table" and balances[tostring(account)]
    if math.type(balance) ~= "integer" then
      return "no balance", "the answer has no whole number for account " .. account
    end
    total = total + balance
  end
  if total ~= accounts * first_balance then
    return "wrong total", "the accounts have " .. total .. " in all, not " .. accounts * first_balance
  end
  for account = 0, accounts - 1 do
    local balance, least, most = balances[tostring(account)], bounds(transfers, account, read)
    if balance < 0 then return "wrong balance", "account " .. account .. " has " .. balance end
    if balance < least or balance > most then
      return "wrong balance", "account " .. account .. " has " .. balance .. "; by the transfers it has "
        .. (least == most and least or "from " .. least .. " to " .. most)
    end
  end
end

local function judge_refusal(transfers, refused)
  if not refused.error:find("precondition-failed", 1, true) then return end
  local least = bounds(transfers, refused.request.from, refused)
  if least < refused.request.amount then return end
  return "wrong refusal", "account " .. refused.request.from .. " had " .. least .. " at least"
end

-- Whether no other request was under way, and the locks of earlier ones have long been released.
local function ran_alone(operations, transfer)
  for _, other in ipairs(operations) do
    local overlaps = other.started <= transfer.ended and
      (other.outcome == "info" or other.ended + 0.1 > transfer.started)
    if other.number ~= transfer.number and overlaps then return false end
  end
  return true
end

-- Returns an aborted transfer that only lacked funds, if no transfer in the run got error 22.
local function misreported_refusal(run, transfers)
  if #run.faults > 0 then return end
  local found = {}
  for _, operation in ipairs(run.operations) do
    if operation.type == "transfer" and operation.outcome == "fail" then
      if operation.error:find("precondition-failed", 1, true) then return end
      local _, most = bounds(transfers, operation.request.from, operation)
      if most < operation.request.amount and ran_alone(run.operations, operation) then
        table.insert(found, operation)
      end
    end
  end
  return found[3]  -- a single one may have been aborted for another reason
end

function judge(run)
  local transfers = {}
  for _, operation in ipairs(run.operations) do
    if operation.type == "transfer" and operation.outcome ~= "fail" then table.insert(transfers, operation) end
  end
  for _, operation in ipairs(run.operations) do
    local name, words
    if operation.type == "read" and operation.outcome == "ok" then
      name, words = judge_read(transfers, operation)
    elseif operation.type == "transfer" and operation.outcome == "fail" then
      name, words = judge_refusal(transfers, operation)
    end
    if name then return accuse(name, words, operation) end
  end
  local refused = misreported_refusal(run, transfers)
  if refused then
    return accuse("error code", "account " .. refused.request.from .. " had insufficient funds, but the error is not 22", refused)
  end
end
