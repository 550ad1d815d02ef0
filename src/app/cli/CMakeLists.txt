holdfast_module(app_cli DEPS base sim_options app_config app_client EXCEPTIONS COLD)
