package conclave.http;

/**
 * The response to the head of a request with a body: a refusal, or an upload that receives the
 * body.
 */
public sealed interface UploadDecision permits Page, Upload {}
