using System.Text.Json.Serialization;
using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Model.Problems;

/// <summary>One thing that is wrong. Decisions read its code and its arguments, and never its texts.</summary>
public sealed record ClusterProblem
{
    /// <summary>Unique among the present problems, and the same for as long as the problem lasts: <c>KIND/ID/…</c>.</summary>
    public string Key { get => field ?? ""; init; } = "";

    /// <summary>A code of <see cref="ProblemTypes"/>. It is text, so that a client passes on the codes of later releases.</summary>
    public string Code { get => field ?? ""; init; } = "";

    /// <summary>One of the kinds of <see cref="ProblemSubject"/>.</summary>
    public string Kind { get => field ?? ""; init; } = "";

    /// <summary>The name of the node, volume or service, or the host of the route.</summary>
    public string Subject { get => field ?? ""; init; } = "";

    /// <summary>The id of the node or service, also of a route's service; the name of a volume.</summary>
    [JsonPropertyName("SubjectID")] public string SubjectId { get => field ?? ""; init; } = "";

    public string? Stack { get; init; }

    public ProblemSeverity Severity { get; init; }

    /// <summary>The values in its texts. Times are in RFC 3339. <c>error</c> is the text of a node or of another program.</summary>
    public IReadOnlyDictionary<string, string> Arguments { get; init => field = value ?? Empty.Map; } = Empty.Map;

    /// <summary>Its start if the cluster has recorded that, else the time at which this manager found it.</summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>The newest task of each slot that has the problem, for a bounded number of slots.</summary>
    public IReadOnlyList<TaskId> Tasks { get; init => field = value ?? []; } = [];

    /// <summary>It has happened, and no repair undoes it. It ends when it is acknowledged.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsPast { get; init; }

    /// <summary>Its <c>error</c> and <c>part</c> may repeat a value that roles hide (<see cref="Confidential"/>).</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsConfidential { get; init; }

    public DateTimeOffset? SilencedUntil { get; init; }

    /// <summary>Its stack is a preview, so it wakes nobody, whatever its severity.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsOfPreview { get; init; }

    /// <summary>The key of the problem that has caused this one. That one is listed and announced for both. Never stored.</summary>
    public string? CausedBy { get; init; }

    /// <summary>A line for each problem that this one has caused, up to a limit. Null instead of an empty list; never stored.</summary>
    public IReadOnlyList<string>? Effects { get; init; }

    /// <summary>The effect in a few words. This member and those below are filled in by <see cref="Rendered"/>, and never stored.</summary>
    public string? Summary { get; init; }

    /// <summary>The cause, in one sentence.</summary>
    public string? Message { get; init; }

    public string? Advice { get; init; }

    /// <summary>The one command that helps most, quoted for a shell.</summary>
    public string? Command { get; init; }

    /// <summary>The actions that a user interface offers: the safe ones first, and of those the most likely one.</summary>
    public IReadOnlyList<string> Remedies { get; init => field = value ?? []; } = [];

    /// <summary>Those of the <see cref="Remedies"/> that give data up. Null instead of an empty list.</summary>
    public IReadOnlyList<string>? DestructiveRemedies { get; init; }

    /// <summary>It is neither a notice, nor silenced, nor an effect.</summary>
    [JsonIgnore] public bool NeedsRepair => Severity != ProblemSeverity.Notice && SilencedUntil is null && CausedBy is null;

    [JsonIgnore] public bool NeedsPerson => NeedsRepair && !IsOfPreview;

    /// <summary>Its severity, or the reason why that does not count.</summary>
    [JsonIgnore] public string SeverityWord => this switch
    {
        { SilencedUntil: not null } => "silenced",
        { CausedBy: not null } => "effect",
        { IsOfPreview: true, NeedsRepair: true } => "preview",
        _ => Severity.ToWireName(),
    };

    [JsonIgnore] public ProblemType Type => ProblemTypes.Find(Code);

    /// <summary>
    /// A node is not heard, and the node that the argument <c>cpu</c> or <c>clock</c> names may be the reason. Nothing has to be given up
    /// then, so the problem offers nothing that does.
    /// </summary>
    [JsonIgnore] public bool MayBeSlow => Argument("cpu") is not null || Argument("clock") is not null;

    /// <summary>The cause and the advice in one line, for fields and messages that have only text.</summary>
    [JsonIgnore] public string Line => FillAdvice() is { } advice
        ? $"{Type.Fill(Type.Message, this)?.TrimEnd('.')}: {advice}"
        : Type.Fill(Type.Message, this) ?? "";

