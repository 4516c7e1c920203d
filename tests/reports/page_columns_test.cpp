#include "reports/page/payload.hpp"

#include <gtest/gtest.h>
#include <zlib.h>

#include <map>

#include "harness/archives.hpp"
#include "harness/random.hpp"
#include "reports/words.hpp"
#include "tests/reports/run_support.hpp"

namespace faultrig {
namespace {

// Reads a column number by number, as reports/web/columns.ts does.
class Column {
 public:
  explicit Column(std::string bytes) : bytes_(std::move(bytes)) {}
  std::uint64_t next() {
    std::uint64_t number = 0;
    for (unsigned shift = 0;; shift += 7) {
      const auto byte = static_cast<unsigned char>(bytes_.at(at_++));
      number |= static_cast<std::uint64_t>(byte & 127U) << shift;
      if (byte < 128) return number;
    }
  }
  std::int64_t signed_next() { return from_zigzag(next()); }
  static std::int64_t from_zigzag(std::uint64_t number) {
    return static_cast<std::int64_t>(number >> 1U) * (number % 2 == 0 ? 1 : -1) -
           static_cast<std::int64_t>(number % 2);
  }
  bool is_at_end() const { return at_ == bytes_.size(); }

 private:
  std::string bytes_;
  std::size_t at_ = 0;
};

std::string value_from(Column& column, std::int64_t& last, const std::vector<std::string>& texts) {
  const std::uint64_t code = column.next();
  const auto step = Column::from_zigzag(code >> 2U);
  switch (code & 3U) {
    case 0:
      return "nil";
    case 1:
      return std::to_string(last += step);
    case 2:
      return texts.at(code >> 2U);
    default:
      last += step;
      const std::string first = std::to_string(last);
      return "[" + first + "," + std::to_string(last += column.signed_next()) + "]";
  }
}

std::vector<Operation> random_operations(Random& random, int count) {
  std::vector<Operation> operations;
  for (int i = 0; i < count; ++i) {
    const auto number = [&] { return Value(static_cast<std::int64_t>(random.below(1000)) - 500); };
    const Value values[] = {Value(),
                            number(),
                            Value::list({number(), number()}),
                            Value("text"),
                            Value(std::int64_t{1} << 60),
                            Value::list({number()}),
                            Value(2.5)};
    const double at = static_cast<double>(i) * 0.01;
    const auto outcome = static_cast<Outcome>(random.below(3));
    operations.push_back(make_operation(static_cast<ProcessId>(random.below(5)), "cas",
                                        values[random.below(7)], values[random.below(7)], outcome,
                                        at, at + 0.001 * static_cast<double>(random.below(50)),
                                        random.chance({1, 3}) ? "" : "n1"));
  }
  number_events(operations);
  for (Operation& operation : operations) {
    operation.key.reset();
    if (random.chance({2, 3})) operation.key = Value(static_cast<std::int64_t>(random.below(3)));
  }
  return operations;
}

TEST(PageColumns, HoldEveryOperation) {
  Random random(5);
  for (int round = 0; round < 50; ++round) {
    const std::vector<Operation> operations = random_operations(random, 40);
    const PageColumns written = columns_of(operations);
    std::map<std::string_view, Column> columns;
    for (const auto& [name, bytes] : written.columns) columns.emplace(name, Column(bytes));
    std::map<std::uint64_t, std::int64_t> last;
    std::int64_t event = 0, time = 0;
    for (const Operation& operation : operations) {
      ASSERT_EQ(event += columns.at("asked_event").signed_next(), operation.invoked_at);
      const std::uint64_t answered = columns.at("answered_event").next();
      ASSERT_EQ(answered == 0, operation.completed_at == Operation::never);
      if (answered > 0) {
        ASSERT_EQ(event + Column::from_zigzag(answered - 1), operation.completed_at);
      }
      time += columns.at("asked_time").signed_next();
      ASSERT_EQ(time, operation.invoke_time.count() / written.nanoseconds);
      columns.at("duration").next();
      ASSERT_EQ(written.processes.at(columns.at("process").next()),
                std::to_string(operation.process));
      ASSERT_EQ(static_cast<Outcome>(columns.at("outcome").next()), operation.outcome);
      const std::uint64_t key = columns.at("key").next();
      ASSERT_EQ(key == 0 ? "" : written.keys.at(key - 1),
                operation.key ? value_words(*operation.key) : "");
      ASSERT_EQ(value_from(columns.at("input"), last[key], written.texts),
                value_words(operation.input));
      ASSERT_EQ(value_from(columns.at("output"), last[key], written.texts),
                value_words(operation.output));
    }
    EXPECT_TRUE(columns.at("input").is_at_end());
    EXPECT_FALSE(columns.contains("asked_place")) << "our own events need no other numbers";
  }
}

TEST(PageColumns, ForeignTimesAndIndicesMayBeAnything) {
  std::vector<Operation> operations(3);
  operations[0].invoked_at = std::numeric_limits<std::int64_t>::min();
  operations[1].invoke_time = Time::max();
  operations[1].complete_time = Time::min();
  operations[2].invoked_at = std::numeric_limits<std::int64_t>::max();
  operations[2].completed_at = 0;
  EXPECT_EQ(columns_of(operations).columns.size(), 12u);
  EXPECT_EQ(columns_of(std::span<const Operation>()).columns.size(), 12u);
}

TEST(PageColumns, ManyLongTextsAreCutAndSaySo) {
  std::vector<Operation> operations;
  for (int i = 0; i < 120'000; ++i) {
    operations.push_back(make_operation(
        0, "write", Value(std::string(150, 'x') + std::to_string(i)), {}, Outcome::ok, i, i, "n1"));
  }
  const PageColumns columns = columns_of(operations);
  EXPECT_TRUE(columns.has_short_texts);
  std::size_t bytes = 0;
  for (const std::string& text : columns.texts) bytes += text.size();
  EXPECT_LT(bytes, 16'000'000u);
}

TEST(PagePacking, Base64AsTheStandardHasIt) {
  const std::pair<const char*, const char*> cases[] = {
      {"", ""}, {"f", "Zg=="}, {"fo", "Zm8="}, {"foo", "Zm9v"}, {"foobar", "Zm9vYmFy"}};
  for (const auto& [bytes, text] : cases) EXPECT_EQ(to_base64(bytes), text);
}

TEST(PagePacking, GzipUnpacksToTheSame) {
  std::string bytes;
  Random random(3);
  for (int i = 0; i < 300'000; ++i) bytes += static_cast<char>(random.below(i % 1000 + 1));
  for (const std::string& original : {std::string(), bytes}) {
    std::string packed = gzipped(original);
    std::string unpacked(original.size() + 1, '\0');
    z_stream stream{};
    ASSERT_EQ(inflateInit2(&stream, 15 + 16), Z_OK);
    stream.next_in = reinterpret_cast<Bytef*>(packed.data());
    stream.avail_in = static_cast<uInt>(packed.size());
    stream.next_out = reinterpret_cast<Bytef*>(unpacked.data());
    stream.avail_out = static_cast<uInt>(unpacked.size());
    EXPECT_EQ(inflate(&stream, Z_FINISH), Z_STREAM_END);
    unpacked.resize(stream.total_out);
    inflateEnd(&stream);
    EXPECT_EQ(unpacked, original);
  }
}

}  // namespace
}  // namespace faultrig
