// The way of a message through the host: from a node's output into the network, and from there to a node, a
// service or a client.

#include "checkers/formats/json_text.h"
#include "common/text_parts.h"
#include "common/user_text.h"
#include "controller/clients/maelstrom_client.h"
#include "controller/env/pipes/envelope.h"
#include "controller/env/pipes/host.h"

#include <fmt/format.h>

#include <sys/epoll.h>

#include <cerrno>
#include <utility>

namespace ordeal::env::pipes {

// --- Into the network -------------------------------------------------------------------------------------

void Host::read_output(Node& node) {
  constexpr std::uint64_t kLineBytesMax = 16 * kMiB;
  if (!node.program->output.open()) return;
  const ssize_t size = ::read(node.program->output.get(), buffer_.data(), buffer_.size());
  if (size == 0) node.program->output.close();
  if (size <= 0) return;
  std::string_view bytes(buffer_.data(), static_cast<std::size_t>(size));
  node.printed += bytes.size();
  node.last_output = now_;
  for (std::size_t end = bytes.find('\n'); end != std::string_view::npos; end = bytes.find('\n')) {
    if (node.partial.empty()) {
      route(node, bytes.substr(0, end));
    } else {
      route(node, std::exchange(node.partial, {}).append(bytes.substr(0, end)));
    }
    bytes.remove_prefix(end + 1);
  }
  node.partial += bytes;
  if (node.partial.size() > kLineBytesMax) {
    fail(
        &node, "endless line",
        fmt::format("{} printed more than {} MiB without a line feed, which must end every message. It began "
                    "with: {}",
                    name(node), kLineBytesMax / kMiB, terminal_text(node.partial.substr(0, 100))));
  }
  check_memory();
}

void Host::route(const Node& node, std::string_view line) {
  line = without_blanks(line);
  if (line.empty())
    return complain(node.address, "printed an empty line, which Maelstrom refuses", "\"\"",
                    /*dropped=*/false);
  Result<Envelope> envelope = read_envelope(line);
  if (!envelope.ok()) return complain(node.address, "printed " + envelope.error().message, line);
  if (!envelope->warning.empty())
    complain(node.address, fmt::format("printed {}", envelope->warning), line, /*dropped=*/false);
  // `src` may be that of a client: a node can forward a request unchanged.
  if (!network_.find(envelope->src)) {
    return complain(node.address, "sent a message with an unknown \"src\". Use the node_id from init", line);
  }
  const std::optional<Address> to = network_.find(envelope->dest);
  if (!to) return complain(node.address, "sent a message to a \"dest\" that does not exist", line);
  if (*to == node.address && envelope->in_reply_to && envelope->type.ends_with("_ok") &&
      network_.is_client(*network_.find(envelope->src))) {
    return complain(node.address, "sent a reply to itself. Swap the request's \"src\" and \"dest\"", line);
  }
  send({.from = node.address,
        .to = *to,
        .kind = std::move(envelope->type),
        .json = std::move(envelope->json),
        .in_reply_to = envelope->in_reply_to});
}

Transport::Id Host::ask(const std::string& client, NodeId node, std::string_view body,
                        Transport::Callback callback) {
  now_ = now();
  const Address from = network_.add_client(client);
  const Node& target = nodes_[node.value() - 1];
  if (!target.program) {
    refused_.push_back(std::move(callback));
    return from;
  }
  Requests& requests = clients_[from];
  requests.node = target.address;
  requests.callback = std::move(callback);
  std::string json = fmt::format(R"({{"src":"{}","dest":"{}","body":{},"msg_id":{}}}}})", client,
                                 name(target), body.substr(0, body.size() - 1), ++requests.last_id);
  std::string kind = read_envelope(json).value().type;
  send({.from = from, .to = target.address, .kind = std::move(kind), .json = std::move(json)});
  return from;
}

void Host::cancel(Transport::Id id) {
  std::erase(cut_off_, static_cast<Address>(id));
  clients_[static_cast<Address>(id)].callback = nullptr;
}

void Host::detach() {
  for (auto& [address, requests] : clients_) requests.callback = nullptr;
  refused_.clear();
  on_log = nullptr;
}

void Host::send(Message message) {
  if (options_.log_net_send) log("send " + message.json);
  network_.send(now_, std::move(message));
}

void Host::complain(Address sender, const std::string& what, std::string_view line, bool dropped) {
  Complaint& complaint = complaints_[what];
  if (++complaint.count > 1) return;
  complaint.dropped = dropped;
  complaint.first =
      fmt::format("{} {}. At {:.2f} s: {}", network_.name(sender), what, now_.seconds(), terminal_text(line));
}

// --- Out of the network -----------------------------------------------------------------------------------

void Host::deliver_due() {
  while (!failed()) {
    std::optional<Message> message = network_.take_due(now_);
    if (!message) break;
    deliver(*std::move(message));
    check_memory();
  }
  for (Node& node : nodes_) {
    if (!node.blocked && !node.unsent.empty()) write_input(node);
  }
  if (network_.journal().size() > kMiB / 4) store_journal();
}

void Host::deliver(Message message) {
  if (!network_.is_node(message.to)) {
    network_.arrived(now_, message);
    if (options_.log_net_recv) log("recv " + message.json);
    return network_.is_client(message.to) ? answer_client(message) : serve(message);
  }
  Node& node = nodes_[message.to];
  // A node may need a service to answer init. Anything else would reach it before it knows its own name.
  const bool of_service = !network_.is_node(message.from) && !network_.is_client(message.from);
  if (node.holding && !of_service && message.from != node.client) {
    backlog_ += Network::bytes_of(message);
    return node.held.push_back(std::move(message));
  }
  hand_over(node, message);
  if (node.stage == Stage::kTopology && message.from == node.client) release(node);
}

void Host::release(Node& node) {
  node.holding = false;
  for (const Message& message : std::exchange(node.held, {})) {
    backlog_ -= Network::bytes_of(message);
    hand_over(node, message);
  }
}

void Host::hand_over(Node& node, const Message& message) {
  if (!node.program) return network_.lost(now_, message, "the node was down");
  network_.arrived(now_, message);
  if (options_.log_net_recv) log("recv " + message.json);
  const std::size_t before = node.unsent.size();
  const fmt::format_int id(message.id);
  node.unsent.append("{\"id\":").append(id.data(), id.size()).append(",").append(message.json, 1);
  node.unsent += '\n';
  backlog_ += node.unsent.size() - before;
}

void Host::write_input(Node& node) {
  const std::size_t left = node.unsent.size() - node.written;
  const ssize_t size = ::write(node.program->input.get(), node.unsent.data() + node.written, left);
  // What a node will never read is dropped. Its clients time out, and `inspect` notices if it has exited.
  const std::size_t done = size >= 0 ? static_cast<std::size_t>(size) : errno == EAGAIN ? 0 : left;
  backlog_ -= done;
  node.written += done;
  if (2 * node.written >= node.unsent.size()) {
    node.unsent.erase(0, std::exchange(node.written, 0));
    if (node.unsent.capacity() > kMiB) node.unsent.shrink_to_fit();
  }
  const bool blocked = done < left;
  if (std::exchange(node.blocked, blocked) != blocked)
    watch(node, kInput, blocked ? EPOLL_CTL_ADD : EPOLL_CTL_DEL);
}

void Host::serve(const Message& message) {
  if (!network_.is_node(message.from)) return;  // A forged `src` must not make two services talk for ever.
  // Nor must a node that answers a late reply with an error.
  if (message.kind == "error") return;
  const Result<Value> request = parse_json(message.json);
  const Value* body = request.ok() ? request->find("body") : nullptr;
  const Value* src = request.ok() ? request->find("src") : nullptr;
  const auto caller =
      src != nullptr && src->as_string() != nullptr ? network_.find(*src->as_string()) : std::nullopt;
  if (body == nullptr || !caller) {
    return fail(
        nullptr, "service limit",
        fmt::format(
            "{} sent a service a request that Ordeal cannot store. Nesting must be less than 64 deep: {}",
            network_.name(message.from), terminal_text(message.json)));
  }
  const std::string& service = network_.name(message.to);
  Value::Map reply = services_.handle(service, network_.name(*caller), *body);
  const Value* id = body->find("msg_id");
  std::string kind = *reply.extract("type").mapped().as_string();
  OrderedBody members = {{"type", kind}};
  members.insert(members.end(), reply.begin(), reply.end());
  members.emplace_back("in_reply_to", id != nullptr ? *id : Value());
  send({.from = message.to,
        .to = *caller,
        .kind = std::move(kind),
        .json = fmt::format(R"({{"src":"{}","dest":"{}","body":{}}})", service, network_.name(*caller),
                            print_body(members)),
        .in_reply_to =
            id != nullptr && id->as_int() != nullptr ? std::optional(*id->as_int()) : std::nullopt});
}

void Host::answer_client(const Message& message) {
  constexpr std::uint64_t kRepliedMax = 1024 * kMiB;
  Requests& requests = clients_[message.to];
  if (!message.in_reply_to) {
    return complain(
        message.from,
        "sent a client a message without \"in_reply_to\". Its body must have that member, with the "
        "request's msg_id as an integer",
        message.json);
  }
  if (*message.in_reply_to < 1 || *message.in_reply_to > requests.last_id) {
    return complain(message.from,
                    "sent a client an \"in_reply_to\" that is not the msg_id of any of its requests",
                    message.json);
  }
  // A second reply, or one after the time-out, is allowed.
  if (*message.in_reply_to < requests.last_id || !requests.callback) return;
  std::erase(cut_off_, message.to);
  replied_ += message.json.size();
  if (replied_ > kRepliedMax) {
    return fail(nullptr, "history too large",
                "The replies to clients have exceeded 1 GiB, which is too much to check. Lower --rate or "
                "--time-limit.");
  }
  std::exchange(requests.callback,
                nullptr)({.answered = true, .status = 200, .body = message.json, .sent = true, .reason = {}});
}

}  // namespace ordeal::env::pipes
