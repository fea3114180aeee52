using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Model.Alerts;

/// <summary>The webhooks and mail servers that receive the cluster's alerts.</summary>
public sealed record NotificationConfig
{
    public const int MaxReceivers = 10;

    public IReadOnlyList<WebhookReceiver> Receivers { get; init => field = value ?? []; } = [];

    /// <summary>The time for which a problem lasts before its alert fires, and is absent before the alert is resolved.</summary>
    [JsonAs(typeof(NanosecondsContract))]
    public TimeSpan After { get => field == TimeSpan.Zero ? TimeSpan.FromSeconds(30) : field; init; }

    /// <summary>The cluster's name in notifications; null: <c>orch</c>.</summary>
    public string? ClusterName { get; init; }

    /// <summary>
    /// A monitor outside of the cluster that expects a call each minute. In an update, null keeps it, and an empty URL removes it.
    /// </summary>
    public WebhookReceiver? Heartbeat { get; init; }

    /// <summary>The receivers, and then the heartbeat's monitor.</summary>
    public IEnumerable<WebhookReceiver> ListWebhooks() => Heartbeat is { Url.Length: > 0 } monitor ? Receivers.Append(monitor) : Receivers;
}

/// <summary>A webhook or a mail server. Its URL is a credential: only <see cref="Host"/> may be shown or logged.</summary>
public sealed record WebhookReceiver
{
    public string Url { get => field ?? ""; init; } = "";

    /// <summary>It has no value for mail, because released clients could not read the cluster's settings with another one.</summary>
    public WebhookFormat Format { get; init; }

    /// <summary>Null for a webhook.</summary>
    [JsonIgnore] public MailUrl? Mail => MailUrl.Find(Url);

    /// <summary>Stands for the receiver in the state and in conditions.</summary>
    [JsonIgnore] public string Id => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Url)), 0, 6);

    [JsonIgnore] public string Host => Mail?.Server ?? (Uri.TryCreate(Url, UriKind.Absolute, out var url) ? url.Authority : "");

    public override string ToString() => Host;
}

/// <summary>The form of a webhook's request.</summary>
[JsonNames]
public enum WebhookFormat
{
    [JsonStringEnumMemberName("json")] Json,
    [JsonStringEnumMemberName("slack")] Slack,
    [JsonStringEnumMemberName("discord")] Discord,
    [JsonStringEnumMemberName("ntfy")] Ntfy,
}
