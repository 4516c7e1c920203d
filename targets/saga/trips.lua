-- Clients book trips of three steps, and some ask for more seats than a service gives. In the end each
-- node says what the services hold for its trips: all seats of a trip, or none.
reads = {"audit"}
quiet = 2
local last = 0

function request()
  last = last + 1
  return {type = "book", trip = last, seats = {math.random(10), math.random(10), math.random(11)}}
end

function final() return {type = "audit"} end

local function check(audit, bookings)
  local held, open = {}, {}
  for _, trip in ipairs(audit.reply.open) do open[trip] = true end
  for _, row in ipairs(audit.reply.held) do
    held[row.trip] = held[row.trip] or {0, 0, 0}
    held[row.trip][row.step] = row.seats
  end
  for _, booking in ipairs(bookings) do
    local trip = booking.request.trip
    if booking.ended < audit.started and not open[trip] then
      local seats, wanted = table.concat(held[trip] or {0, 0, 0}, ", "), table.concat(booking.request.seats, ", ")
      local words = "trip " .. trip .. " wanted " .. wanted .. " seats and holds " .. seats
      if booking.outcome == "ok" and seats ~= wanted then
        return accuse("booked wrongly", words, booking, audit)
      elseif booking.outcome == "fail" and held[trip] then
        return accuse("not undone", words .. ", though it has failed", booking, audit)
      elseif held[trip] and seats ~= wanted then
        return accuse("half done", words, booking, audit)
      end
    end
  end
end

function judge(run)
  local bookings, audits = {}, {}
  for _, operation in ipairs(run.operations) do
    if operation.type == "book" and operation.ended then
      bookings[operation.node] = bookings[operation.node] or {}
      table.insert(bookings[operation.node], operation)
    elseif operation.outcome == "ok" then
      audits[operation.node] = operation
    end
  end
  for node, own in pairs(bookings) do
    local audit = audits[node]
    if audit then check(audit, own) end
    if not audit then
      doubt(node .. " has given no audit")
    elseif #audit.reply.open > 0 then
      doubt(node .. " has sagas that are still open")
    end
  end
end
