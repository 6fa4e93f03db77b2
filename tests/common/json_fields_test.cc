#include "common/json_fields.h"

#include <gtest/gtest.h>

namespace ordeal {
namespace {

enum class Postage : std::uint8_t { kStandard, kExpress };

std::string_view postage_name(Postage postage) {
  return postage == Postage::kStandard ? "standard" : "express";
}

struct Parcel {
  NodeId to;
  std::uint32_t grams = 0;
  Postage postage = Postage::kStandard;

  friend bool operator==(const Parcel&, const Parcel&) = default;
};

struct Delivery {
  std::string driver = "unnamed";
  std::optional<Duration> took;
  std::vector<Parcel> parcels;
  std::map<std::string, double> costs;
  bool late = false;

  friend bool operator==(const Delivery&, const Delivery&) = default;
};

void json_fields(JsonFields& json, Parcel& parcel) {
  json.field("to", parcel.to);
  json.field("grams", parcel.grams);
  const auto word = json.word("postage", parcel.postage, Postage::kExpress, postage_name);
  if (word == "") json.refuse("no postage");
  if (word) json.leave_out();
}

void json_fields(JsonFields& json, Delivery& delivery) {
  json.field("driver", delivery.driver);
  json.field("took", delivery.took);
  json.field("parcels", delivery.parcels);
  json.field_if_set("costs", delivery.costs);
  json.field_if_set("late", delivery.late);
}

TEST(JsonFields, ReadsWhatItWrote) {
  const Delivery delivery{"a", Duration(), {{NodeId(2), 5, Postage::kExpress}, {}}, {{"fuel", 1.5}}, true};
  EXPECT_EQ(*JsonFields::read<Delivery>(JsonFields::write(delivery)), delivery);
  EXPECT_EQ(to_text(JsonFields::value_of(delivery.parcels)),
            R"([{grams: 5, postage: "express", to: "n2"} {grams: 0, postage: "standard", to: nil}])");
}

TEST(JsonFields, LeavesOutOnlyTheOptionalFieldsThatAreNotSet) {
  EXPECT_EQ(to_text(JsonFields::write(Delivery())), R"({driver: "unnamed", parcels: [], took: nil})");
}

TEST(JsonFields, ReadsMembersOfAnotherTypeAsEmpty) {
  const Value::List parcels{7, Value::Map{{"postage", "pigeon"}},
                            Value::Map{{"postage", "express"}, {"grams", -1}},
                            Value::Map{{"postage", "express"}, {"grams", INT64_MAX}}};
  const Value::Map members{
      {"took", "long"}, {"parcels", parcels}, {"costs", Value::Map{{"fuel", 2}, {"toll", "none"}}}};
  const Delivery expected{"",
                          std::nullopt,
                          {{kNoNode, 0, Postage::kExpress}, {kNoNode, UINT32_MAX, Postage::kExpress}},
                          {{"fuel", 2.0}}};
  EXPECT_EQ(*JsonFields::read<Delivery>(members), expected);
}

TEST(JsonFields, FailsIfAnInnerRecordIsRefused) {
  const auto read = JsonFields::read<Delivery>({{"parcels", Value::List{Value(Value::Map())}}});
  ASSERT_FALSE(read.ok());
  EXPECT_EQ(read.error().message, "no postage");
}

}  // namespace
}  // namespace ordeal
