-- Every message of this schedule takes at least 15 ms. A request that goes on to the leader needs
-- at least three messages, so a faster response shows that the node did not ask.
local too_fast = 0.044  -- seconds
local max_leaders = 3  -- as in calm.lua
local sent = 0

reads = {"echo"}

function request(client)
  sent = sent + 1
  return {type = "echo", echo = "Please echo " .. sent}
end

function check_history(run)
  local nodes, examples = {}, {}
  for _, operation in ipairs(run.operations) do
    if operation.outcome == "ok" then
      if operation.reply.echo ~= operation.request.echo then
        return report_violation("echo", "the response has another value than the request", operation)
      end
      if operation.ended - operation.started < too_fast and not nodes[operation.node] then
        nodes[operation.node] = true
        examples[#examples + 1] = operation
      end
    end
  end
  -- With threads, the clients' messages are not delayed.
  if #examples > max_leaders and not run.live then
    report_violation("does not ask the leader", string.format(
      "%d nodes responded sooner than they could have asked the leader", #examples), table.unpack(examples))
  end
end
