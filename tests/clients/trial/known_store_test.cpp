// The store answers what drivers send, however the bytes are cut.
#include "live/clients/trial/known_store.hpp"

#include <gtest/gtest.h>

#include <stdexcept>

#include "harness/random.hpp"

namespace faultrig::live {
namespace {

std::string put(const std::string& path, const std::string& body) {
  return "PUT " + path + " HTTP/1.1\r\nHost: x\r\ncontent-length: " + std::to_string(body.size()) +
         "\r\n\r\n" + body;
}

struct Conversation {
  std::string said, answered;
};
const Conversation conversations[] = {
    {put("/kv/1", "7") + "GET /kv/1?now HTTP/1.1\r\n\r\nGET /kv/2 HTTP/1.1\r\n\r\n",
     "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: 0\r\n\r\n"
     "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: 1\r\n\r\n7"
     "HTTP/1.1 404 No\r\nContent-Type: application/json\r\nContent-Length: 0\r\n\r\n"},
    {"*3\r\n$3\r\nset\r\n$1\r\na\r\n$4\r\n1\r\n2\r\n*2\r\n$3\r\nGET\r\n$1\r\na\r\n"
     "*2\r\n$3\r\nGET\r\n$1\r\nb\r\n*4\r\n$4\r\nSADD\r\n$1\r\ns\r\n$1\r\n5\r\n$1\r\n5\r\n"
     "*2\r\n$8\r\nSMEMBERS\r\n$1\r\ns\r\n*1\r\n$4\r\nQUIT\r\n",
     "+OK\r\n$4\r\n1\r\n2\r\n$-1\r\n:2\r\n*1\r\n$1\r\n5\r\n-ERR unknown command\r\n"},
    {R"({"src":"c1","dest":"n1","body":{"type":"write","key":1,"value":7,"msg_id":1}})"
     "\n"
     R"({"src":"c1","dest":"n1","body":{"type":"read","key":1,"msg_id":2}})"
     "\n",
     R"({"body":{"in_reply_to":1,"type":"write_ok"},"dest":"c1","src":"n1"})"
     "\n"
     R"({"body":{"in_reply_to":2,"type":"read_ok","value":7},"dest":"c1","src":"n1"})"
     "\n"},
};

TEST(KnownStore, answers_however_the_bytes_are_cut) {
  Random random(1);
  for (const Conversation& one : conversations) {
    for (int round = 0; round < 30; ++round) {
      StoreData data;
      const auto talk = make_store_connection(one.said.front(), data);
      ASSERT_NE(talk, nullptr);
      std::string answered;
      for (std::size_t at = 0; at < one.said.size();) {
        const std::size_t size = round == 0 ? one.said.size() : 1 + random.below(9);
        answered += talk->answer(std::string_view(one.said).substr(at, size));
        at += size;
      }
      EXPECT_EQ(answered, one.answered);
    }
  }
}

TEST(KnownStore, ends_a_connection_that_talks_rubbish) {
  StoreData data;
  EXPECT_EQ(make_store_connection('\0', data), nullptr);
  for (const char* said : {"GETTING\r\n\r\n", "*x\r\n", "*1\r\n+2\r\n", "*99999999999999999999\r\n",
                           "{]\n", "PUT / HTTP/1.1\r\nContent-Length: -1\r\n\r\n"}) {
    EXPECT_THROW(make_store_connection(said[0], data)->answer(said), std::runtime_error) << said;
  }
}

}  // namespace
}  // namespace faultrig::live
