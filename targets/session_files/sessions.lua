-- Clients open a file, read and write it, and close it. No content is written twice. An open must show a
-- content that was closed, and none that is older than a close that was done before.
reads = {"open", "read"}
local files = {"a", "b"}
local sessions, last = {}, 0

local function open() return {type = "open", file = files[math.random(#files)]} end

-- Requests carry what the judge wants to know of their session; the nodes do not look at it.
function request(client)
  local ended = client.last
  if not ended or ended.outcome ~= "ok" or ended.request.type == "close" then return open() end
  if ended.request.type == "open" then
    sessions[client.number] = {handle = ended.reply.handle, file = ended.request.file, content = ended.reply.content}
  end
  local session, dice = sessions[client.number], math.random(5)
  if dice == 1 then return {type = "read", handle = session.handle, expects = session.content} end
  if dice > 2 then return {type = "close", handle = session.handle, of = session.file, wrote = session.wrote} end
  last = last + 1
  session.content = last .. ("."):rep(math.random(0, 4))
  session.wrote = session.content
  return {type = "write", handle = session.handle, content = session.content}
end

function final()
  local requests = {}
  for _, file in ipairs(files) do requests[#requests + 1] = {type = "open", file = file} end
  return requests
end

-- One content for each version and one version for each content. Gives the versions of the contents.
local function versions_of(run)
  local by_version, by_content = {}, {}
  for _, operation in ipairs(run.operations) do
    local version = operation.outcome == "ok" and operation.reply.version
    if version then
      local file = operation.request.file or operation.request.of
      local fact = {version = version, content = operation.request.wrote or operation.reply.content, operation = operation}
      local twin, copy = by_version[file .. version], by_content[fact.content]
      if twin and twin.content ~= fact.content then
        return accuse("two contents", "version " .. version .. " of " .. file .. " has two contents", twin.operation, operation)
      elseif copy and copy.version ~= version then
        return accuse("written back twice", "one close has made two versions of " .. file, copy.operation, operation)
      end
      by_version[file .. version], by_content[fact.content] = fact, fact
    end
  end
  return by_content
end

function judge(run)
  local versions = versions_of(run)
  if not versions then return end
  local closes, done = {}, {}
  for _, operation in ipairs(run.operations) do
    local wrote = operation.request.wrote
    if wrote and operation.outcome ~= "fail" then closes[wrote] = operation end
    if wrote and operation.outcome == "ok" then done[#done + 1] = operation end
  end
  table.sort(done, function(a, b) return a.ended < b.ended end)

  local over, newest, least = 1, {}, {}
  for _, operation in ipairs(run.operations) do
    while done[over] and done[over].ended < operation.started do
      local close = done[over]
      -- A close whose content nobody ever saw is newer than those that were done before it began.
      local fact, file = versions[close.request.wrote] or {version = least[close]}, close.request.of
      if not newest[file] or fact.version > newest[file].version then newest[file] = {version = fact.version, close = close} end
      over = over + 1
    end
    local closed = newest[operation.request.of]
    least[operation] = closed and closed.version + 1 or 1
    local reply = operation.outcome == "ok" and operation.reply
    if reply and operation.type == "read" and reply.content ~= operation.request.expects then
      return accuse("session disturbed", "a session reads what it has neither opened nor written", operation)
    elseif reply and operation.type == "open" then
      local close, before = closes[reply.content], newest[operation.request.file]
      share("opens served from the cache", reply.cached and 1 or 0, 1)
      if reply.content ~= "" and (not close or close.started > operation.ended) then
        return accuse("never closed", "an open shows a content that nobody has closed", operation)
      elseif before and reply.version < before.version then
        return accuse("stale open", "an open misses a close that was done before", before.close, operation)
      end
    end
  end
  if #done == 0 then doubt("no file was written") end
end
