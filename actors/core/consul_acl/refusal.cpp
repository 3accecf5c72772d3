#include "actors/core/consul_acl/refusal.hpp"

namespace muster::consul::acl {

namespace {

std::string_view need_word(access::action what) noexcept {
  if (what == access::action::write)
    return to_string(level::write);
  return to_string(what == access::action::list ? level::list : level::read);
}

} // namespace

std::string refusal(const access::caller& who, access::action what, kind of,
                    std::string_view name) {
  std::string out = "Permission denied";
  if (!who.who)
    return out;
  const auto is_anonymous = who.who->name == anonymous;
  out += is_anonymous ? ": anonymous token"
                      : ": token with AccessorID '" + who.who->name + '\'';
  out += " lacks permission '";
  out += to_string(of);
  out += ':';
  out += need_word(what);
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

result<void> require(const access::caller& who, access::action what, kind of,
                     std::string_view name) {
  if (who.may(what, resource(of, name)))
    return {};
  return fail(errc::permission_denied, refusal(who, what, of, name));
}

result<question> read_question(std::string_view resource,
                               std::string_view wanted) {
  const auto of = find_kind(resource);
  if (!of)
    return fail(errc::invalid_argument, "Invalid ACL resource requested: \""
                                            + std::string(resource) + '"');
  const auto allows = find_level(wanted);
  if (allows == level::read)
    return question{*of, access::action::read, false};
  if (allows == level::write)
    return question{*of, access::action::write, false};
  if (*of == kind::key && allows == level::list)
    return question{*of, access::action::list, false};
  if (*of == kind::key && wanted == "write-prefix")
    return question{*of, access::action::write, true};
  return fail(errc::invalid_argument,
              "Invalid access level for " + std::string(resource)
                  + " resource: " + std::string(wanted));
}

} // namespace muster::consul::acl
