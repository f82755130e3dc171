import { NONE } from "./format.js";

/** @type {Record<string, string>} by their abbreviations in the servers' lists of connections */
const NAMES = {
  ADDW: "add a watch",
  AUTH: "log in",
  CHEC: "check a version",
  CHEW: "check watches",
  CLOS: "close the session",
  CREA: "create",
  DELE: "delete",
  EXIS: "exists",
  GETA: "get the ACL",
  GETC: "list children",
  GETD: "get data",
  GETE: "list ephemerals",
  GETN: "count descendants",
  MULR: "several reads",
  MULT: "transaction",
  NA: NONE,
  PING: "heartbeat",
  RECO: "reconfigure",
  REMW: "remove watches",
  SASL: "log in",
  SESS: "open the session",
  SETA: "set the ACL",
  SETD: "set data",
  SETW: "renew watches",
  SYNC: "sync",
  WHOA: "ask for its identities",
};

/** @param {string} abbreviation */
export const operationName = (abbreviation) => NAMES[abbreviation] ?? (abbreviation || NONE);
