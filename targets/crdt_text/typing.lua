-- Clients type phrases into one text and erase words. No word is typed twice: "7b" is the second word of
-- phrase 7. Every answer has the text, and how many edits of each node are in it.
reads = {"read"}
quiet = 3
local longest = 24 -- words; beyond that clients erase
local last = 0

function request(client)
  local text = client.last and client.last.outcome == "ok" and client.last.reply.text
  if not text then return {type = "read"} end
  if math.random(longest) <= #text then return {type = "erase", word = text[math.random(#text)]} end
  last = last + 1
  local words = {}
  for letter in ("abc"):sub(1, math.random(3)):gmatch(".") do words[#words + 1] = last .. letter end
  -- Many type at the beginning, so that they get in each other's way.
  return {type = "insert", at = math.random(2) == 1 and 0 or math.random(0, #text), words = words}
end

function final() return {type = "read"} end

-- The author finds the phrase where it was typed.
local function check_place(operation)
  local words, text = operation.request.words, operation.reply.text
  local at = math.min(operation.request.at, #text - #words)
  for i, word in ipairs(words) do
    if text[at + i] ~= word then
      accuse("wrong place", word .. " is not where it was typed", operation)
      return true
    end
  end
end

-- One phrase may stand within another, but two do not take turns.
local function check_phrases(operation)
  local open, closed = {}, {}
  for _, word in ipairs(operation.reply.text) do
    local phrase = word:sub(1, -2)
    if closed[phrase] then
      accuse("interleaved", "phrases " .. phrase .. " and " .. closed[phrase] .. " take turns", operation)
      return true
    end
    if closed[phrase] == nil then
      open[#open + 1], closed[phrase] = phrase, false
    end
    while open[#open] ~= phrase do closed[table.remove(open)] = phrase end
  end
end

-- A text has the words that its edits have typed and not erased.
local function check_words(read, edits, maybe_erased)
  local there = {}
  for _, word in ipairs(read.reply.text) do there[word] = true end
  for _, edit in ipairs(edits) do
    local author = edit.reply.author
    local is_in = edit.reply.version[author] <= read.reply.version[author]
    if not is_in and author == read.reply.author and edit.ended < read.started then
      return accuse("edit forgotten", read.node .. " has forgotten an edit of its own", edit, read)
    elseif is_in and there[edit.request.word] then
      return accuse("erased word is back", edit.request.word .. " was erased", edit, read)
    end
    for _, word in ipairs(is_in and edit.request.words or {}) do
      if not there[word] and not maybe_erased[word] then
        return accuse("word lost", word .. " was typed and never erased", edit, read)
      end
    end
  end
end

function judge(run)
  local by_version, latest, edits, maybe_erased = {}, {}, {}, {}
  for _, operation in ipairs(run.operations) do
    if operation.type == "erase" and operation.outcome ~= "fail" then maybe_erased[operation.request.word] = true end
    if operation.outcome == "ok" then
      if operation.type ~= "read" then edits[#edits + 1] = operation end
      if operation.type == "insert" and check_place(operation) then return end
      local version = table.concat(operation.reply.version, " ")
      local other = by_version[version]
      if other and table.concat(other.reply.text, " ") ~= table.concat(operation.reply.text, " ") then
        return accuse("texts differ", "the same edits have made two texts", other, operation)
      end
      if not other and check_phrases(operation) then return end
      by_version[version], latest[operation.node] = operation, operation
    end
  end
  local agreed
  for _, operation in pairs(latest) do
    check_words(operation, edits, maybe_erased)
    local version = table.concat(operation.reply.version, " ")
    if agreed and agreed ~= version then return doubt("in the end the nodes do not have the same edits") end
    agreed = version
  end
  if #edits == 0 then doubt("nobody has typed anything") end
end
