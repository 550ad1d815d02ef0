// Ledgers that another one follows, as far as that can see them: what they say is the fuzzer's
// choice, and they prove it.
#pragma once

#include "chain/genesis/genesis_encoding.h"
#include "chain/proofs/storage_proof.h"
#include "chain/rlp.h"
#include "chain/trie/trie.h"
#include "consensus/pow/headers/difficulty.h"
#include "consensus/pow/headers/header_chain.h"
#include "crypto/hash.h"
#include "ledger/contracts/links/links.h"

namespace holdfast::fuzz {

inline constexpr uint64_t genesis_time_s = 1'700'000'000;

/// One member signs everything.
class SignedLedger {
  public:
    explicit SignedLedger(chain::EngineKind engine) {
        chain::Genesis founding;
        founding.engine = engine;
        founding.timestamp = genesis_time_s;
        founding.members = members_ = members_of(0);
        genesis = chain::encode_genesis(founding);
        id = chain::genesis_hash(founding);
    }

    /// In a block of that time its links contract holds this of the bundle.
    chain::StorageProof proof(const Hash32& bundle, const ledger::StatusRecord& record,
                              uint64_t time_s) {
        chain::Account account = chain::new_account();
        chain::StorageProof proof{
            .members = members_, .block = {}, .account_proof = {}, .slot_proof = {}};
        if (const Bytes slot = ledger::encode_status(record).to_minimal_bytes(); !slot.empty()) {
            chain::rlp::Encoder value;
            value.string(slot);
            account.storage_root =
                leaf(ledger::status_slot(bundle).view(), value.take(), proof.slot_proof);
        }
        chain::Header header;
        header.timestamp = time_s;
        header.state_root = leaf(ledger::links_address().view(), chain::encode_account(account),
                                 proof.account_proof);
        proof.block = certified(std::move(header));
        return proof;
    }
    /// Its member takes another key.
    chain::MemberStep change_members() {
        chain::MemberChange change{.block = {}, .members = members_of(members_.epoch + 1)};
        chain::Header header;
        chain::put_extra(header, {.next_members_hash = change.members.hash()}, {});
        change.block = certified(std::move(header));
        chain::MemberStep step{.members = members_, .next = change};
        members_ = std::move(change.members);
        key_ = key_of(members_.epoch);
        return step;
    }

    Bytes genesis;
    Hash32 id;

  private:
    static crypto::NodeKey key_of(uint64_t epoch) {
        crypto::NodeSeed seed;
        seed.bytes.front() = static_cast<uint8_t>(epoch);
        return crypto::NodeKey(seed);
    }
    static chain::MemberSet members_of(uint64_t epoch) {
        return {.epoch = epoch,
                .members = {{.id = NodeId(1), .voting_key = key_of(epoch).public_key()}}};
    }
    /// The root of a trie that has one item, and the proof of that.
    static Hash32 leaf(ByteView name, Bytes value, chain::TriePath& proof) {
        const chain::NodeSource nothing = [](ByteView) { return nullptr; };
        chain::TrieUpdate trie =
            chain::update_trie(nothing, {{crypto::keccak256(name), std::move(value)}});
        proof.push_back(std::move(*trie.nodes.front().now));
        return trie.root;
    }
    chain::CertifiedHeader certified(chain::Header header) {
        header.number = ++height_;
        const auto attestation =
            chain::attest(key_, NodeId(1), id, members_.epoch, height_, chain::header_hash(header));
        return {.header = std::move(header), .signatures = {{NodeId(1), attestation.signature}}};
    }

    chain::MemberSet members_;
    crypto::NodeKey key_ = key_of(0);
    Height height_;
};

/// Nobody signs. Work is easy, and stays so.
class MinedLedger {
  public:
    MinedLedger() {
        chain::Genesis founding;
        founding.engine = chain::EngineKind::pow;
        founding.timestamp = genesis_time_s;
        founding.pow = {.hashes = 2,
                        .hashes_min = 2,
                        .interval_ms = 1000,
                        .half_life_ms = 31'536'000'000,
                        .final_depth = 3,
                        .block_reward = {}};
        genesis = chain::encode_genesis(founding);
        id = chain::genesis_hash(founding);
        rules_ = pow::rules_for(id, genesis_time_s, founding.pow);
    }
    /// So many blocks on top of the end of an earlier run, or of genesis.
    pow::HeaderChain mine(size_t after, size_t blocks) {
        pow::HeaderChain run{.from = ends_[after % ends_.size()], .headers = {}};
        pow::HeaderVerifier header_verifier(rules_, run.from);
        for (size_t i = 0; i < blocks; ++i) {
            pow::Sealed next{.payload = {},
                             .miner = NodeId(ends_.size()),
                             .time_ms = header_verifier.checkpoint().header.time_ms + 1000,
                             .nonce = 0};
            while (!header_verifier.verify_next(next)) ++next.nonce;
            run.headers.push_back(next);
        }
        ends_.emplace_back(header_verifier.checkpoint());
        return run;
    }

    Bytes genesis;
    Hash32 id;

  private:
    pow::Rules rules_;
    std::vector<std::optional<pow::Checkpoint>> ends_{std::nullopt};
};

}  // namespace holdfast::fuzz
