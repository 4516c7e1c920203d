// A write-ahead log with group commit. A node adds each record together with a context, which says
// what to do once the record is durable:
//
//   log_.add(record, context);                                      // anywhere in a step
//   for (auto& entry : log_.safe(persisted.id)) ...                 // on Persisted, in order
//   log_.write_out(effects);                                        // at the end of every step
//
// One disk write is in flight at a time, and records added meanwhile share the next write and its
// sync. Record is a struct with a field list (fields.hpp), or a variant of such structs that have a
// `type`. Context is any copyable type. Cost: linear in what is written.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/node/node.hpp"
#include "targets/kit/fields.hpp"
#include "targets/kit/record_file.hpp"
#include "targets/kit/value_bytes.hpp"

namespace faultrig {

// Encodes and decodes a log record. A target with a disk format of its own specialises this.
template <typename Record>
struct RecordForm {
  static void write(std::string& out, const Record& record) {
    append_value(out, field_value(record));
  }
  static std::optional<Record> read(ByteReader& in) { return field_from<Record>(in.value()); }
};
template <HasFields... Structs>
struct RecordForm<std::variant<Structs...>> {
  using Record = std::variant<Structs...>;
  static void write(std::string& out, const Record& record) { append_value(out, body_of(record)); }
  static std::optional<Record> read(ByteReader& in) { return BodyReader<Record>::read(in.value()); }
};

template <typename Record, typename Context>
class DurableLog {
 public:
  struct Entry {
    Record record;
    Context context;
  };

  // If `syncs` is false, nothing waits for the disk. Several targets use that as a planted bug.
  explicit DurableLog(std::string file = "log", bool syncs = true)
      : file_(std::move(file)), syncs_(syncs) {}

  // Calls `take` for every surviving record, in order. A torn tail was never acknowledged, and is
  // cut off so that records appended later can be read.
  template <typename Take>
  void recover(const DiskImage& disk, Effects& effects, Take take) {
    const auto found = disk.find(file_);
    if (found == disk.end()) return;
    std::string whole;
    const auto torn = read_records(found->second, [&](std::string_view payload) {
      ByteReader in(payload);
      std::optional<Record> record = RecordForm<Record>::read(in);
      if (!in.is_done() || !record) return std::string("a record that no node writes");
      append_record(whole, [&] { whole += payload; });
      take(std::move(*record));
      return std::string();
    });
    if (!torn) return;
    effects.trace(file_.substr(0, file_.find('.')) + ".torn_tail",
                  {{"at", torn->at}, {"bytes", torn->bytes}, {"why", torn->why}});
    effects.persist({++last_, DiskWrite::Kind::replace, file_, std::move(whole), true});
  }

  // Queues a record for the next `write_out`. `context` is handed back with it once it is durable.
  void add(Record record, Context context = {}) {
    waiting_.push_back({std::move(record), std::move(context)});
  }

  // Submits the added records to the disk, unless a write is already in flight.
  void write_out(Effects& effects) {
    if (!written_.empty() || waiting_.empty()) return;
    std::string bytes;
    for (const Entry& entry : waiting_) {
      append_record(bytes, [&] { RecordForm<Record>::write(bytes, entry.record); });
    }
    written_.swap(waiting_);
    effects.persist({++last_, DiskWrite::Kind::append, file_, std::move(bytes), syncs_});
  }

  // Removes and returns the entries that the completed write `id` has made durable.
  std::vector<Entry> safe(PersistId id) {
    if (id != last_) return {};
    return std::exchange(written_, {});
  }
  // If syncing is off, no write is ever confirmed, so this removes and returns the submitted
  // entries as if they were durable. Otherwise it returns nothing.
  std::vector<Entry> take_unsynced() {
    if (syncs_) return {};
    return std::exchange(written_, {});
  }
  // Returns whether no record is waiting to become durable; the file may hold many.
  bool is_empty() const { return waiting_.empty() && written_.empty(); }

 private:
  std::string file_;
  bool syncs_;
  PersistId last_ = 0;
  std::vector<Entry> waiting_;  // not yet submitted
  std::vector<Entry> written_;  // submitted, but not known to be durable
};

}  // namespace faultrig
