#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "actors/core/model/apollo/structure.hpp"
#include "protocols/apollo/open_api/operation.hpp"
#include "protocols/common/text/words.hpp"

/// How the operations of this folder turn to the tables.
namespace muster::apollo::structure {

namespace st = ap::structure;
using domain = model::apollo_structure_domain;

/// About the place of the path.
inline st::Read question(const call& in, st::Read::Kind kind) {
  st::Read out;
  out.set_kind(kind);
  *out.mutable_place() = in.place;
  out.mutable_envs()->Add(in.shared.envs.begin(), in.shared.envs.end());
  return out;
}

inline void set_window(st::Read& what, call::window shown) {
  what.set_page(shown.page);
  what.set_size(shown.size);
}

/// As `ask`; what the tables refuse is the answer.
template <class Then>
step look(const st::Read& what, Then then) {
  return ask<domain>(
      what,
      [go_on = std::move(then)](call& in, const st::Found& found) -> step {
        if (!found.refusal().empty())
          return fail(found.is_not_found() ? errc::not_found
                                           : errc::invalid_argument,
                      found.refusal());
        return go_on(in, found);
      });
}

/// `named` is the operator of the body.
inline st::Change change_by(call& in, std::string_view named = {}) {
  st::Change out;
  *out.mutable_by() = in.author(named);
  return out;
}

/// For the refusals that Apollo words in another way than `call::author`.
inline bool can_name_author(const call& in, std::string_view named) {
  return in.who.is != visitor::kind::consumer || !named.empty()
         || !common::blank(in.query("operator"));
}

/// A member of an object, without blanks around it.
inline std::string word(call& in, const json_value& of, std::string_view name) {
  return std::string(common::trim(in.text(of, name)));
}

inline void require_same_app(call& in) {
  const auto named = in.text(in.body(), "appId");
  in.require(common::same_letters(named, in.place.app()),
             "AppId not equal. AppId in path = " + in.place.app()
                 + ", AppId in payload = " + named);
}

/// Answers with that namespace or branch; the caller asks for the right.
step show_namespace(call& in, const ap::Place& place);

} // namespace muster::apollo::structure
