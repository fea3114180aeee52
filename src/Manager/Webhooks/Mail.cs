using System.Text;
using Orchestrator.Shared.Model.Alerts;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Webhooks;

/// <summary>The cause of a failure, which decides on the next attempt.</summary>
internal enum MailFault
{
    /// <summary>The server, the way to it, or the URL. No other mail would arrive either.</summary>
    Receiver,

    /// <summary>The server refuses the user or the password, and may ban a client that repeats them.</summary>
    Login,

    /// <summary>The server refuses this mail for good, and may take the next one.</summary>
    Message,
}

/// <summary>A mail server has not taken a mail. The message completes the word "because".</summary>
internal sealed class MailException(string message, MailFault fault = MailFault.Receiver) : Exception(message)
{
    internal MailFault Fault { get; } = fault;
}

/// <summary>A notification as a mail in plain text.</summary>
/// <param name="Id">Its Message-ID, the same in every attempt.</param>
internal sealed record Mail(MailUrl Url, string Id, DateTimeOffset Date, string Subject, string Body)
{
    private const int MaxBodyBytes = 64 << 10, MaxReplyLength = 200;

    internal string? Password { get; init; }

    /// <param name="secret">The content of the URL's secret. Its last line break is not part of the password.</param>
    internal static Mail Create(WebhookReceiver receiver, WebhookMessage message, byte[]? secret)
    {
        var (url, title) = (receiver.Mail!, OneLine(WebhookText.Title(message)));

        // A reader's program would decode "=?…?=" in a header (RFC 2047). With the zero-width space, the word itself gets encoded.
        return new(
            url, $"{message.Id}.{receiver.Id}@{url.From.Split('@')[1]}", message.Content.At,
            title.Replace("=?", "=\u200b?", StringComparison.Ordinal), $"{title}\n\n{WebhookText.Body(message, OneLine, MaxBodyBytes)}\n")
        {
            Password = secret is null ? null : Encoding.UTF8.GetString(secret).TrimEnd('\r', '\n'),
        };
    }

    /// <summary>Makes a server's reply fit for a node's condition, which viewers read.</summary>
    internal string Redact(string text)
    {
        if (Password is { Length: > 0 } password)
        {
            string[] forms = [Base64($"\0{Url.User}\0{password}"), Base64(password), password];
            text = forms.Aggregate(text, (rest, form) => rest.Replace(form, "(hidden)", StringComparison.Ordinal));
        }

        return ControlCharacters.Escape(OneLine(text.Length > MaxReplyLength ? $"{text[..MaxReplyLength]}…" : text));
    }

    public override string ToString() => Id;

    private static string Base64(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));

    private static string OneLine(string text) => string.Concat(text.Select(c => char.IsControl(c) ? ' ' : c));
}
