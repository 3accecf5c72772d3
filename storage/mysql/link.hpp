#pragma once

#include <cstdint>
#include <memory>
#include <stop_token>
#include <string>

#include "actors/core/base/database_url.hpp"
#include "storage/mysql/local_time.hpp"
#include "storage/sql/session.hpp"
#include "storage/sql/watchdog.hpp"

struct st_mysql;

namespace muster::storage::mysql {

enum class purpose : std::uint8_t { read, write };

/// A connection to one MySQL server. It blocks and throws like `sql::writer`.
class link {
public:
  using handle = std::unique_ptr<st_mysql, void (*)(st_mysql*)>;

  link(const database_url& url, const host_port& at, purpose to,
       const std::stop_token& stop);

  /// Passes the rows of all statements to `visit` as they arrive, with times in
  /// milliseconds since the epoch. `visit` must not run a statement.
  void run(const std::string& statements, const sql::row_visitor& visit);
  const local_time& times() const { return times_; }

private:
  void read_rows(const sql::row_visitor& visit);

  local_time times_;
  handle server_;
  sql::watchdog watchdog_;
};

} // namespace muster::storage::mysql
