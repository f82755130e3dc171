package conclave.server.http;

/**
 * The response to the head of a request with a body: a refusal, or an upload that receives the
 * body.
 */
sealed interface UploadDecision permits Page, AdminRestore.Upload {}
