// A project with viem and node:test.
import toolbox from "@nomicfoundation/hardhat-toolbox-viem";
import { defineConfig } from "hardhat/config";
import holdfast from "holdfast/hardhat";
import settings from "./settings.js";

export default defineConfig({ plugins: [holdfast, toolbox], ...settings });
