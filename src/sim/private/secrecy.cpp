// Nodes that have left keep all their keys, and try each of them.
#include "sim/private/secrecy.h"

#include <cstring>

#include <fmt/format.h>

#include "base/codec.h"
#include "private/sealing/primitives.h"

namespace holdfast::sim {
namespace {

constexpr size_t secret_bytes = 8;
constexpr size_t box_bytes_each = 80;

uint64_t word_at(ByteView bytes) {
    uint64_t word = 0;
    std::memcpy(&word, bytes.data(), sizeof word);
    return word;
}

class Collector final : public Checker {
  public:
    explicit Collector(std::shared_ptr<Secrets> secrets) : secrets_(std::move(secrets)) {}
    [[nodiscard]] std::string_view name() const override { return "private-secrecy"; }

    // The end of a transaction is its signature.
    void on_admitted(NodeId /*node*/, const chain::RecoveredTransaction& taken) override {
        constexpr size_t from_the_end = 24;
        secrets_->add(ByteView(taken.raw).last(from_the_end).first(secret_bytes));
    }
    void on_block(NodeId /*node*/, const ledger::Executed& executed) override {
        secrets_->add(executed.block.hash.view().first(secret_bytes));
    }

  private:
    std::shared_ptr<Secrets> secrets_;
};

class OutsideSecrecy final : public Checker {
  public:
    OutsideSecrecy(std::shared_ptr<const Secrets> secrets, const Run& shared)
        : secrets_(std::move(secrets)), shared_(shared) {}
    [[nodiscard]] std::string_view name() const override { return "private-secrecy"; }

    void on_send(NodeId from, NodeId to, ByteView message) override {
        if (secrets_->are_in(message))
            violated(
                fmt::format("node {} sends to node {} what only a private ledger has", from, to));
    }
    void at_end() override {
        for (const auto& [id, machine] : shared_.machines()) {
            bool is_there = false;
            for (size_t column = 0; column < env::column_count; ++column)
                machine->store_disk().scan(
                    static_cast<env::Column>(column), {}, [&](ByteView key, ByteView value) {
                        is_there = is_there || secrets_->are_in(key) || secrets_->are_in(value);
                        return true;
                    });
            for (const uint64_t file : machine->journal_disk().list())
                is_there = is_there || secrets_->are_in(machine->journal_disk().read(file));
            if (is_there)
                violated(fmt::format("the disk of node {} has what only a private ledger has", id));
        }
    }

  private:
    std::shared_ptr<const Secrets> secrets_;
    const Run& shared_;
};

}  // namespace

void Secrets::add(ByteView bytes) {
    beginnings_.set(static_cast<size_t>(bytes[0]) | static_cast<size_t>(bytes[1]) << 8);
    all_.insert(word_at(bytes));
}

bool Secrets::are_in(ByteView bytes) const {
    for (size_t at = 0; at + secret_bytes <= bytes.size(); ++at) {
        const size_t beginning = static_cast<size_t>(bytes[at]) | static_cast<size_t>(bytes[at + 1])
                                                                      << 8;
        if (beginnings_.test(beginning) && all_.contains(word_at(bytes.subspan(at)))) return true;
    }
    return false;
}

std::unique_ptr<Checker> make_collector(std::shared_ptr<Secrets> secrets) {
    return std::make_unique<Collector>(std::move(secrets));
}

std::unique_ptr<Checker> make_outside_secrecy(std::shared_ptr<const Secrets> secrets,
                                              const Run& shared) {
    return std::make_unique<OutsideSecrecy>(std::move(secrets), shared);
}

void InsideSecrecy::after_event() {
    if (open_.empty()) return;
    read_key_posts();
    std::erase_if(open_, [this](const Sent& sent) {
        const auto height = reading_->height_at(sent.newest);
        const chain::MemberSet* members = height ? reading_->members_after(*height) : nullptr;
        if (members == nullptr) return false;
        const uint64_t machines = stage_.plan().nodes + stage_.plan().spares;
        for (uint64_t id = 1; id <= machines; ++id)
            if (members->find(NodeId(id)) == nullptr && can_open(NodeId(id), sent))
                violated(
                    fmt::format("node {} seals a post that node {} can open, which is no "
                                "member after private block {}",
                                sent.sender, id, *height));
        return true;
    });
}

std::optional<InsideSecrecy::KeyPost> InsideSecrecy::key_post_in(ByteView data) {
    constexpr size_t until_check = 34, between = 16, signature = 64;
    if (data.size() < 2 || data[0] != 1 || data[1] != 1) return std::nullopt;
    KeyPost found{.id = sealing::blake2b_256({data})};
    ByteReader in(data);
    in.raw(until_check);
    found.check = in.fixed<Hash32>();
    in.raw(between);
    found.boxes = in.raw(in.u16() * box_bytes_each);
    if (in.failed() || in.left() < signature) return std::nullopt;
    found.head = data.first(data.size() - in.left());
    found.sealed = in.raw(in.left() - signature);
    return found;
}

std::vector<sealing::GroupKey> InsideSecrecy::open_boxes(const KeyPost& post, NodeId node) {
    std::vector<sealing::GroupKey> keys;
    for (size_t at = 0; at < post.boxes.size(); at += box_bytes_each) {
        // Strangers copy boxes, and each try takes long.
        const auto box = *sealing::Box::from(post.boxes.subspan(at, box_bytes_each));
        const auto [known, is_new] = opened_.try_emplace({node, box});
        if (is_new)
            for (const sealing::SealingKey& key : sealing_keys_of(node))
                if (const auto found = sealing::GroupKey::unbox(box, key))
                    known->second.push_back(*found);
        keys.insert(keys.end(), known->second.begin(), known->second.end());
    }
    return keys;
}

// A key also opens the key before it, which its own post contains.
void InsideSecrecy::read_key_posts() {
    const uint64_t machines = stage_.plan().nodes + stage_.plan().spares;
    for (; next_ < history_.all().size(); ++next_) {
        const group::Post& post = history_.all()[next_].post;
        auto found = key_post_in(post.data);
        if (!found || key_posts_.contains(found->id)) continue;
        found->block = post.block.number;
        key_posts_.emplace(found->id, *found);
        for (uint64_t id = 1; id <= machines; ++id) {
            auto keys = open_boxes(*found, NodeId(id));
            while (!keys.empty()) {
                const sealing::GroupKey key = keys.back();
                keys.pop_back();
                if (!keys_[NodeId(id)].emplace(key.check(), found->block).second) continue;
                for (const auto& [name, other] : key_posts_) {
                    const auto inside = other.check == key.check()
                                            ? key.open(other.head, other.sealed)
                                            : std::nullopt;
                    if (inside) keys.emplace_back(*Hash32::from(ByteView(*inside).first(32)));
                }
            }
        }
    }
}

bool InsideSecrecy::can_open(NodeId node, const Sent& sent) {
    if (const auto own = key_post_in(sent.post)) return !open_boxes(*own, node).empty();
    const auto post = key_posts_.find(*Hash32::from(ByteView(sent.post).subspan(2, 32)));
    if (post == key_posts_.end()) return false;
    const auto key = keys_[node].find(post->second.check);
    return key != keys_[node].end() && key->second <= sent.newest;
}

}  // namespace holdfast::sim
