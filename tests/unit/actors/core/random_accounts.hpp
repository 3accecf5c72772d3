#pragma once

#include <array>
#include <cstddef>
#include <random>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "actors/core/model/answer.hpp"
#include "tests/harness/support/account_commands.hpp"

namespace muster::test {

/// Random account commands on few names, so that they collide. Some begin
/// like others or hold a zero, so that keys could be mixed up.
class account_commands {
public:
  explicit account_commands(unsigned seed) : random_(seed) {}

  pb::Command next() {
    switch (below(14)) {
    case 0:
    case 1:
      return user_put(user(), pb::UserPut::CREATE, word());
    case 2: {
      auto command = user_put(user(), pb::UserPut::UPDATE, word());
      if (below(2) == 0)
        command.mutable_user_put()->clear_password_hash();
      command.mutable_user_put()->set_source(word());
      return command;
    }
    case 3:
      return user_put(user(), pb::UserPut::FIRST_ADMIN, word());
    case 4:
      return user_remove(user());
    case 5:
    case 6:
      return role_bind(role(), user());
    case 7:
      return role_unbind(role(), below(2) == 0 ? user() : "");
    case 8:
    case 9:
      return permission_put(role(), resource(), action());
    case 10:
      return permission_remove(role(), resource(), action());
    case 11:
    case 12: {
      std::vector<std::string> managed;
      std::vector<std::string> roles;
      for (auto left = below(4); left > 0; --left) {
        managed.push_back(role());
        if (below(2) == 0)
          roles.push_back(managed.back());
      }
      return user_adopt(user(), word(), managed, roles, below(4) == 0);
    }
    default:
      return secret_draw(word(), word());
    }
  }

  std::size_t below(std::size_t n) { return random_() % n; }
  std::string resource() {
    std::string out = one_of("public:", ":", "dev:", "*:", "console/");
    for (auto left = below(4); left > 0; --left)
      out += one_of("*", "a", "b", ":", "c");
    return out;
  }

private:
  template <class... Texts>
  std::string one_of(const Texts&... texts) {
    return std::array{std::string(texts)...}[below(sizeof...(texts))];
  }
  std::string word() { return one_of("x", "y", "z"); }
  std::string user() {
    return one_of("a", "ab", std::string("a\0", 2), "\xC3\xA4");
  }
  std::string role() { return one_of("a", "ab", "r", "ROLE_ADMIN"); }
  std::string action() { return one_of("r", "w", "rw"); }

  std::mt19937 random_;
};

/// All rows of accounts, some at a time.
inline pb::Rows all_account_rows(const state_reader& state,
                                 std::uint32_t limit) {
  pb::Rows all;
  pb::Query query;
  auto& what = *query.mutable_account_rows();
  what.set_limit(limit);
  do {
    pb::Answer answer;
    REQUIRE(model::answer(state, query, answer));
    CHECK(answer.account_rows().rows_size() <= static_cast<int>(limit));
    all.mutable_rows()->MergeFrom(answer.account_rows().rows());
    *what.mutable_from() = answer.account_rows().next();
  } while (!what.from().key().empty());
  return all;
}

} // namespace muster::test
