#include <algorithm>
#include <array>

#include "actors/core/base/ascii.hpp"
#include "protocols/apis/nacos/codec/json_fields.hpp"
#include "protocols/apis/nacos/http/core_handlers.hpp"
#include "protocols/apis/nacos/http/read.hpp"

/// The log's level while running.
namespace muster::nacos {

namespace {

/// Nacos has a log per module, such as `core-auth`; here is one, which has the
/// lines of them all.
bool is_log(std::string_view name) {
  constexpr std::array<std::string_view, 5> modules{"muster", "root", "core",
                                                    "config", "naming"};
  return std::ranges::find(modules, name.substr(0, name.find('-')))
         != modules.end();
}

struct wanted_level {
  std::string log;
  std::string level;
};

or_error<wanted_level> read_level(const http::request& request) {
  const auto sent = read_operands(request, {"logName", "logLevel"});
  if (!sent)
    return refuse(sent.error());
  wanted_level wanted{sent->at(0), sent->at(1)};
  if (wanted.log.empty())
    return refuse(missing_argument("logName"));
  if (wanted.level.empty())
    return refuse(missing_argument("logLevel"));
  return wanted;
}

} // namespace

or_error<std::vector<std::string>>
read_operands(const http::request& request,
              std::initializer_list<std::string_view> names) {
  std::vector<std::string> out;
  for (const auto name : names)
    out.emplace_back(request.params().get(name));
  if (request.has_form() || request.body.empty())
    return out;
  const auto json = common::parse_json(request.body, client_json);
  if (!json || !(*json)->is(common::json_kind::object))
    return refuse(invalid("the body must be a JSON object"));
  json_fields in(**json);
  auto value = out.begin();
  for (const auto name : names) {
    if (const auto text = in.text(name))
      *value = *text;
    if (!in.good())
      return refuse(
          invalid(std::string{name} + " must be a string or a number"));
    ++value;
  }
  return out;
}

awaitable<response> log_level_admin(context& c) {
  const auto answer = [&](const api_error& e) {
    return error_reply(family::envelope, c.request, e);
  };
  auto wanted = read_level(c.request);
  if (!wanted)
    co_return answer(wanted.error());
  if (!is_log(wanted->log))
    co_return answer(
        invalid("logName '" + wanted->log
                + "': the only log of this server is muster"));
  wanted->level = ascii::lower(wanted->level);
  if (const auto done = c.node.set_log_level(wanted->level); !done)
    co_return answer(invalid(done.error().message));
  co_return envelope("null");
}

} // namespace muster::nacos
