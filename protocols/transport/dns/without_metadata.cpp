#include "protocols/transport/dns/without_metadata.hpp"

#include <optional>
#include <string_view>
#include <utility>

#include <ldns/ldns.h>

namespace muster::dns {

namespace {

bool is_text_record(const record& one) {
  return ldns_rr_get_type(one.get()) == LDNS_RR_TYPE_TXT;
}

class zone_without_metadata final : public zone {
public:
  explicit zone_without_metadata(std::shared_ptr<const zone> inner)
      : inner_(std::move(inner)) {}

  std::string_view product() const noexcept override {
    return inner_->product();
  }
  bool covers(const name& queried) const override {
    return inner_->covers(queried);
  }
  reply none(const question& query) const override {
    return inner_->none(query);
  }

  std::optional<reply> answer(const question& query) const override {
    auto narrowed = query;
    // No zone has HINFO records, so this gives the proper negative response.
    if (query.type == record_type::txt)
      narrowed.type = record_type::hinfo;
    auto out = inner_->answer(narrowed);
    if (!out)
      return out;
    // ANY returns TXT records after its other answers, and Consul adds them to
    // addresses.
    std::erase_if(out->answers, is_text_record);
    std::erase_if(out->additional, [](const reply::additional_record& each) {
      return is_text_record(each.what);
    });
    return out;
  }

private:
  const std::shared_ptr<const zone> inner_;
};

} // namespace

std::shared_ptr<const zone>
without_metadata(std::shared_ptr<const zone> inner) {
  return std::make_shared<zone_without_metadata>(std::move(inner));
}

} // namespace muster::dns
