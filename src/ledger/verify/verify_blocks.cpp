// Checks a range of blocks. Ranges share nothing, so they can be checked at the same time.
#include "chain/hidden_logs.h"
#include "crypto/batch.h"
#include "ledger/verify/verify_parts.h"

namespace holdfast::ledger {
namespace {

/// In batches, each signature takes less time.
constexpr size_t signatures_at_once = 512;

struct ClaimedSender {
    TxLocation place;
    Address sender;
};

class RangeVerifier {
  public:
    RangeVerifier(const LedgerView& reader, const StoreFacts& facts, HashSum& hashes,
                  VerifyReport& report)
        : reader_(reader), facts_(facts), hashes_(hashes), report_(report) {}

    void run(Height from, Height upto);

  private:
    template <class... Args>
    void problem(fmt::format_string<Args...> format, Args&&... args) {
        add_problem(report_, format, std::forward<Args>(args)...);
    }
    void check_header(Height height);
    void check_body(Height height, const chain::Header& header);
    void check_signatures();
    void check_certificate(Height height, const Hash32& hash);

    const LedgerView& reader_;
    const StoreFacts& facts_;
    HashSum& hashes_;
    VerifyReport& report_;
    std::optional<Hash32> previous_hash_;  ///< of the header below, if it is here
    /// After the present block, and before it.
    std::optional<chain::MemberSet> members_, attesting_;
    /// Signatures to recover in one batch, and the sender that each must have.
    std::vector<crypto::SignedDigest> signatures_;
    std::vector<ClaimedSender> senders_;
};

void RangeVerifier::run(Height from, Height upto) {
    if (from.value > 0) {
        members_ = reader_.members(from.previous());
        if (reader_.header(from.previous())) previous_hash_ = reader_.block_hash(from.previous());
    }
    // To search the members of each block would take longer than to check an empty one.
    const Height last_change = reader_.members_since(upto);
    for (Height height = from; height <= upto; ++height) {
        attesting_ = members_;
        if (height <= last_change) members_ = reader_.members(height);
        check_header(height);
    }
    check_signatures();
}

void RangeVerifier::check_header(Height height) {
    const auto header = reader_.header(height);
    const auto hash = reader_.block_hash(height);
    const bool must_exist = height == facts_.head || height >= facts_.lowest;
    if (!header || !hash) {
        if (must_exist) problem("block {}: the header is missing or unreadable", height);
        previous_hash_.reset();
        return;
    }
    ++report_.blocks;
    if (chain::header_hash(*header) != *hash)
        problem("block {}: the header does not hash to the name it is kept under", height);
    if (header->number != height) problem("block {}: the header says {}", height, header->number);
    if (previous_hash_ && header->parent_hash != *previous_hash_)
        problem("block {}: does not name its parent", height);
    const auto extra = chain::extra_of(*header);
    if (height.value == 0 && (!extra || extra->payload_hash != facts_.genesis_hash))
        problem("block 0: was not made from this genesis");
    const bool is_recovery_next = chain::last_before(facts_.recoveries, height.next()) != nullptr;
    if (members_ && !is_recovery_next && (!extra || extra->next_members_hash != members_->hash()))
        problem("block {}: the members kept here are not those that the header names", height);
    hashes_.add(*hash, height, HashSum::block_itself);
    check_body(height, *header);
    check_certificate(height, *hash);
    previous_hash_ = hash;
}

void RangeVerifier::check_body(Height height, const chain::Header& header) {
    if (height < facts_.lowest) return;
    const auto block = reader_.block(height);
    const auto receipts = reader_.receipts(height);
    if (!block || !receipts) {
        problem("block {}: the body or the receipts are missing or unreadable", height);
        return;
    }
    report_.transactions += block->transactions.size();
    if (chain::transactions_root(block->transactions) != header.transactions_root)
        problem("block {}: the transactions do not hash to their root", height);
    if (!chain::has_receipts(header, block->transactions, *receipts))
        problem("block {}: the receipts do not hash to their root", height);
    for (uint32_t index = 0; index < block->transactions.size(); ++index) {
        const auto& item = *block->transactions[index];
        hashes_.add(item.hash, height, index);
        signatures_.push_back({chain::signing_hash(item.transaction), item.transaction.signature});
        senders_.push_back({.place = {height, index}, .sender = item.sender});
    }
    if (signatures_.size() >= signatures_at_once) check_signatures();
}

void RangeVerifier::check_signatures() {
    const auto signers = crypto::recover_addresses(signatures_);
    for (size_t i = 0; i < signers.size(); ++i) {
        const auto& [place, sender] = senders_[i];
        if (signers[i] != sender)
            problem("block {}: transaction {} was not signed by its sender", place.height,
                    place.index);
    }
    signatures_.clear();
    senders_.clear();
}

void RangeVerifier::check_certificate(Height height, const Hash32& hash) {
    const auto certificate = reader_.certificate(height);
    if (!certificate) {
        if (height.value > 0 && height <= facts_.certified && height >= facts_.lowest &&
            !reader_.vouched_for(height))
            problem("block {}: counted as certified, but the certificate is missing", height);
        return;
    }
    ++report_.certificates;
    if (certificate->height != height || certificate->block_hash != hash) {
        problem("block {}: its certificate is for another block", height);
        return;
    }
    if (!attesting_) return;
    const auto good = chain::verify_certificate(
        *certificate, *attesting_,
        chain::instance_at(facts_.recoveries, height, facts_.genesis_hash), facts_.quorum_rule,
        *facts_.voting_keys);
    if (!good) problem("block {}: {}", height, describe(good.error()));
}

}  // namespace

void verify_blocks(const LedgerView& reader, const StoreFacts& facts, Height from, Height upto,
                   HashSum& hashes, VerifyReport& report) {
    RangeVerifier(reader, facts, hashes, report).run(from, upto);
}

}  // namespace holdfast::ledger
