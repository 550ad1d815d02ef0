// Each page is written on a worker, from one view of the ledger. If it needs archived blocks, it is
// written again after they have arrived.
#include "api/rest/explorer_routes.h"

#include <charconv>

#include "api/rest/console_routes.h"
#include "api/service/finding.h"
#include "api/service/log_locator.h"
#include "api/service/node_status.h"
#include "console/explorer/pages.h"
#include "console/explorer/proposal_pages.h"
#include "console/page.h"
#include "solidity/verified.h"

namespace holdfast::api {
namespace {

namespace explorer = console::explorer;

using MakeExplorerPage = std::function<explorer::Page(const explorer::Context& context)>;

/// What a page needs of its request, for any thread.
struct Visit {
    Visit(const RestRequest& request, RestReply to_client)
        : links(request.query, request.path),
          texts(&texts_for(request.language, links)),
          page_query(explorer::parse_page_query(request.query)),
          reply(std::move(to_client)) {}

    [[nodiscard]] RestResponse response(const explorer::Page& page) const {
        return page_response(page.status, page.frame, *texts, links);
    }
    void fail(const Error& error) const {
        reply(response(explorer::failure_page(error, *texts, links)));
    }

    console::Links links;
    const console::Texts* texts;
    explorer::PageQuery page_query;
    RestReply reply;
    bool may_take_long = false;  ///< as when a failed transaction is executed again
};

/// Call it on the loop's thread.
void write_page(Service& service, const Visit& visit, MakeExplorerPage make) {
    service.read(
        [self = service.shared_from_this(), visit,
         make = std::move(make)](const ledger::LedgerView& reader) {
            const LogLocator* places = self->config().log_locator;
            const explorer::Context context{
                .reader = reader,
                .genesis = self->backend().genesis(),
                .texts = *visit.texts,
                .links = visit.links,
                .page_query = visit.page_query,
                .here_from = self->backend().reader().lowest_block(),
                .is_node = !self->config().config_file.empty(),
                .accounts = places == nullptr ? nullptr : places->accounts(),
                .sources = self->config().sources,
                .was_replaced = [&self](Height height) { return self->rolled_back().has(height); }};
            return [reply = visit.reply, response = visit.response(make(context))] {
                reply(response);
            };
        },
        [visit](const Error& error) { visit.fail(error); },
        visit.page_query.shows_calls || visit.may_take_long ? Work::long_read : Work::read);
}

/// The same from any thread.
void write_page_soon(const std::weak_ptr<Service>& weak, const Visit& visit,
                     const MakeExplorerPage& make) {
    const auto service = weak.lock();
    if (service == nullptr) return;
    service->dispatch([weak, visit, make] {
        if (const auto late = weak.lock()) write_page(*late, visit, make);
    });
}

}  // namespace

void get_blocks_page(Service& service, const RestRequest& request, std::string_view upto,
                     const RestReply& reply) {
    std::optional<Height> top;
    uint64_t number = 0;
    const auto [end, error] = std::from_chars(upto.data(), upto.data() + upto.size(), number);
    if (error == std::errc{} && end == upto.data() + upto.size()) top = Height(number);
    write_page(service, {request, reply},
               [top](const auto& context) { return explorer::blocks_page(context, top); });
}

void get_found_page(Service& service, const RestRequest& request, std::string_view name,
                    const RestReply& reply) {
    Visit visit(request, reply);
    const std::string typed = name.empty() ? visit.page_query.typed : explorer::url_decoded(name);
    const auto hash = explorer::hash_in(typed);
    visit.may_take_long =
        !hash && !fixed_from_hex<Address>(typed);  // it may be the start of a hash
    if (!hash)
        return write_page(service, visit, [typed](const auto& context) {
            return explorer::search_page(context, typed, {});
        });
    look_up(
        service, *hash,
        [weak = service.weak_from_this(), visit, typed, hash](const Whereabouts& where) {
            const auto self = weak.lock();
            if (self == nullptr) return;
            const explorer::Unconfirmed known{where.pooled.transaction,
                                              where.pooled.dropped_because,
                                              self->rolled_back().find(*hash)};
            Visit found = visit;
            const auto& placed = where.placed;
            found.may_take_long = placed && !placed->block->receipts[placed->index].success;
            write_page_soon(weak, found, [typed, known](const auto& context) {
                return explorer::search_page(context, typed, known);
            });
        },
        [visit](const Error& error) { visit.fail(error); });
}

void get_contract_page(Service& service, const RestRequest& request, std::string_view address,
                       const RestReply& reply) {
    const auto contract = fixed_from_hex<Address>(address);
    if (!contract) return get_found_page(service, request, address, reply);
    write_page(service, {request, reply}, [contract](const auto& context) {
        return explorer::contract_page(context, *contract);
    });
}

void get_ledgers_page(Service& service, const RestRequest& request, std::string_view /*argument*/,
                      const RestReply& reply) {
    const Visit visit(request, reply);
    with_status(service, [visit](Service& self, const node::NodeStatus& status) {
        if (is_blank(status)) return visit.fail(no_status());
        write_page(self, visit, [archive = status.archive](const auto& context) {
            return explorer::ledgers_page(context, archive);
        });
    });
}

void get_proposals_page(Service& service, const RestRequest& request, std::string_view id,
                        const RestReply& reply) {
    Visit visit(request, reply);
    visit.may_take_long = true;
    with_status(
        service, [visit, typed = std::string(id)](Service& self, const node::NodeStatus& status) {
            if (is_blank(status)) return visit.fail(no_status());
            write_page(self, visit,
                       [typed, own = console::OwnOperator::of(status)](const auto& context) {
                           return typed.empty() ? explorer::proposals_page(context, own)
                                                : explorer::proposal_page(context, own, typed);
                       });
        });
}

// Gives readers of the ledger the verified sources that the operator has added.

namespace {

RestResponse contract_response(const solidity::Sources* sources, const ledger::LedgerView& reader,
                               const Address& address) {
    const Hash32 code = reader.account_at_head(address).code_hash;
    if (code == chain::new_account().code_hash)
        return rest_error(404, "api.not_found", "there is no contract at this address");
    const auto found = sources == nullptr ? nullptr : sources->find(code);
    if (found == nullptr)
        return rest_error(404, "api.not_found",
                          "no verified source here: the operator can add it with `holdfast "
                          "contract verify`");
    return {.status = 200, .body = solidity::to_json(*found)};
}

}  // namespace

void get_contract(Service& service, const RestRequest& /*request*/, std::string_view address,
                  const RestReply& reply) {
    const auto contract = fixed_from_hex<Address>(address);
    if (!contract) return reply(rest_error(400, "api.bad_request", "20 bytes as hex behind 0x"));
    service.read(
        [sources = service.config().sources, contract, reply](const ledger::LedgerView& reader) {
            return [reply, response = contract_response(sources, reader, *contract)] {
                reply(response);
            };
        },
        [reply](const Error& error) {
            reply(rest_error(503, error.code.name, message_of(error)));
        });
}

}  // namespace holdfast::api
