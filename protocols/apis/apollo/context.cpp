#include "protocols/apis/apollo/context.hpp"

#include "actors/core/base/hash.hpp"
#include "actors/core/model/apollo/numbers.hpp"
#include "protocols/base/http/request_id.hpp"

namespace muster::apollo {

frontend::store store_of(api::node& node, const api::request_meta& meta) {
  return {node, meta, model::apollo::home};
}

result<std::string> data_of(result<model::outcome> done) {
  MUSTER_TRY(done);
  return std::move(done->data);
}

ap::Author author_named(std::string user) {
  ap::Author out;
  out.set_user(std::move(user));
  out.set_nonce(stable_hash(common::generate_request_id()));
  return out;
}

} // namespace muster::apollo
