#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/host_port.hpp"
#include "actors/core/base/result.hpp"
#include "actors/core/base/secret.hpp"

namespace muster {

/// Where a SQL database is and how to get in. An empty text was not given.
struct database_url {
  enum class product : std::uint8_t { postgres, mysql };

  product kind = product::postgres;
  std::vector<host_port> hosts; ///< at least one
  std::string name;
  std::string schema;
  std::string user;
  secret password;
  std::string time_zone;
  std::string tls_mode; ///< in the words of libpq's `sslmode`
  std::string tls_ca, tls_certificate, tls_key;
};

/// Reads `[jdbc:]postgres[ql]|mysql|mariadb://[user[:password]@]hosts/name[?…]`
/// and ignores unknown parameters. An error quotes nothing of the text. Pure.
result<database_url> parse_database_url(std::string_view text);

/// A zone as PostgreSQL and the C library read it. To them "GMT+8" is west of
/// Greenwich, to Java and to people east. Names stay as they are.
std::string posix_time_zone(std::string_view zone);

} // namespace muster
