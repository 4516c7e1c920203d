// The Lua code that is loaded with every user's workload: functions for reporting violations and
// metrics, and the entry points that C++ calls.
#pragma once

namespace faultrig {

inline constexpr const char* lua_workload_prelude = R"lua(
local seed = math.randomseed
local accusations, doubts, figures, faults = {}, {}, {}, {}
local is_checking = false

-- Requests are made in another Lua state, whose reports nobody would read.
local function expect_checking(name)
  if not is_checking then error(name .. " works only in check_history", 3) end
end

function report_violation(name, words, ...)
  expect_checking("report_violation")
  local numbers, are_operations = {}, select("#", ...) > 0
  for place, operation in ipairs({...}) do
    numbers[place] = type(operation) == "table" and math.type(operation.number) and operation.number
    are_operations = are_operations and numbers[place]
  end
  if type(name) ~= "string" or type(words) ~= "string" or not are_operations then
    error('write report_violation("name", "what is wrong", operation, ...)', 2)
  end
  accusations[#accusations + 1] = {name = name, words = words, operations = numbers}
end

function report_unknown(words)
  expect_checking("report_unknown")
  doubts[#doubts + 1] = tostring(words)
end

local function figure(name, ...)
  for _, value in ipairs({...}) do
    if type(value) ~= "number" or value ~= value or value == math.huge or value == -math.huge then
      error("`" .. tostring(name) .. "` is measured in numbers, and this is " .. tostring(value), 3)
    end
  end
  name = tostring(name)
  figures[name] = figures[name] or {part = 0, whole = 0, samples = {}}
  return figures[name]
end

function share(name, part, whole)
  local one = figure(name, part, whole)
  one.part, one.whole = one.part + part, one.whole + whole
end

function sample(name, value)
  local samples = figure(name, value).samples
  samples[#samples + 1] = value
end

-- The first fault that struck the node, or a link of it, between the two times; nil: none did.
function find_fault(node, from, to)
  for _, fault in ipairs(faults) do
    if fault.started <= (to or from) and (not fault.ended or fault.ended >= from) then
      for _, one in ipairs(fault.nodes) do
        if one == node then return fault end
      end
    end
  end
end

-- How many nodes were down from one time to the other; nil if any other fault was in force.
function only_down(from, to)
  local count = 0
  for _, fault in ipairs(faults) do
    if fault.started <= to and (not fault.ended or fault.ended >= from) then
      local stays = fault.started <= from and (not fault.ended or fault.ended > to)
      if not stays or fault.family ~= "kill" or fault.kind == "restart" then return nil end
      count = count + #fault.nodes
    end
  end
  return count
end

function faultrig_about()
  return {asks = type(request) == "function", judges = type(judge or check_history) == "function",
          ends = type(final) == "function", reads = reads, limits = limits, quiet = quiet}
end

function faultrig_begin(first, second) seed(first, second) end

local function expect_request(asked)
  if type(asked) == "table" and type(asked.type) == "string" then return asked end
  error('a request is a table with a type, as {type = "read"}, and this is a ' .. type(asked), 0)
end

function faultrig_request(client)
  local asked = request(client)
  return asked and expect_request(asked)
end

function faultrig_final(client)
  local asked = (final or request)(client)
  if asked == nil then return {} end
  if type(asked) == "table" and asked.type == nil then
    for _, one in ipairs(asked) do expect_request(one) end
    return asked
  end
  return {expect_request(asked)}
end

accuse, doubt, struck = report_violation, report_unknown, find_fault  -- their old names

-- `judge` is the old name of `check_history`. If a script has both, either may be a helper.
local function calls_check_history(run)
  local check, is_called = check_history, false
  check_history = function(...) is_called = true return check(...) end
  local is_ok, problem = pcall(judge, run)
  check_history = check
  if not is_called then accusations, doubts, figures = {}, {}, {} end
  if is_called and not is_ok then error(problem, 0) end
  return is_called
end

function faultrig_judge(run)
  faults, is_checking = run.faults, true
  local result
  if type(check_history) ~= "function" then
    result = judge(run)
  elseif type(judge) ~= "function" or not calls_check_history(run) then
    result = check_history(run)
  end
  local is_complaint = result == false or
      (type(result) == "string" and result:lower() ~= "ok" and result:lower() ~= "valid")
  if is_complaint and #accusations == 0 then
    report_unknown("check_history returned `" .. tostring(result) ..
                   "`; to report a violation, call report_violation")
  end
  return {accusations = accusations, doubts = doubts, figures = figures}
end
)lua";

}  // namespace faultrig
