#pragma once

#include <string_view>

#include "actors/core/model/apollo/structure.hpp"
#include "protocols/apis/apollo/open_api/operation.hpp"
#include "protocols/base/text/words.hpp"

/// Helpers to read and change Apollo's applications, clusters and namespaces.
namespace muster::apollo::structure {

namespace st = ap::structure;
using domain = model::apollo_structure_domain;

/// Builds a query about the place that the request path names.
inline st::Read question(const call& in, st::Read::Kind kind) {
  st::Read out;
  out.set_kind(kind);
  *out.mutable_place() = in.place;
  out.mutable_envs()->Add(in.shared.envs.begin(), in.shared.envs.end());
  return out;
}

inline void set_window(st::Read& query, call::window shown) {
  query.set_page(shown.page);
  query.set_size(shown.size);
}

/// `named` is the operator given in the body.
inline st::Change change_by(call& in, std::string_view named = {}) {
  st::Change out;
  *out.mutable_by() = in.author(named);
  return out;
}

/// An operation whose change consists only of the place that the path names.
template <ap::Place* (st::Change::*Field)()>
step change_at_path(call& in) {
  auto change = change_by(in);
  *(change.*Field)() = in.place;
  return propose<domain>(change);
}

inline void require_same_app(call& in) {
  const auto named = in.text(in.body(), "appId");
  in.require(common::same_letters(named, in.place.app()),
             "AppId not equal. AppId in path = " + in.place.app()
                 + ", AppId in payload = " + named);
}

/// A namespace with its items and their `extendInfo`.
json::object extended_view(const st::Shown& shown);

/// Responds with that namespace or branch. The caller must check permissions.
step show_namespace(call& in, const ap::Place& place);

} // namespace muster::apollo::structure
