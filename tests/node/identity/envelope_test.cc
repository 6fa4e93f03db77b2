#include "node/identity/envelope.h"

#include <gtest/gtest.h>

namespace ordeal {
namespace {

TEST(Envelope, CarriesTheIdsAndTheBody) {
  const Bytes payload = seal(ClusterId(7), FolderId(8), FolderId(9), "body");
  const auto envelope = std::get<Envelope>(decode_parcel(payload).value());
  EXPECT_EQ(envelope.cluster, ClusterId(7));
  EXPECT_EQ(envelope.from, FolderId(8));
  EXPECT_EQ(envelope.to, FolderId(9));
  EXPECT_EQ(envelope.body, "body");
}

TEST(Envelope, IsLeftOutIfAllIdsAreZero) {
  EXPECT_EQ(seal({}, {}, {}, "body"), "body");
  EXPECT_EQ(std::get<Envelope>(decode_parcel("body").value()).from, FolderId());
}

TEST(Envelope, RefusesWhatIsCutShort) {
  const Introduction introduction{FolderId(1),  FolderId(2), Introduction::Past::kMember,
                                  ClusterId(3), true,        {}};
  for (const Bytes& payload :
       {seal(ClusterId(1), {}, {}, ""), encode(Inquiry{FolderId(1)}), encode(introduction)}) {
    EXPECT_TRUE(decode_parcel(payload).has_value());
    for (std::size_t size = 1; size < payload.size(); ++size)
      EXPECT_FALSE(decode_parcel(std::string_view(payload).substr(0, size)).has_value()) << size;
  }
}

TEST(Folders, TakeNoBytesIfAllAreZero) {
  Folders folders{{NodeId(1), FolderId(5)}, {NodeId(2), FolderId(6)}};
  Encoder some;
  encode_folders(some, folders);
  Decoder in(some.data());
  EXPECT_EQ(decode_folders(in), folders);
  EXPECT_TRUE(in.finished());

  set_folder(folders, NodeId(1), FolderId());
  set_folder(folders, NodeId(2), FolderId());
  Encoder none;
  encode_folders(none, folders);
  EXPECT_EQ(none.data(), "");
}

}  // namespace
}  // namespace ordeal
