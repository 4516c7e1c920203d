-- Elections compare logs by their last entries, so these have to be the newest ones.
rule("terms never fall in a log", "appended", function(event)
  local term, last_term = event.fields.term, event.fields.last_term
  if type(term) ~= "number" or type(last_term) ~= "number" or last_term >= term then return end
  return event.node .. " has an entry of term " .. term .. ", and its log ends with one of term " .. last_term
end)
