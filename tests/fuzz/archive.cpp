// Archives of configs, and their metadata.
#include <cstdint>
#include <cstdlib>
#include <tuple>

#include "actors/core/base/utf8.hpp"
#include "protocols/apis/nacos/http/transfer/archive.hpp"

using namespace muster::common;
using namespace muster::nacos::transfer;

namespace {

auto kept_of(const transfer_item& one) {
  return std::tuple(one.path(), one.content, one.type,
                    one.details[muster::model::description_field],
                    one.app_name.value_or(""), one.tags.value_or(""),
                    one.encrypted_data_key);
}

/// What is imported is the same after an export and another import.
void go_round(std::vector<zip_entry> files) {
  const auto first = unpack(std::move(files));
  if (!first)
    return;
  // Such names are refused before anything is stored.
  for (const auto& one : first->configs)
    for (const char sign : one.path())
      if (static_cast<unsigned char>(sign) <= ' ' || one.group.front() < ' '
          || one.data_id.front() < ' ')
        return;
  const auto bytes =
      write_zip(pack(first->configs, metadata_form::yaml).value());
  const auto again = unpack(read_zip(bytes.value()).value()).value();
  if (again.configs.size() != first->configs.size())
    std::abort();
  for (std::size_t i = 0; i < again.configs.size(); ++i)
    if (kept_of(again.configs[i]) != kept_of(first->configs[i]))
      std::abort();
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  const std::string text{reinterpret_cast<const char*>(data), size};
  // Within an archive its checksums would stop most changes of the metadata.
  for (const auto* name : {".meta.yml", ".metadata.yml"})
    go_round({{"shop/a.yml", "a: 1"}, {name, text}});
  constexpr zip_limits limits{.entries_max = 20, .bytes_max = 10'000};
  auto files = read_zip(text, limits);
  if (!files)
    return 0;
  std::size_t bytes = 0;
  for (const auto& file : *files) {
    bytes += file.content.size();
    if (bytes > limits.bytes_max || !muster::is_utf8(file.name))
      std::abort();
  }
  go_round(std::move(*files));
  return 0;
}
