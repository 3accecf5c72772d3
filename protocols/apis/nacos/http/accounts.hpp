#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "actors/core/access/pattern.hpp"
#include "actors/core/accounts/table_snapshot.hpp"
#include "protocols/apis/nacos/http/calls.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/base/text/paging.hpp"

/// Helpers shared by the user, role and permission APIs. v1 and v3 differ only
/// in the format of their responses, which follows from the request's path.
namespace muster::nacos {

/// The user name of the first administrator.
inline constexpr std::string_view first_admin_name = "nacos";

/// Whether any user is an administrator.
bool has_admin(const accounts::table_snapshot& in);

/// Proposes a change. The state machine's rejections become 400 responses with
/// Nacos' texts.
awaitable<or_error<void>> change_accounts(context& c, pb::Command command);

/// Returns this node's snapshot of the accounts, which includes all changes
/// that this node has acknowledged.
or_error<api::account_snapshot_ptr> accounts_now(const context& c);

/// Hashes a new password. Fails with 400 if the password is too weak.
awaitable<or_error<std::string>> hash_password(context& c,
                                               std::string_view password);

/// Returns a required parameter, which must not be blank.
or_error<std::string_view> need_account(const context& c,
                                        std::string_view name);

/// Responds to a successful change with a text such as "create user ok!".
awaitable<http::response> change_and_reply(context& c, pb::Command command,
                                           std::string_view text);
/// `data` is JSON. v1 sends it without an envelope.
http::response data_reply(const context& c, std::string data);
http::response accounts_error(const context& c, const api_error& why);

/// Builds a filter from the parameter `name`. With `search=blur` it matches
/// substrings, or is a glob if it contains `*`. Otherwise it matches exactly.
/// An empty parameter matches everything.
access::pattern filter_of(const context& c, std::string_view name);

/// Counts all rows of a list and writes those on the requested page. A handler
/// owns it and uses it on the request's thread.
class page_writer {
public:
  /// Fails with 400 if `pageNo` or `pageSize` is missing or not a number.
  static or_error<page_writer> of(const context& c);

  /// Counts a row. Returns true if it is on the page and must be written.
  bool takes() noexcept { return total_++ / page_.size == page_.number - 1; }
  /// Writes one row from pairs of member name and text.
  template <class... Texts>
  void write(const Texts&... texts) {
    if (!rows_.empty())
      rows_ += ',';
    common::json_out out(rows_);
    out.object();
    (out.member(texts.first, std::string_view{texts.second}), ...);
    out.end();
  }

  std::string json() const;

private:
  explicit page_writer(common::page which) : page_(which) {}

  common::page page_;
  std::size_t total_ = 0;
  std::string rows_;
};

} // namespace muster::nacos
