package conclave.server.http;

import conclave.http.Exchange;
import conclave.http.HttpLimits;
import conclave.http.Page;
import conclave.http.PageThread;
import conclave.server.admin.Report;
import conclave.server.admin.ReportTransfer;
import conclave.server.admin.ServerView;
import io.netty.channel.ChannelFuture;
import java.util.function.Function;

/** Answers an HTTP request with a {@link Report}: a short one as a page, a long one in chunks. */
record ReportResponse(Exchange exchange, String contentType, Function<String, Page> refusal)
    implements ReportTransfer.Target {
  void start(Report report, ServerView view, PageThread thread) {
    new ReportTransfer(
            report,
            this,
            view.admission().unread(),
            exchange.eventLoop(),
            thread::execute,
            HttpLimits.DEFAULT.transferTimeoutMs())
        .start();
  }

  @Override
  public ChannelFuture send(byte[] piece) {
    if (!exchange.isStreaming()) {
      exchange.beginStream(contentType);
    }
    return exchange.sendChunk(piece);
  }

  @Override
  public void finish(byte[] piece) {
    if (exchange.isStreaming()) {
      exchange.sendChunk(piece);
      exchange.endStream();
    } else {
      exchange.respond(Page.binary(contentType, piece));
    }
  }

  @Override
  public void refuse(String why) {
    exchange.respond(refusal.apply("Not executed because " + why));
  }

  @Override
  public void abort() {
    exchange.abort();
  }
}
