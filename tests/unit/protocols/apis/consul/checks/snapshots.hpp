#pragma once

#include <memory>
#include <string>

#include "actors/core/catalog/table_snapshot.hpp"
#include "actors/core/model/catalog/tables.hpp"
#include "muster/query.pb.h"

namespace muster::test {

inline pb::CheckRecord check_of(const std::string& type,
                                const std::string& target = {}) {
  pb::CheckRecord out;
  out.set_host("H");
  out.set_id(type);
  out.set_name(type);
  out.set_type(type);
  out.mutable_probe()->set_target(target);
  out.mutable_probe()->set_interval_ms(100);
  return out;
}

/// Makes each book of the one before and of rows.
class table_snapshots {
public:
  void put(const pb::CheckRecord& check) {
    row<model::catalog::check_table>(check.host(), check.id())
        .set_record(check.SerializeAsString());
  }
  void drop(const pb::CheckRecord& check) {
    row<model::catalog::check_table>(check.host(), check.id());
  }
  void put_host(const std::string& name) {
    pb::HostRecord host;
    host.set_name(name);
    host.set_address("127.0.0.1");
    row<model::catalog::host_table>(name, "").set_record(
        host.SerializeAsString());
  }
  void put_service(const std::string& host, const std::string& id) {
    pb::HostedServiceRecord service;
    service.set_id(id);
    row<model::catalog::service_table>(host, id).set_record(
        service.SerializeAsString());
  }

  muster::catalog::table_snapshot_ptr table_snapshot() {
    if (!rows_.rows().empty())
      table_snapshot_ = std::make_shared<muster::catalog::table_snapshot>(
          table_snapshot_->with(rows_));
    rows_.Clear();
    return table_snapshot_;
  }

private:
  template <class Table>
  pb::Rows::Row& row(const std::string& host, const std::string& id) {
    auto& out = *rows_.add_rows();
    out.mutable_key()->set_table(static_cast<std::uint32_t>(Table::id));
    out.mutable_key()->set_key(model::catalog::on_host(host, id));
    return out;
  }

  pb::Rows rows_;
  muster::catalog::table_snapshot_ptr table_snapshot_ =
      std::make_shared<muster::catalog::table_snapshot>();
};

} // namespace muster::test
