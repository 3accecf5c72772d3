// Rules of Consul's policies, as anybody may send them.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "actors/core/consul_acl/permissions.hpp"

using namespace muster::consul::acl;
using muster::access::action;

namespace {

void require(bool what) {
  if (!what)
    std::abort();
}

/// Who may write all below a name may write what is there, and who may write
/// something may read it.
void use(const std::vector<rule>& rules) {
  const token_permissions may(rules, default_policy::deny);
  const muster::access::caller who{.who = make_principal("a", may), .from = {}};
  for (const auto& each : rules) {
    const auto what = resource(each.of, each.name);
    require(!who.may(action::write, what) || who.may(action::read, what));
    require(!may.may_all(action::write, each.of, each.name)
            || who.may(action::write, what));
  }
}

} // namespace

/// Rules that are accepted are the same once they are written and read again;
/// others are refused in words of Consul.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const auto rules = read_rules(text);
  if (!rules) {
    const std::string_view why = rules.error().message;
    require(why.starts_with("Failed to parse ACL rules: ")
            || why.starts_with("Invalid "));
    return 0;
  }
  require(read_rules(to_text(*rules)) == *rules);
  if (rules->size() < 100) // it is asked about each of them
    use(*rules);
  return 0;
}