    /// <summary>The line that stands for it among the <see cref="Effects"/> of its cause.</summary>
    [JsonIgnore]
    public string EffectLine => (Type.Fill(Type.Advice, this), Type.FillCommand(this)) switch
    {
        _ when MayBeSlow => Type.Fill(Type.Effect, this) ?? "",
        ({ } advice, { } command) when Type.KeepsAdvice => $"{Type.Fill(Type.Effect, this)}: {advice} ({command})",
        ({ } advice, null) when Type.KeepsAdvice => $"{Type.Fill(Type.Effect, this)}: {advice}",
        _ => Type.Fill(Type.Effect, this) ?? "",
    };

    public string? Argument(string name) => Arguments.GetValueOrDefault(name);

    /// <summary>Takes the names of the nodes for <see cref="MayBeSlow"/>; null if no node has that condition.</summary>
    public ClusterProblem WithSlowCause(string? shortOfCpu, string? withWrongClock)
    {
        if (shortOfCpu is null && withWrongClock is null)
            return this;
        var arguments = Arguments.ToDictionary(StringComparer.Ordinal);
        if (shortOfCpu is not null)
            arguments["cpu"] = shortOfCpu;
        if (withWrongClock is not null)
            arguments["clock"] = withWrongClock;
        return this with { Arguments = arguments };
    }

    /// <summary>The texts follow from the members that are compared.</summary>
    public bool Equals(ClusterProblem? other) => other is not null && Key == other.Key && Code == other.Code && Subject == other.Subject
        && Severity == other.Severity && Since == other.Since && SilencedUntil == other.SilencedUntil && Tasks.SequenceEqual(other.Tasks)
        && CausedBy == other.CausedBy && (Effects ?? []).SequenceEqual(other.Effects ?? [], StringComparer.Ordinal)
        && Arguments.Count == other.Arguments.Count && Arguments.All(argument => other.Argument(argument.Key) == argument.Value);

    public override int GetHashCode() => HashCode.Combine(Key, Code);

    public ClusterProblem Rendered()
    {
        var remedies = Type.Fill(Type.Remedies, this)?.Split(' ', StringSplitOptions.RemoveEmptyEntries) ?? [];
        var destructive = MayBeSlow ? [] : Array.FindAll(remedies, ProblemType.IsDestructive);
        return this with
        {
            Summary = Type.Fill(Type.Summary, this), Message = Type.Fill(Type.Message, this), Advice = FillAdvice(),
            Command = Type.FillCommand(this),
            Remedies = [.. remedies.Where(remedy => !ProblemType.IsDestructive(remedy)), .. destructive],
            DestructiveRemedies = destructive.Length > 0 ? destructive : null,
        };
    }

    private string? FillAdvice() => Type.Fill(MayBeSlow ? ProblemTypes.SlowAdvice : Type.Advice, this);
}

[JsonNames]
public enum ProblemSeverity
{
    /// <summary>Users or data are affected now.</summary>
    [JsonStringEnumMemberName("critical")] Critical,

    /// <summary>They may be soon.</summary>
    [JsonStringEnumMemberName("warning")] Warning,

    /// <summary>A person has asked for this state, or it is expected to end by itself.</summary>
    [JsonStringEnumMemberName("notice")] Notice,
}

/// <summary>Response of <c>GET /orch/problems</c>.</summary>
public sealed record ProblemOverview
{
    /// <summary>Causes come before their effects: the cluster, nodes, volumes, services, routes.</summary>
    public IReadOnlyList<ClusterProblem> Problems { get; init => field = value ?? []; } = [];

    /// <summary>The number of notices and silenced problems that were left out.</summary>
    public int Omitted { get; init; }

    /// <summary>The reason why the responding node may not know all problems.</summary>
    public string? Incomplete { get; init; }
}

/// <summary>Request of <c>POST /orch/problems/ack</c> and <c>POST /orch/problems/silence</c>.</summary>
public sealed record ProblemRequest
{
    public string Code { get => field ?? ""; init; } = "";

    /// <summary>Empty for a silence of all subjects.</summary>
    public string Subject { get => field ?? ""; init; } = "";

    /// <summary>The length of a silence; zero ends it.</summary>
    [JsonAs(typeof(NanosecondsContract))] public TimeSpan For { get; init; }
}
