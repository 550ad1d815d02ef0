holdfast_module(sim_steps DEPS base crypto chain consensus ledger_contracts bft ledger
                ledger_simulate sim_plan sim_model sim_run sim_campaign EXCEPTIONS COLD)
