#include "protocols/apis/apollo/open_api/migration.hpp"

#include <array>

#include "actors/core/model/apollo/migration.hpp"
#include "protocols/apis/apollo/open_api/operation.hpp"

namespace muster::apollo {

namespace {
namespace migration_api {

using domain = model::apollo_migration_domain;

template <class Message>
Message message_in(call& in) {
  Message what;
  in.require(what.ParseFromString(std::string(in.request.body)),
             "the body is not a migration request");
  in.require(what.units_size() <= domain::rows_max, "too many units");
  what.set_env(in.place.env());
  what.DiscardUnknownFields();
  return what;
}

step answer_with(call& /*in*/, const domain::found& answer) {
  return http::reply(200, "application/octet-stream",
                     answer.SerializeAsString());
}

step take(call& in) {
  const auto what = message_in<domain::change>(in);
  // The state machine has no JSON parser, so this is validated here.
  for (const auto& line : what.piece().histories()) {
    const auto context = common::parse_json(line.context());
    in.require(context && (*context)->is(common::json_kind::object),
               "the context of a release history entry is not a JSON object");
  }
  return propose<domain>(what, answer_with);
}

step compare(call& in) {
  return ask<domain>(message_in<domain::read>(in), answer_with);
}

constexpr std::array rows{
    row<take, right::super_admin, audience::people, body_is::anything>(
        http::method::post, APOLLO_V1 "/envs/{env}/migration"),
    flagged(
        row_flag::only_reads,
        row<compare, right::super_admin, audience::people, body_is::anything>(
            http::method::post, APOLLO_V1 "/envs/{env}/migration/comparison"))};

} // namespace migration_api
} // namespace

std::span<const common::route> migration_routes() {
  return migration_api::rows;
}

} // namespace muster::apollo
