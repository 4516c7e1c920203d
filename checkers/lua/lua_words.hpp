// The part of every script's environment that is written in Lua. It replaces the functions whose
// results depend on addresses or on the clock: pairs and next go in the order of the keys, sort is
// stable, and a table is printed as "table".
#pragma once

namespace faultrig {

inline constexpr const char* lua_words = R"lua(
local next_of_lua, text_of_lua, format_of_lua = next, tostring, string.format
local set_metatable, get_metatable, protected = setmetatable, getmetatable, pcall
local type, rawget, rawset, rawequal, select, error = type, rawget, rawset, rawequal, select, error
local keys_of, null = faultrig_keys, null
faultrig_keys = nil

local function event_of(value, name)
  local meta = get_metatable(value)
  return type(meta) == "table" and rawget(meta, name)
end

function pairs(map)
  local own = event_of(map, "__pairs")
  if own then return own(map) end
  if type(map) ~= "table" then
    error("bad argument #1 to 'pairs' (table expected, got " .. type(map) .. ")", 2)
  end
  local keys, place = keys_of(map), 0
  return function()
    local key, value
    repeat
      place = place + 1
      key = keys[place]
      if key == nil then return nil end
      value = rawget(map, key)
    until value ~= nil
    return key, value
  end
end

-- A traversal by next sorts the keys once, when it begins.
local traversals = set_metatable({}, {__mode = "k"})

function next(map, before)
  if next_of_lua(map) == nil then return nil end
  local walk = before ~= nil and traversals[map]
  if not walk or not rawequal(walk.keys[walk.place], before) then
    walk = {place = 0}
    if before == nil then
      walk.keys = keys_of(map)
    else
      -- It may have been removed since it was returned.
      local value = rawget(map, before)
      rawset(map, before, true)
      walk.keys = keys_of(map)
      rawset(map, before, value)
      repeat walk.place = walk.place + 1 until rawequal(walk.keys[walk.place], before)
    end
    traversals[map] = walk
  end
  while true do
    walk.place = walk.place + 1
    local key = walk.keys[walk.place]
    if key == nil then return nil end
    local value = rawget(map, key)
    if value ~= nil then return key, value end
  end
end

-- Lua would call the handler of an exceeded limit without any limit.
local function handled(handler, ok, ...)
  if ok then return true, ... end
  return false, (select(2, protected(handler, (...))))
end

function xpcall(body, handler, ...) return handled(handler, protected(body, ...)) end

local function merge(list, first, last, before, room)
  if first >= last then return end
  local middle = (first + last) // 2
  merge(list, first, middle, before, room)
  merge(list, middle + 1, last, before, room)
  table.move(list, first, middle, first, room)
  local left, right, to = first, middle + 1, first
  while left <= middle do
    if right <= last and before(list[right], room[left]) then
      list[to], right = list[right], right + 1
    else
      list[to], left = room[left], left + 1
    end
    to = to + 1
  end
end

function table.sort(list, before)
  merge(list, 1, #list, before or function(a, b) return a < b end, {})
end

function tostring(value)
  local kind = type(value)
  if rawequal(value, null) then return "null" end
  local is_address = kind == "function" or (kind == "table" and not event_of(value, "__tostring"))
  return is_address and kind or text_of_lua(value)
end

local find = string.find

function string.format(text, ...)
  if find(text, "p", 1, true) then
    for letter in string.gmatch(text, "%%[-+ #.%d]*(.)") do
      if letter == "p" then error("%p is not available, since addresses differ between runs", 2) end
    end
  end
  local values = table.pack(...)
  for place = 1, values.n do
    local kind = type(values[place])
    if kind == "table" or kind == "function" or kind == "userdata" then
      values[place] = tostring(values[place])
    end
  end
  return format_of_lua(text, table.unpack(values, 1, values.n))
end

-- What runs when memory is collected could not be stopped.
function setmetatable(value, meta)
  if meta and rawget(meta, "__gc") ~= nil then error("__gc is not for scripts", 2) end
  return set_metatable(value, meta)
end

math.randomseed(1, 0)
)lua";

}  // namespace faultrig
