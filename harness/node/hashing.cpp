#include "harness/node/hashing.hpp"

#include <array>
#include <bit>
#include <cmath>

#include "checkers/history/numbers/number.hpp"
#include "checkers/history/numbers/ratio.hpp"

namespace faultrig {
namespace {

// The bytes there as a number, the first one lowest. Compilers make one load of it.
std::uint64_t read_eight(const char* at) {
  const auto byte = [at](int place) {
    return std::uint64_t{static_cast<unsigned char>(at[place])} << (8 * place);
  };
  return byte(0) | byte(1) | byte(2) | byte(3) | byte(4) | byte(5) | byte(6) | byte(7);
}

// The first one highest.
std::uint64_t read_four(const char* at) {
  const auto byte = [at](int place) {
    return std::uint64_t{static_cast<unsigned char>(at[place])} << (24 - 8 * place);
  };
  return byte(0) | byte(1) | byte(2) | byte(3);
}

constexpr std::uint64_t start_for(std::size_t size) { return combine(0x51ed270b7a1b3c5dULL, size); }

// Most texts are names of fields, which are short.
constexpr auto short_starts = [] {
  std::array<std::uint64_t, 16> starts{};
  for (std::size_t size = 0; size < starts.size(); ++size) starts[size] = start_for(size);
  return starts;
}();

// Equal numbers need not be equal bits: the zeros, and what is not a number.
std::uint64_t bits_of(double number) {
  if (std::isnan(number)) return 1;
  return std::bit_cast<std::uint64_t>(number == 0.0 ? 0.0 : number);
}

// 2.0 equals 2, and 1e20 equals 100000000000000000000.
[[gnu::noinline]] std::uint64_t hash_of_real(const Value& value) {
  if (value.is_integer()) return stable_hash(Value(value.as_integer()));
  const auto kind = static_cast<std::uint64_t>(Value::Kind::real);
  const ExactNumber* exact = value.as_exact();
  const double number = value.as_real();
  if (exact == nullptr && !(std::abs(number) > 1e15 && std::isfinite(number))) {
    return combine(kind, bits_of(number));
  }
  const std::string text = to_text(exact != nullptr ? *exact : exact_of(number));
  return combine(kind, stable_hash(std::string_view(text)));
}

}  // namespace

[[gnu::flatten, gnu::noinline]] std::uint64_t stable_hash(std::string_view text) {
  std::uint64_t hash =
      text.size() < short_starts.size() ? short_starts[text.size()] : start_for(text.size());
  while (text.size() >= 8) {
    hash = combine(hash, read_eight(text.data()));
    text.remove_prefix(8);
  }
  if (text.empty()) return hash;
  // The remaining bytes as a number, the first one highest. The parts that are read may overlap.
  const std::size_t size = text.size();
  if (size >= 4) {
    return combine(hash, read_four(text.data()) << (8 * (size - 4)) | read_four(&text[size - 4]));
  }
  const auto byte = [&](std::size_t place) {
    return std::uint64_t{static_cast<unsigned char>(text[place])} << (8 * (size - 1 - place));
  };
  return combine(hash, byte(0) | byte(size / 2) | byte(size - 1));
}

[[gnu::flatten, gnu::noinline]] std::uint64_t stable_hash(const Value& value) {
  const auto kind = static_cast<std::uint64_t>(value.kind());
  switch (value.kind()) {
    case Value::Kind::nil:
      return combine(kind, 0);
    case Value::Kind::boolean:
      return combine(kind, value.as_boolean() ? 1 : 0);
    case Value::Kind::integer:
      return combine(kind, static_cast<std::uint64_t>(value.as_integer()));
    case Value::Kind::real:
      return hash_of_real(value);
    case Value::Kind::string:
      if (value.is_keyword())
        return combine(kind, stable_hash(std::string_view(':' + value.as_string())));
      return combine(kind, stable_hash(std::string_view(value.as_string())));
    case Value::Kind::list: {
      std::uint64_t hash = combine(kind, value.as_list().size());
      for (const Value& item : value.as_list()) hash = combine(hash, stable_hash(item));
      return hash;
    }
    case Value::Kind::map: {
      std::uint64_t hash = combine(kind, value.as_map().size());
      for (const auto& [key, field] : value.as_map()) {
        hash = combine(combine(hash, stable_hash(std::string_view(key))), stable_hash(field));
      }
      return hash;
    }
  }
  return kind;
}

}  // namespace faultrig
