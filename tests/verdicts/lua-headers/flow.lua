function request(client)
  return {type = "order", path = "/orders", json = 1, headers = {Authorization = "Bearer " .. ("made"):rep(3)}}
end

function check_history(run)
  local first = run.operations[1]
  report_violation("example", "saw " .. #first.request.headers.Authorization .. " characters", first)
end
