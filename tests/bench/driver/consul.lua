-- For wrk: PUTs of a path and a body in which KEY is one of 1,000 and NEW never repeats,
-- for a write that changes nothing may cost nothing.
local path, body, round
local count = 0

function init(arguments)
  path, body, round = arguments[1], arguments[2], arguments[3]
end

function request()
  count = count + 1
  local words = {KEY = count % 1000, NEW = round .. "-" .. count}
  return wrk.format("PUT", (path:gsub("%u%u%u", words)), nil, (body:gsub("%u%u%u", words)))
end
