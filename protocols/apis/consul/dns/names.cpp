#include "protocols/apis/consul/dns/names.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "protocols/base/text/words.hpp"

namespace muster::consul {

namespace {

using common::same_letters;
using label_span = std::span<const std::string_view>;

/// The labels that give a name's kind. Some kinds have no names below them.
constexpr std::array<std::pair<std::string_view, std::optional<name_kind>>, 7>
    kinds{{{"service", name_kind::service},
           {"node", name_kind::node},
           {"addr", name_kind::addr},
           {"connect", name_kind::connect},
           {"virtual", name_kind::virtual_ip},
           {"ingress", {}},
           {"query", name_kind::query}}};

const std::pair<std::string_view, std::optional<name_kind>>*
find_kind(std::string_view label) {
  const auto it = std::ranges::find_if(
      kinds, [&](const auto& each) { return same_letters(each.first, label); });
  return it == kinds.end() ? nullptr : &*it;
}

/// `[datacenter[.dc]]`
bool is_here(label_span behind, std::string_view datacenter) {
  return behind.empty()
         || (same_letters(behind[0], datacenter)
             && (behind.size() == 1
                 || (behind.size() == 2 && same_letters(behind[1], "dc"))));
}

/// Removes `name.port` from before or after `datacenter.dc`, and returns the
/// name, or "" if there is none.
std::string_view take_port(label_span& behind) {
  if (behind.size() != 2 && behind.size() != 4)
    return {};
  for (std::size_t at = 0; at < behind.size(); at += 2)
    if (same_letters(behind[at + 1], "port")) {
      const auto port = behind[at];
      behind = at == 0 ? behind.subspan(2) : behind.first(2);
      return port;
    }
  return {};
}

bool has_form_of_rfc2782(label_span labels) {
  return labels.size() >= 2 && labels[0].size() > 1 && labels[0][0] == '_'
         && labels[1].size() > 1 && labels[1][0] == '_';
}

} // namespace

std::optional<meaning> read_name(label_span labels,
                                 std::string_view datacenter) {
  for (auto at = labels.size(); at-- > 0;) {
    const auto* kind = find_kind(labels[at]);
    if (kind == nullptr)
      continue;
    const auto before = labels.first(at);
    auto behind = labels.subspan(at + 1);
    const auto port = kind->second == name_kind::service ? take_port(behind)
                                                         : std::string_view{};
    if (!kind->second || before.empty() || !is_here(behind, datacenter))
      return std::nullopt;
    return meaning{*kind->second, before,
                   (*kind->second == name_kind::service
                    || *kind->second == name_kind::query)
                       && before.size() == 2 && has_form_of_rfc2782(before),
                   port};
  }
  // `_service._tcp` alone is enough.
  if (has_form_of_rfc2782(labels) && is_here(labels.subspan(2), datacenter))
    return meaning{name_kind::service, labels.first(2), true};
  return std::nullopt;
}

} // namespace muster::consul
