#include "actors/core/consul_acl/refusal.hpp"

namespace muster::consul::acl {

namespace {

std::string_view need_word(access::action what) noexcept {
  if (what == access::action::write)
    return to_string(level::write);
  return to_string(what == access::action::list ? level::list : level::read);
}

} // namespace

std::string refusal(const access::caller& caller, access::action action,
                    kind of, std::string_view name) {
  std::string out = "Permission denied";
  if (!caller.who)
    return out;
  const auto is_anonymous = caller.who->name == anonymous;
  out += is_anonymous ? ": anonymous token"
                      : ": token with AccessorID '" + caller.who->name + '\'';
  out += " lacks permission '";
  out += to_string(of);
  out += ':';
  out += need_word(action);
  out += '\'';
  if (!name.empty()) {
    out += " on \"";
    out += name;
    out += '"';
  }
  if (is_anonymous)
    out += ". The anonymous token is used implicitly when a request does not "
           "specify a token.";
  return out;
}

result<void> require(const access::caller& caller, access::action action,
                     kind of, std::string_view name) {
  if (caller.may(action, resource(of, name)))
    return {};
  return fail(errc::permission_denied, refusal(caller, action, of, name));
}

result<question> read_question(std::string_view resource,
                               std::string_view requested) {
  const auto of = find_kind(resource);
  if (!of)
    return fail(errc::invalid_argument, "Invalid ACL resource requested: \""
                                            + std::string(resource) + '"');
  const auto allows = find_level(requested);
  if (allows == level::read)
    return question{*of, access::action::read, false};
  if (allows == level::write)
    return question{*of, access::action::write, false};
  if (*of == kind::key && allows == level::list)
    return question{*of, access::action::list, false};
  if (*of == kind::key && requested == "write-prefix")
    return question{*of, access::action::write, true};
  return fail(errc::invalid_argument,
              "Invalid access level for " + std::string(resource)
                  + " resource: " + std::string(requested));
}

} // namespace muster::consul::acl
