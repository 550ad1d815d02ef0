holdfast_module(app_sim DEPS base chain sim_plan sim_explore sim_payments sim_run sim_private
                sim_combined sim_recover sim_campaign sim_report sim_steps app_client app_cli
                EXCEPTIONS COLD)
holdfast_program(holdfast-sim main/main.cpp holdfast_app_sim)
