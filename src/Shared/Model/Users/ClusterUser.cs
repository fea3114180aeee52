using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Oidc;
using Orchestrator.Shared.Model.Quotas;

namespace Orchestrator.Shared.Model.Users;

/// <summary>An identity with which a person or a job uses the cluster. Not in the Engine API.</summary>
public sealed record ClusterUser
{
    /// <summary>Begins a user's name in the audit trail and in histories, which also name users of a host and certificates.</summary>
    public const string CallerPrefix = "user:";

    [JsonPropertyName("ID")] public required string Id { get; init; }
    public ObjectVersion Version { get => field ?? new(0); init; } = new(0);
    public DateTimeOffset CreatedAt { get; init; }
    public DateTimeOffset UpdatedAt { get; init; }
    public required UserSpec Spec { get; init; }

    /// <summary>Filled in for API responses. Null: the user has made no call since the managers began to record that.</summary>
    public UserUse? LastUse { get; init; }

    /// <summary>Filled in for API responses. Null: the user has no quota.</summary>
    public QuotaUse? QuotaUse { get; init; }

    /// <summary>The caller's login through the provider; null for a lasting token.</summary>
    [JsonIgnore] public UserSession? Session { get; init; }

    /// <summary>The members of a group share a user, so their name also has the person: <c>user:dev/bob@shop.example</c>.</summary>
    [JsonIgnore]
    public string CallerName =>
        Session is { Person: var person } && person != Spec.Oidc ? $"{CallerPrefix}{Spec.Name}/{person}" : CallerPrefix + Spec.Name;

    /// <summary>The time from which the caller is refused; null: never.</summary>
    [JsonIgnore] public DateTimeOffset? ValidUntil => new[] { Spec.ExpiresAt, Session?.Until }.Min();

    /// <summary>The user's name in a <see cref="CallerName"/>; null for a client that is no user.</summary>
    public static string? FindName(string? client) =>
        client?.StartsWith(CallerPrefix, StringComparison.Ordinal) == true ? client[CallerPrefix.Length..].Split('/')[0] : null;
}

/// <summary>A user's latest call, exact to a minute.</summary>
/// <param name="Address">The client's IP address, or <c>local</c> for a unix socket.</param>
public sealed record UserUse([property: JsonPropertyName("UserID")] string UserId, DateTimeOffset At, string Address);

/// <summary>A user's name and rights.</summary>
public sealed record UserSpec
{
    public string Name { get => field ?? ""; init; } = "";
    public UserRole Role { get; init; }

    /// <summary>The stacks of a deployer, each a name or a <see cref="StackPattern"/>. They need not exist yet.</summary>
    public IReadOnlyList<string> Stacks { get; init => field = value ?? []; } = [];

    /// <summary>The exceptions that an admin has made for a deployer: see <see cref="UserGrants"/>.</summary>
    public IReadOnlyList<string> Grants { get; init => field = value ?? []; } = [];

    /// <summary>The placement constraints of all tasks and builds of a deployer. Absent in an update: unchanged.</summary>
    public IReadOnlyList<string>? Constraints { get; init; }

    /// <summary>The limits of a deployer's stacks and previews together. Absent in an update: unchanged. Empty: none.</summary>
    public QuotaAmounts? Quota { get; init; }

    /// <summary>From this time on, the user's credentials are refused. Null: never.</summary>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>The verified address of the person who logs in as this user. Absent in an update: unchanged. Empty: none.</summary>
    public string? Oidc { get; init; }

    /// <summary>The provider's group whose members log in as this user. Absent in an update: unchanged. Empty: none.</summary>
    public string? OidcGroup { get; init; }

    /// <summary>Such a user has only sessions. A lasting token would bypass the provider's second factor.</summary>
    [JsonIgnore] public bool UsesOidc => Oidc is not null || OidcGroup is not null;

    /// <summary>Apply stores the refusals of an entry of release 0.11.0, so they need the words of that release.</summary>
    [JsonIgnore] public bool GetsReleasedTexts { get; init; }

    /// <summary>Whether a stack that matches a pattern is the user's. Only the cluster's state can say that; null: none is.</summary>
    [JsonIgnore] public Func<string, bool>? Covers { get; init; }

    [JsonIgnore] public bool HasPatterns => Stacks.Any(StackPattern.IsPattern);

    /// <summary>Whether the labels put their object into one of the user's stacks.</summary>
    public bool Owns(IReadOnlyDictionary<string, string> labels) =>
        labels.GetValueOrDefault(StackSpec.NamespaceLabel) is { } stack && HasStack(stack);

    /// <summary>The one test of a deployer's right to a stack.</summary>
    public bool HasStack(string name) => (Stacks.Contains(name, StringComparer.Ordinal) && !StackPattern.IsPattern(name))
        || (Covers is not null && MatchesPattern(name) && Covers(name));

    public bool MatchesPattern(string stack) => Stacks.Any(entry => StackPattern.Matches(entry, stack));

    /// <summary>A stack for an example in a message. A pattern is no name, so a placeholder stands for it.</summary>
    public string ChooseExampleStack() => Stacks.FirstOrDefault(entry => !StackPattern.IsPattern(entry), "STACK");

    /// <summary>The refusal of a user whose time has passed.</summary>
    public string ExplainExpired() =>
        $"user {Name} expired at {ExpiresAt?.UtcDateTime:u}. An admin can extend it: orch user update {Name} --expires 90d";

    /// <summary>The refusal of an ordinary stack under a name that the user has only through a pattern.</summary>
    public string ExplainExpiry(string stack) => $"user {Name} may create stack {stack} only as a preview, which expires: add --expire 7d";

    /// <summary>The end of a refusal for a stack whose name begins like a pattern; empty for any other.</summary>
    public string ExplainPattern(string stack)
    {
        var patterns = Stacks.Where(StackPattern.IsPattern).Where(entry => stack.StartsWith(entry[..^1], StringComparison.Ordinal));
        if (patterns.FirstOrDefault() is not { } pattern)
            return "";
        return MatchesPattern(stack)
            ? $": {pattern} covers only previews and unused names, and {stack} is an ordinary stack, or has data, images or settings "
                + "of others. Choose another name"
            : $": the * of {pattern} stands only for letters, digits, '.' and '-'";
    }
}

/// <summary>The roles of users. A spec without one has the weakest.</summary>
[JsonNames]
public enum UserRole
{
    [JsonStringEnumMemberName("viewer")] Viewer,
    [JsonStringEnumMemberName("deployer")] Deployer,
    [JsonStringEnumMemberName("admin")] Admin,
}

/// <summary>Body of <c>POST /orch/users/create</c> and, without a spec, of <c>POST /orch/users/{name}/rotate</c>.</summary>
public sealed record UserRequest
{
    public UserSpec? Spec { get; init; }

    /// <summary>Names or addresses at which the user reaches the managers; empty: the managers' own addresses.</summary>
    public IReadOnlyList<string> Hosts { get; init => field = value ?? []; } = [];
}

/// <summary>The credentials of a user. The cluster keeps only their hashes, so they are shown once.</summary>
public sealed record UserCredentials
{
    /// <summary>The text of a <see cref="UserToken"/>.</summary>
    public required string Token { get; init; }

    /// <summary>The CA of the managers' certificates at the users' port, as PEM.</summary>
    public required string Authority { get; init; }

    /// <summary>For clients that cannot send a token, as PEM.</summary>
    public required string Certificate { get; init; }

    public required string Key { get; init; }

    /// <summary>Without the secrets.</summary>
    public override string ToString() => "credentials of a user";
}
