/** Simulator seeds with leased addresses. */
import { testSeeds } from "./test-seeds.js";

const quorum = "witness=198.18.9.9,witness_algorithm=ffsplit";

testSeeds(10, { nodes: 3, leased: true }, "--nodes 3 --leased");
testSeeds(10, { nodes: 2, leased: true, quorum }, "--nodes 2 --leased --witness ffsplit");
testSeeds(10, { nodes: 3, routed: true }, "--nodes 3 --routed");
