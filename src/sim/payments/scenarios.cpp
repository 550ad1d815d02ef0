// Funds are {ledger, money, amount}, and payments are {funds, to, amount}.
#include "sim/payments/scenarios.h"

namespace holdfast::sim::payments {
namespace {

constexpr size_t on_a = 0, on_b = 1, on_c = 2;

std::vector<Scenario> one_on_two() {
    return {
        {.name = "A pays B", .funds = {{on_a, on_a, 10}}, .deals = {{{{0, on_b, 3}}}}},
        {.name = "A and B exchange their money",
         .funds = {{on_a, on_a, 10}, {on_b, on_b, 10}},
         .deals = {{{{0, on_b, 3}, {1, on_a, 4}}}}},
        {.name = "A and B return each other's tokens",
         .funds = {{on_a, on_b, 10}, {on_b, on_a, 10}},
         .deals = {{{{0, on_b, 3}, {1, on_a, 4}}}}},
        {.name = "B has too little for an exchange",
         .funds = {{on_a, on_a, 10}, {on_b, on_b, 3}},
         .deals = {{.payments = {{0, on_b, 3}, {1, on_a, 4}}, .can_commit = false}}},
        {.name = "A and B pay each other with shared money",
         .funds = {{on_a, on_a, 10}, {on_b, on_a, 10}},
         .deals = {{{{0, on_b, 3}, {1, on_a, 4}}}},
         .reserve = 20},
        {.name = "A pays B, which restarts from a backup",
         .funds = {{on_a, on_a, 10}},
         .deals = {{{{0, on_b, 3}}}},
         .restarts = on_b},
        {.name = "A decides what B pays it, and restarts from a backup",
         .funds = {{on_a, on_a, 0}, {on_b, on_b, 10}},
         .deals = {{{{0, on_a, 0}, {1, on_a, 4}}}},
         .restarts = on_a},
    };
}

std::vector<Scenario> one_on_three() {
    return {
        {.name = "A pays B and C",
         .ledgers = 3,
         .funds = {{on_a, on_a, 10}},
         .deals = {{{{0, on_b, 3}, {0, on_c, 4}}}}},
        {.name = "A pays B, B pays C, and C pays A",
         .ledgers = 3,
         .funds = {{on_a, on_a, 10}, {on_b, on_b, 10}, {on_c, on_c, 10}},
         .deals = {{{{0, on_b, 3}, {1, on_c, 4}, {2, on_a, 5}}}}},
        {.name = "A decides an exchange of B and C",
         .ledgers = 3,
         .funds = {{on_a, on_a, 0}, {on_b, on_b, 10}, {on_c, on_b, 10}},
         .deals = {{{{0, on_a, 0}, {1, on_c, 3}, {2, on_b, 4}}}}},
        {.name = "C has too little for an exchange that A decides",
         .ledgers = 3,
         .funds = {{on_a, on_a, 0}, {on_b, on_b, 10}, {on_c, on_c, 3}},
         .deals = {{.payments = {{0, on_a, 0}, {1, on_c, 3}, {2, on_b, 4}}, .can_commit = false}}},
        {.name = "B pays C with tokens of A, which never went from C to B",
         .ledgers = 3,
         .funds = {{on_b, on_a, 10}},
         .deals = {{.payments = {{0, on_c, 3}}, .can_commit = false}}},
        {.name = "A decides what B pays C, and restarts from a backup",
         .ledgers = 3,
         .funds = {{on_a, on_a, 0}, {on_b, on_b, 10}},
         .deals = {{{{0, on_a, 0}, {1, on_c, 3}}}},
         .restarts = on_a},
    };
}

std::vector<Scenario> two_on_two() {
    return {
        {.name = "two payments of A compete for one balance",
         .funds = {{on_a, on_a, 5}},
         .deals = {{{{0, on_b, 3}}}, {{{0, on_b, 4}}}}},
        {.name = "A and B each decide an exchange, and both compete for the balance on B",
         .funds = {{on_a, on_a, 10}, {on_b, on_b, 5}},
         .deals = {{{{0, on_b, 1}, {1, on_a, 3}}},
                   {.payments = {{1, on_a, 4}, {0, on_b, 2}}, .later_s = 1}}},
        {.name = "two payments of A compete for the reserve of B",
         .funds = {{on_a, on_a, 10}},
         .deals = {{{{0, on_b, 3}}}, {.payments = {{0, on_b, 4}}, .later_s = 1}},
         .reserve = 5},
    };
}

std::vector<Scenario> two_on_three() {
    return {
        {.name = "A decides what B pays C, while B pays C from the same balance",
         .ledgers = 3,
         .funds = {{on_a, on_a, 0}, {on_b, on_b, 5}},
         .deals = {{{{0, on_a, 0}, {1, on_c, 3}}}, {.payments = {{1, on_c, 4}}, .later_s = 1}}},
        {.name = "a ring that A decides and a payment that C decides compete for the balance on B",
         .ledgers = 3,
         .funds = {{on_a, on_a, 10}, {on_b, on_b, 5}, {on_c, on_c, 10}},
         .deals = {{{{0, on_b, 1}, {1, on_c, 3}, {2, on_a, 2}}}, {{{2, on_c, 0}, {1, on_a, 4}}}}},
    };
}

}  // namespace

std::vector<Scenario> scenarios(size_t ledgers, size_t bundles) {
    std::vector<Scenario> found;
    for (const auto& group : {one_on_two(), one_on_three(), two_on_two(), two_on_three()})
        for (const Scenario& one : group)
            if (one.ledgers <= ledgers && one.deals.size() <= bundles) found.push_back(one);
    return found;
}

}  // namespace holdfast::sim::payments
