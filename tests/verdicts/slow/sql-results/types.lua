function request(client)
  return {type = "select", sql = [[SELECT true, 0.1::float8, 2.50::numeric, '7'::text, '{"a": 1}'::jsonb, NULL, '']]}
end

function check_history(run)
  for _, operation in ipairs(run.operations) do
    local row = operation.outcome == "ok" and operation.reply.rows[1]
    if row and not (row[1] == true and row[2] == 0.1 and row[3] == 2.5 and row[4] == "7" and row[5].a == 1
                    and row[6] == nil and row[7] == "") then
      report_violation("wrong type", "a field has lost its type", operation)
    end
  end
end
