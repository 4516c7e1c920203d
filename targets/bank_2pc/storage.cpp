// The records of a ledger as bytes: the number of the kind, then the parts of the record. Numbers
// are in base 128 with the lowest digits first.
#include "targets/bank_2pc/ledger.hpp"
#include "targets/kit/fields.hpp"
#include "targets/kit/value_bytes.hpp"

namespace faultrig::bank_2pc {
namespace {

struct ByteSink {
  std::string& out;
  // Small numbers of either sign stay small: 0, -1, 1, -2 ... become 0, 1, 2, 3 ...
  void number(std::int64_t part) {
    append_number(out,
                  (static_cast<std::uint64_t>(part) << 1) ^ static_cast<std::uint64_t>(part >> 63));
  }
  void size(std::size_t items) { number(static_cast<std::int64_t>(items)); }
  void text(const std::string& part) {
    size(part.size());
    out += part;
  }
};

// Once something is wrong, all is.
struct ByteSource {
  ByteReader in;
  bool is_good = true;

  bool good() const { return is_good; }
  std::int64_t number(std::int64_t low, std::int64_t high) {
    const std::uint64_t folded = in.number();
    const auto part = static_cast<std::int64_t>((folded >> 1) ^ (~(folded & 1) + 1));
    is_good = is_good && in.good() && part >= low && part <= high;
    return is_good ? part : low;
  }
  // Everything counted takes a byte at least, so a count beyond the bytes there are is a lie.
  std::size_t size() {
    const std::int64_t items = number(0, largest_field);
    is_good = is_good && items <= std::ssize(in.rest());
    return is_good ? static_cast<std::size_t>(items) : 0;
  }
  std::string text() {
    const std::size_t length = size();
    const std::string_view rest = in.rest();
    in = ByteReader(rest.substr(length));
    return std::string(rest.substr(0, length));
  }
};

// Nothing where no kind has that number.
template <std::size_t kind = 0>
std::optional<Record> record_of(std::size_t wanted, ByteSource& in) {
  if constexpr (kind < std::variant_size_v<Record>) {
    if (wanted != kind) return record_of<kind + 1>(wanted, in);
    return draw<std::variant_alternative_t<kind, Record>>(in);
  }
  return std::nullopt;
}

}  // namespace

void append_record(std::string& out, const Record& record) {
  faultrig::append_record(out, [&] {
    out += static_cast<char>(record.index());
    ByteSink sink{out};
    std::visit([&](const auto& typed) { pour(typed, sink); }, record);
  });
}

std::optional<TornTail> replay(std::string_view bytes, Ledger& ledger) {
  return read_records(bytes, [&](std::string_view payload) -> std::string {
    ByteSource source{ByteReader(payload)};
    const std::optional<Record> record = record_of(source.in.number(), source);
    if (!record || !source.good() || !source.in.is_done()) return "a record of no known kind";
    ledger.apply(*record);
    return "";
  });
}

}  // namespace faultrig::bank_2pc
