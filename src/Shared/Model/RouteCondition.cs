using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Routes;

namespace Orchestrator.Shared.Model;

/// <summary>A test that a request has to pass beside its route's host and path.</summary>
public sealed record RouteCondition
{
    public ConditionSubject Subject { get; init; }

    /// <summary>The name of the header or of the query's parameter.</summary>
    public string? Name { get; init; }

    /// <summary>
    /// One of the subject's values has to equal one of these. Without values and a pattern, the subject only has to exist.
    /// </summary>
    public IReadOnlyList<string> Values { get; init => field = value ?? []; } = [];

    /// <summary>A regular expression (<see cref="RoutePatterns"/>) in place of <see cref="Values"/>.</summary>
    public string? Pattern { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsNegated { get; init; }

    /// <summary>Whether a route's own keys can express the condition. The others come from Traefik's labels.</summary>
    internal bool HasKey => this is { Pattern: null, IsNegated: false }
        and ({ Subject: ConditionSubject.Method, Values.Count: > 0 } or { Subject: ConditionSubject.Header, Values.Count: 1 });

    private string SubjectName => Subject switch
    {
        ConditionSubject.Method => "method",
        ConditionSubject.Header => "header",
        ConditionSubject.Query => "query",
        ConditionSubject.Client => "client",
        _ => "path",
    };

    /// <summary>Equal for conditions that test the same, so it is part of a route's claim.</summary>
    public override string ToString() =>
        $"{(IsNegated ? "not " : "")}{SubjectName}"
        + (Name is null ? "" : $" {(Subject == ConditionSubject.Header ? Name.ToLowerInvariant() : Name)}")
        + (Pattern is not null ? $"~{Pattern}" : Values.Count > 0 ? $"={string.Join('|', Values.Order(StringComparer.Ordinal))}" : "");
}

/// <summary>The part of a request that a condition tests.</summary>
[JsonNames]
public enum ConditionSubject
{
    [JsonStringEnumMemberName("method")] Method,

    [JsonStringEnumMemberName("header")] Header,

    [JsonStringEnumMemberName("query")] Query,

    [JsonStringEnumMemberName("path")] Path,

    /// <summary>The values are ranges of addresses.</summary>
    [JsonStringEnumMemberName("client")] Client,
}
