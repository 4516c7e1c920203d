-- Each client takes a lock that nobody else wants, and gives it back. Whether that succeeds is
-- what the item counts.
function request(client)
  local holds = client.last and client.last.request.type == "acquire" and client.last.outcome ~= "fail"
  return {type = holds and "release" or "acquire", key = client.number, owner = client.number}
end

function judge(run)
  local before = {}  -- by lock
  for _, operation in ipairs(run.operations) do
    if operation.type == "acquire" and operation.outcome == "ok" then
      local last, token = before[operation.request.key], operation.reply.token
      if type(token) ~= "number" then return accuse("no token", "the answer has no number `token`", operation) end
      if last and token <= last.reply.token then
        return accuse("token does not grow", "token " .. token .. " follows " .. last.reply.token, last, operation)
      end
      before[operation.request.key] = operation
    end
  end
end
