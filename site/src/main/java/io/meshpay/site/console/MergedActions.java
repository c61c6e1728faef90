package io.meshpay.site.console;

import io.meshpay.command.Output;
import io.meshpay.site.api.ApiRefusal;
import io.meshpay.site.api.JsonFields;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The operation {@code actions}: one page of the gateway's and the node's action logs, merged,
 * newest first. The cursor is a position in each log rather than a time, so a clock that was set
 * back can misplace an entry but never hide it.
 */
final class MergedActions implements ConsoleOperation {
  static final int PAGE_ENTRIES_MAX = 50;

  /** The id of the gateway's last listed action, if any, and the number of unlisted local ones. */
  private static final Pattern CURSOR = Pattern.compile("(?:(\\d{0,18})/(\\d{1,9}))?");

  private final ConsoleOperation gatewayActions;

  MergedActions(ConsoleOperation gatewayActions) {
    this.gatewayActions = gatewayActions;
  }

  @Override
  public ObjectNode call(ConsoleRequest request) throws Exception {
    Matcher cursor = cursor(request.body());
    List<NodeActionLog.Entry> local = request.log().read();
    boolean isFirstPage = cursor.group().isEmpty();
    String remoteBefore = isFirstPage ? "" : cursor.group(1);
    int unlisted =
        isFirstPage ? local.size() : Math.min(local.size(), Integer.parseInt(cursor.group(2)));

    ObjectNode page = Output.object().put("complete", true);
    Deque<JsonNode> remote = new ArrayDeque<>();
    try {
      readGateway(request, remoteBefore).forEach(remote::add);
    } catch (IOException _) {
      page.put("complete", false);
    }

    ArrayNode actions = page.putArray("actions");
    while (unlisted > 0 || !remote.isEmpty()) {
      if (actions.size() == PAGE_ENTRIES_MAX) {
        return page.put("next", remoteBefore + "/" + unlisted);
      }
      if (unlisted == 0
          || (!remote.isEmpty()
              && remote.getFirst().path("atMillis").asLong()
                  > local.get(unlisted - 1).atMillis())) {
        remoteBefore = remote.getFirst().path("id").asString();
        actions.add(fromGateway(remote.removeFirst()));
      } else {
        unlisted--;
        actions.add(fromNode(local.get(unlisted)));
      }
    }
    return page;
  }

  private static Matcher cursor(String body) throws ApiRefusal {
    try {
      Matcher cursor = CURSOR.matcher(JsonFields.parse(body, "before").text("before"));
      if (cursor.matches()) {
        return cursor;
      }
    } catch (IllegalArgumentException e) {
      throw ApiRefusal.invalid(e.getMessage());
    }
    throw ApiRefusal.invalid("before must be empty, or the next of an earlier response");
  }

  /** Reads one entry more than fits, which tells whether there is another page. */
  private JsonNode readGateway(ConsoleRequest request, String before) throws Exception {
    ObjectNode body = Output.object().put("limit", PAGE_ENTRIES_MAX + 1);
    if (!before.isEmpty()) {
      body.put("before", Long.parseLong(before));
    }
    return gatewayActions
        .call(
            new ConsoleRequest(
                request.operation(), request.organiser(), body.toString(), request.log()))
        .path("actions");
  }

  private static ObjectNode fromGateway(JsonNode action) {
    return Output.object()
        .put("atMillis", action.path("atMillis").asLong())
        .put("caller", action.path("caller").asString())
        .put("action", action.path("action").asString())
        .put("subject", action.path("subject").asString())
        .put("units", action.path("units").asString("0"))
        .put("details", action.path("details").asString());
  }

  private static ObjectNode fromNode(NodeActionLog.Entry entry) {
    return Output.object()
        .put("atMillis", entry.atMillis())
        .put("caller", entry.caller())
        .put("action", entry.action())
        .put("subject", entry.subject())
        .put("units", entry.units().isEmpty() ? "0" : entry.units())
        .put("details", entry.details());
  }
}
