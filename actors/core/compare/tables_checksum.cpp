#include "actors/core/compare/tables_checksum.hpp"

#include <array>
#include <string>
#include <utility>

#include "actors/core/base/crc32c.hpp"
#include "actors/core/model/table.hpp"
#include "muster/record.pb.h"

namespace muster::compare {

namespace {

void put_length(char* to, std::size_t length) {
  for (std::size_t i = 0; i < 4; ++i)
    to[i] = static_cast<char>(length >> (8 * i));
}

/// Returns what all versions store alike in a row of remembered responses. Such
/// rows outlast a rolling upgrade, and their messages, reasons and data can
/// contain the wording of the version that wrote them.
std::string without_texts(std::string_view key, std::string_view value) {
  static const auto of_responses = key_codec::encode(std::uint64_t{1});
  pb::DedupeRecord record;
  if (!key.starts_with(of_responses)
      || !record.ParseFromArray(value.data(), static_cast<int>(value.size())))
    return std::string(value);
  record.clear_message();
  record.clear_reason();
  record.clear_data();
  return record.SerializeAsString();
}

} // namespace

/// Includes the lengths, so that moving a byte between key and value changes
/// the checksum.
void checksum_builder::add(table_id table, std::string_view key,
                           std::string_view value) {
  std::array<char, 9> head{static_cast<char>(table)};
  put_length(head.data() + 1, key.size());
  put_length(head.data() + 5, value.size());
  auto sum = crc32c({head.data(), head.size()}, sum_.checksum);
  sum = crc32c(key, sum);
  sum_.checksum = crc32c(value, sum);
  sum_.bytes += key.size() + value.size();
  ++sum_.rows;
}

result<bool> checksum_builder::go_on(std::size_t bytes_max) {
  const auto first = sum_.rows;
  const auto enough = sum_.bytes + bytes_max;
  auto last = after_;
  bool all = true;
  const auto read =
      tables_->read(after_, [&](table_id table, std::string_view key,
                                std::string_view value) {
        if (sum_.rows > first && sum_.bytes >= enough) {
          all = false;
          return false;
        }
        if (table == table_id::dedupe)
          add(table, key, without_texts(key, value));
        else
          add(table, key, value);
        last.table = table;
        last.key = key;
        return true;
      });
  MUSTER_TRY(read);
  after_ = std::move(last);
  return all;
}

} // namespace muster::compare
