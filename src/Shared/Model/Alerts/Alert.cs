using System.Text.Json.Serialization;

namespace Orchestrator.Shared.Model.Alerts;

/// <summary>A problem that needs a person, as it was announced to the receivers.</summary>
public sealed record Alert
{
    /// <summary>The same for as long as the problem lasts: <c>KIND/SUBJECT</c>, and <c>/ASPECT</c> if a subject can have several.</summary>
    public string Key { get => field ?? ""; init; } = "";

    /// <summary>The name of the node, service, volume or host.</summary>
    public string Name { get => field ?? ""; init; } = "";

    /// <summary>Users or data are affected now.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsCritical { get; init; }

    /// <summary>One line, such as <c>service shop_web is down</c>.</summary>
    public string Summary { get => field ?? ""; init; } = "";

    /// <summary>The cause, as the cluster reported it when the alert fired.</summary>
    public string Reason { get => field ?? ""; init; } = "";

    /// <summary>That of its problem, like the three members below. Null if a released version has stored the alert.</summary>
    public string? Code { get; init; }

    public string? Advice { get; init; }

    public string? Command { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsConfidential { get; init; }

    /// <summary>It announces a past event. It is only in one notification: it does not fire, and is not resolved.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsEvent { get; init; }

    /// <summary>An event that is no problem, such as a newer image.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsNotice { get; init; }

    public DateTimeOffset Since { get; init; }

    /// <summary>Set in notifications about its end.</summary>
    public DateTimeOffset? Until { get; init; }

    [JsonIgnore] public string Kind => Key.Split('/')[0];

    [JsonIgnore]
    public string Severity => this switch { { IsCritical: true } => "critical", { IsNotice: true } => "notice", _ => "warning" };
}

/// <summary>Response of <c>GET /orch/alerts</c>.</summary>
public sealed record AlertOverview
{
    /// <summary>The alerts that fire. Without receivers the cluster keeps none.</summary>
    public IReadOnlyList<Alert> Alerts { get; init => field = value ?? []; } = [];

    public IReadOnlyList<ReceiverStatus> Receivers { get; init => field = value ?? []; } = [];
}

/// <summary>The state of the deliveries to one receiver, or the result of a test.</summary>
public sealed record ReceiverStatus
{
    public string Host { get => field ?? ""; init; } = "";

    public WebhookFormat Format { get; init; }

    /// <summary>The number of notifications that it has not taken yet.</summary>
    public int Pending { get; init; }

    /// <summary>The recipient of its mails. Null for a webhook.</summary>
    public string? MailTo { get; init; }

    /// <summary>The reply with which a mail server has taken a test message.</summary>
    public string? Reply { get; init; }

    public string? Error { get; init; }
}
