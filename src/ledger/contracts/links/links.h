// The links contract: the other ledgers that this one knows, and bundles of moves between them. A
// bundle happens on all of its ledgers or on none. It exists from rules 5 on. README.md explains
// the protocol, and has a table of what each step does in each state.
//
// Another ledger is known by the hash of its genesis. From there on, its certified changes of
// members are followed, or its proof of work (links_work.h). So a relayer needs no trust. Each
// bundle has one slot on each of its ledgers, which only moves forward (chain::BundleStatus). So a
// proof of it stays valid, and can come late or repeatedly.
//
// Money that is on other ledgers is held in this contract's own account, and the contract counts
// how much a ledger can return. So whatever the members there prove, no more comes out than went
// in. Money of other ledgers is a token here, named after its ledger. links_accounts.h has the
// rules.
#pragma once

#include "chain/proofs/storage_proof.h"
#include "crypto/secp256k1.h"
#include "ledger/contracts/contract.h"
#include "ledger/contracts/links/homes.h"
#include "ledger/contracts/links/links_store.h"

namespace holdfast::ledger {

///   admit(bytes genesis, uint256 allowance)
///                           by any account; `genesis` in the encoding of chain::encode_genesis.
///                           With an allowance, only by the account that this ledger's genesis
///                           names: this much of our money counts as being there
///   follow(bytes32 ledger, bytes step)           a chain::MemberStep, or a pow::HeaderChain
///   followAll(bytes32 ledger, bytes steps)       from rules 8 on: a list of such steps. Those
///                           that are followed already are skipped
///   agree(bytes32 bundle)   the caller agrees to what the bundle takes from it; `begin` implies
///                           that for its caller; before rules 8, so do `prepare` and `finish`
///   refuse(bytes bundle)    by an account that it takes from, before it is held here: it never
///                           will be
///   retract(bytes32 bundle) from rules 8 on: ends the caller's consent, unless the bundle is held
///                           here. `refuse` implies that, for any bytes with this name
///   claim(bytes32 bundle) returns (uint64 fate)    by an account that agreed to a move of zero, or
///                           has retracted: the result, once; 0: none yet. From rules 8 on, any
///                           contract that agreed learns that a bundle has failed
///   begin(bytes bundle)     at the coordinator; holds what it takes here
///   prepare(bytes bundle, bytes word)            elsewhere; `word`: the coordinator's slot
///   vote(bytes32 ledger, bytes bundle, bytes word)    at the coordinator: a participant's slot;
///                           the last one commits, a refusal aborts
///   cancel(bytes bundle)    at the coordinator, while it waits for votes: by an account that it
///                           takes from, or by any account from the deadline on
///   finish(bytes bundle, bytes word)             elsewhere; the coordinator's decision
///   acknowledge(bytes32 ledger, bytes bundle, bytes word)    after this ledger's own part:
///                           `ledger` has finished. What it sends here arrives with this call, or
///                           never will; see links_sources.h
///   forget(bytes bundle)    after the deadline, once all ledgers that it waits for have finished
///   send(bytes32 asset, address to, uint256 amount)      any asset but this ledger's money
///   fateOf(bytes32 bundle) view returns (uint64 fate)    committed once all have paid
///   balanceOf(bytes32 asset, address owner) view returns (uint256)
///   supplyOf(bytes32 asset) view returns (uint256)
///   moneyWith(bytes32 ledger, bytes32 asset) view returns (uint256)   what went there
///   linkOf(bytes32 ledger) view returns (uint64 engine, uint64 height, bytes32 members)
///                           how far it is followed; zeros if it is not known. With proof of work:
///                           the last block that counted when it was followed, and its checkpoint
///   spread(bytes decision, bytes approvals)      spreads the accounts over several ledgers: a
///                           Spread, and its operators' signatures of spread_text
///   homeOf(address account) view returns (bytes32)    zero: accounts are not spread
///   adopt(uint64 rules, uint64 until, bytes approvals)    a vote for newer rules, from rules 6 on:
///                           changes nothing here, see ledger/rules/rules_vote.h
///   repay, release, releaseList, reopen, arrivalOf    see links_corrections.h, links_arrivals.h
///   issue, redeem, describe, approve, sendFrom and their views: see issued_assets.h
///   install                 a contract with one address on all ledgers: see links_install.h
///   event LedgerAdmitted(bytes32 indexed ledger, uint64 indexed engine, uint256 allowance)
///   event BundleBegun(bytes32 indexed bundle, address indexed by, bytes moves)
///   event BundleFate(bytes32 indexed bundle, uint64 indexed fate)
///   event BundlePaid(bytes32 indexed bundle, bytes32 indexed ledger, uint64 fate)
///                           the money from that ledger has arrived if its status is committed;
///                           otherwise it never will
///   event Sent(bytes32 indexed asset, address indexed to, address from, uint256 amount)
/// Repeated steps succeed without an effect, so relayers can be late.
inline constexpr std::string_view bundle_begun_event = "BundleBegun(bytes32,address,bytes)";
inline constexpr std::string_view bundle_status_event = "BundleFate(bytes32,uint64)";
inline constexpr std::string_view bundle_paid_event = "BundlePaid(bytes32,bytes32,uint64)";

Bytes encode_admit(ByteView genesis, const U256& allowance);
Bytes encode_follow(const Hash32& ledger, const chain::MemberStep& step);
Bytes encode_follow_all(const Hash32& ledger, std::span<const chain::MemberStep> steps);
Bytes encode_agree(const Hash32& bundle);
Bytes encode_retract(const Hash32& bundle);
Bytes encode_claim(const Hash32& bundle);
Bytes encode_refuse(const chain::Bundle& bundle);
Bytes encode_begin(const chain::Bundle& bundle);
Bytes encode_prepare(const chain::Bundle& bundle, const chain::StorageProof& proof);
Bytes encode_vote(const Hash32& ledger, const chain::Bundle& bundle,
                  const chain::StorageProof& proof);
Bytes encode_cancel(const chain::Bundle& bundle);
Bytes encode_finish(const chain::Bundle& bundle, const chain::StorageProof& proof);
Bytes encode_acknowledge(const Hash32& ledger, const chain::Bundle& bundle,
                         const chain::StorageProof& proof);
Bytes encode_forget(const chain::Bundle& bundle);
Bytes encode_send(const Hash32& asset, const Address& to, const U256& amount);
Bytes encode_balance_of(const Hash32& asset, const Address& owner);
Bytes encode_supply_of(const Hash32& asset);
Bytes encode_money_with(const Hash32& ledger, const Hash32& asset);
Bytes encode_spread(const PartitionMap& spread,
                    const std::vector<crypto::RecoverableSignature>& approvals);

RunResult call_links(Host& host, const NativeCall& call, const Rules& rules);

}  // namespace holdfast::ledger
