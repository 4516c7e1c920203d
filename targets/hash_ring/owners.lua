-- Clients ask every node who has each key. Faults change which servers a node hears; the judge compares
-- what comes of that, and needs no times.
reads = {"owners"}

function request() return {type = "owners"} end

local function set_of(list)
  local set = {}
  for _, item in ipairs(list) do set[item] = true end
  return set
end

-- Each key has an owner and another node as its spare, and nobody has too many.
local function is_wrong_alone(operation)
  local reply = operation.reply
  local servers, loads, most = set_of(reply.servers), {}, 0
  for key, owner in ipairs(reply.owners) do
    if not servers[owner] then
      accuse("no owner", "key " .. key .. " belongs to nobody", operation)
      return true
    elseif #reply.servers > 1 and (reply.spares[key] == owner or not servers[reply.spares[key]]) then
      accuse("no second copy", "only n" .. owner .. " has key " .. key, operation)
      return true
    end
    loads[owner] = (loads[owner] or 0) + 1
    most = math.max(most, loads[owner])
  end
  sample("highest load by mean load", most * #reply.servers / #reply.owners)
  local room = -(-#reply.owners * reply.load_percent // (100 * #reply.servers))
  if most > room then accuse("overloaded", "a server has " .. most .. " keys and room for " .. room, operation) end
  return most > room
end

-- A key moves between two servers that are in both rings only if a full one has passed it on.
local function is_wrong_together(one, other)
  local here, there, moved, needless = set_of(one.reply.servers), set_of(other.reply.servers), 0, 0
  for key, owner in ipairs(one.reply.owners) do
    local next_owner = other.reply.owners[key]
    if owner ~= next_owner then moved = moved + 1 end
    if owner ~= next_owner and there[owner] and here[next_owner] then needless = needless + 1 end
  end
  local is_wrong = needless > one.reply.passed_on + other.reply.passed_on
  if is_wrong then accuse("keys shuffled", needless .. " keys move between servers that stay", one, other) end
  if math.abs(#one.reply.servers - #other.reply.servers) == 1 then
    share("keys that move with one server", moved, #one.reply.owners)
  end
  return is_wrong
end

function judge(run)
  local first, latest = {}, {} -- by the servers of the ring; by node
  for _, operation in ipairs(run.operations) do
    if operation.outcome == "ok" then
      local ring = table.concat(operation.reply.servers, " ")
      local same, before = first[ring], latest[operation.node]
      if same and table.concat(same.reply.owners, " ") ~= table.concat(operation.reply.owners, " ") then
        return accuse("two owners", "the same servers have other keys", same, operation)
      end
      if not same and is_wrong_alone(operation) then return end
      local has_changed = before and table.concat(before.reply.servers, " ") ~= ring
      if has_changed and is_wrong_together(before, operation) then return end
      first[ring], latest[operation.node] = same or operation, operation
    end
  end
  if not next(first) then doubt("nobody has answered") end
end
