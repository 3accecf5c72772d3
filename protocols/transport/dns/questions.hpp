#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/transport/dns/record.hpp"

/// Builds queries for upstream DNS servers and parses responses, using ldns.
namespace muster::dns {

/// Builds a query with recursion desired.
std::string question_of(const name& host, record_type type);

/// Returns the message with another ID. It must have at least two bytes.
std::string numbered(std::string message, std::uint16_t id);
std::uint16_t number_of(std::string_view message);

enum class verdict : std::uint8_t {
  foreign, ///< not a response to that query: forged or late
  useless, ///< the server could not answer; another one may
  settled, ///< a definite answer, positive or negative
};
verdict judge(std::string_view got, std::string_view sent);

/// Returns at most `count` records of a response, with their TTL set to `ttl`.
std::vector<record> records_in(std::string_view response, std::size_t count,
                               record::time_to_live ttl);

} // namespace muster::dns
