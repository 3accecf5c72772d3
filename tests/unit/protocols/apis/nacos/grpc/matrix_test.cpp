// Who may do what by gRPC: every type of message for every kind of caller. New
// types join by themselves.
#include <doctest/doctest.h>

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/apis/nacos/grpc/message_table.hpp"
#include "tests/unit/protocols/apis/nacos/grpc/guarded_node.hpp"

using namespace muster;
using namespace muster::test;
using namespace muster::nacos::remote;
using namespace std::chrono_literals;
using common::action;

namespace {

constexpr int forbidden = 403;

enum class kind { nobody, stranger, late, reader, elsewhere, admin };

struct shown_by_kind {
  kind who;
  std::string_view name;
  headers shown;
};

/// By the rules alone. The requests ask for things in `public`.
bool may(kind who, const common::permission& needs) {
  if (needs.what == action::none || who == kind::admin)
    return true;
  return who == kind::reader && needs.what == action::read;
}

/// Names what any type of message may be about.
json::object about_everything() {
  const json::object instance{{"ip", "10.0.0.1"}, {"port", 80}};
  json::object out{{"dataId", "a"},
                   {"group", "g"},
                   {"tenant", ""},
                   {"content", "x"},
                   {"namespace", "public"},
                   {"groupName", "g"},
                   {"serviceName", "s"},
                   {"groupKeyPattern", "public>>g>>*"},
                   {"watchType", "add"},
                   {"receivedGroupKeys", json::array{}},
                   {"pageNo", 1},
                   {"pageSize", 10},
                   {"type", "registerInstance"},
                   {"subscribe", true},
                   {"listen", true}};
  out["instance"] = instance;
  out["instances"] = json::array{instance};
  out["configListenContexts"] = json::array{
      {{"dataId", "a"}, {"group", "g"}, {"tenant", ""}, {"md5", ""}}};
  return out;
}

} // namespace

TEST_CASE("matrix: no message admits an unauthorized caller") {
  guarded_node node;
  const auto add = [&](const std::string& name, const std::string& resource,
                       const std::string& actions) {
    node.put_user(name, "secret");
    node.change(role_bind("role-" + name, name));
    node.change(permission_put("role-" + name, resource, actions));
  };
  add("reader", "public:*:*", "r");
  add("elsewhere", "dev:*:*", "rw");
  node.put_user("root", "of all", pb::UserPut::FIRST_ADMIN);
  const std::vector<shown_by_kind> callers{
      {kind::nobody, "nobody", {}},
      {kind::stranger, "bad token", with_token("a.b.c")},
      {kind::late, "expired token", with_token(node.token_of("root", 6h))},
      {kind::reader, "reader", with_token(node.token_of("reader"))},
      {kind::elsewhere, "another namespace",
       with_token(node.token_of("elsewhere"))},
      {kind::admin, "administrator", with_token(node.token_of("root"))},
  };
  std::size_t cases = 0;
  std::size_t wrong = 0;
  for (const auto& [who, name, shown] : callers) {
    shown_client client{node};
    for (const auto& type : message_types()) {
      // Refused whoever sends them.
      if (type.from == source::cluster)
        continue;
      CAPTURE(name);
      CAPTURE(type.name);
      const auto code = client.code(type.name, about_everything(), shown);
      CHECK((code != forbidden) == may(who, type.needs));
      ++cases;
      wrong += code == 0 && !may(who, type.needs) ? 1 : 0;
    }
  }
  CHECK(wrong == 0);
  CHECK(cases >= 6 * 13);
  MESSAGE("board: access_cases=", cases, " wrongly_let_in=", wrong);
}
