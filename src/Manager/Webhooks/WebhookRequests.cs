using System.Buffers;
using System.Text;
using System.Text.Json;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Alerts;

namespace Orchestrator.Manager.Webhooks;

/// <summary>Builds the request for each format. Names and errors are users' text: they mention nobody and are not read as markup.</summary>
internal static class WebhookRequests
{
    /// <summary>The limits of the services, in bytes. Discord counts characters, and ntfy makes an attachment of a longer text.</summary>
    private const int SlackLimit = 3500, DiscordLimit = 2000, NtfyLimit = 4000;

    /// <summary>Discord's flag SUPPRESS_EMBEDS: it fetches no URL that the text contains.</summary>
    private const int SuppressEmbeds = 4;

    private const string Markdown = @"\*_~`|<>[]#@";
    private const string ZeroWidthSpace = "\u200b";

    /// <param name="message">Null for a heartbeat, which has no body.</param>
    internal static HttpRequestMessage Build(WebhookReceiver receiver, WebhookMessage? message)
    {
        var url = new Uri(receiver.Url);
        var request = new HttpRequestMessage(HttpMethod.Post, new UriBuilder(url) { UserName = "", Password = "" }.Uri)
        {
            Content = receiver.Format switch
            {
                _ when message is null => null,
                WebhookFormat.Slack => Json(json => WriteSlack(json, message)),
                WebhookFormat.Discord => Json(json => WriteDiscord(json, message)),
                WebhookFormat.Ntfy => new StringContent(WebhookText.Body(message, line => line, NtfyLimit)),
                _ => Json(json => WritePlain(json, message)),
            },
        };
        request.Headers.UserAgent.Add(new("orch", Release.Version));
        if (url.UserInfo is { Length: > 0 } login)
        {
            var pair = Uri.UnescapeDataString(login.Contains(':', StringComparison.Ordinal) ? login : $"{login}:");
            request.Headers.Authorization = new("Basic", Base64(pair));
        }

        if (message is null)
            return request;
        request.Headers.Add("Idempotency-Key", message.Id);
        if (receiver.Format == WebhookFormat.Ntfy)
        {
            // RFC 2047, which ntfy decodes. Every title is encoded, so that none is decoded by accident.
            request.Headers.Add("X-Title", $"=?UTF-8?B?{Base64(WebhookText.Title(message))}?=");
            request.Headers.Add("X-Priority", message.Content.Firing.Any(alert => alert.IsCritical) ? "high" : "default");
            request.Headers.Add("X-Tags", message.Content.Firing.Count > 0 ? "warning" : "white_check_mark");
        }

        return request;
    }

    private static string Base64(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));

    private static ByteArrayContent Json(Action<Utf8JsonWriter> writeMembers)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer))
        {
            json.WriteStartObject();
            writeMembers(json);
            json.WriteEndObject();
        }

        return new(buffer.WrittenSpan.ToArray()) { Headers = { ContentType = new("application/json") } };
    }

    private static string Text(WebhookMessage message, Func<string, string> escape, int limit)
    {
        var title = escape(WebhookText.Title(message));
        return $"{title}\n{WebhookText.Body(message, escape, limit - Encoding.UTF8.GetByteCount(title) - 1)}";
    }

    private static void WriteSlack(Utf8JsonWriter json, WebhookMessage message)
    {
        json.WriteString("text", Text(message, EscapeSlack, SlackLimit));
        json.WriteBoolean("mrkdwn", false);
        json.WriteBoolean("unfurl_links", false);
        json.WriteBoolean("unfurl_media", false);
    }

    /// <summary>Mattermost and Rocket.Chat take this format too. They read mentions and Markdown's links whatever the flags say.</summary>
    private static string EscapeSlack(string line) => new StringBuilder(line).Replace("&", "&amp;").Replace("<", "&lt;")
        .Replace(">", "&gt;").Replace("@", $"@{ZeroWidthSpace}").Replace("](", $"]{ZeroWidthSpace}(").ToString();

    private static void WriteDiscord(Utf8JsonWriter json, WebhookMessage message)
    {
        json.WriteString("content", Text(message, EscapeDiscord, DiscordLimit));
        json.WriteNumber("flags", SuppressEmbeds);
        json.WriteStartObject("allowed_mentions");
        json.WriteStartArray("parse");
        json.WriteEndArray();
        json.WriteEndObject();
    }

    private static string EscapeDiscord(string line) =>
        string.Concat(line.Select((c, at) => Markdown.Contains(c, StringComparison.Ordinal) || (c, at) is ('-', 0) ? $"\\{c}" : $"{c}"));

    private static void WritePlain(Utf8JsonWriter json, WebhookMessage message)
    {
        var content = message.Content;
        json.WriteString("id", message.Id);
        json.WriteString("time", content.At.UtcDateTime);
        json.WriteString("cluster", message.ClusterName);
        json.WriteString("clusterId", message.ClusterId);
        json.WriteString("title", WebhookText.Title(message));
        json.WriteBoolean("test", message.IsTest);
        json.WriteStartArray("alerts");
        foreach (var alert in content.Firing.Concat(content.Resolved))
            WriteAlert(json, alert);
        json.WriteEndArray();
        json.WriteNumber("omitted", content.MoreFiring + content.MoreResolved);
    }

    private static void WriteAlert(Utf8JsonWriter json, Alert alert)
    {
        json.WriteStartObject();
        json.WriteString("key", alert.Key);
        json.WriteString("status", alert.IsEvent ? "event" : alert.Until is null ? "firing" : "resolved");
        json.WriteString("severity", alert.Severity);
        json.WriteString("kind", alert.Kind);
        json.WriteString("name", alert.Name);
        json.WriteString("summary", alert.Summary);
        json.WriteString("reason", alert.Reason);
        json.WriteString("code", alert.Code);
        json.WriteString("advice", alert.Advice);
        json.WriteString("command", alert.Command);
        json.WriteString("since", alert.Since.UtcDateTime);
        if (alert.Until is { } end)
            json.WriteString("until", end.UtcDateTime);
        json.WriteEndObject();
    }
}
