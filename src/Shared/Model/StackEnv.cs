using Orchestrator.Shared.Model.Changes;

namespace Orchestrator.Shared.Model;

/// <summary>The variables that the cluster keeps for a stack's file; the response of <c>GET /orch/stacks/{name}/env</c>.</summary>
public sealed record StackEnv
{
    public const int MaxVariables = 1000;

    /// <summary>The limit for all names and values of a stack.</summary>
    public const int MaxCharacters = 256 << 10;

    public string Stack { get => field ?? ""; init; } = "";

    /// <summary>As <c>NAME=VALUE</c>, by name. The member has this name so that viewers do not get the values.</summary>
    public IReadOnlyList<string> Env { get; init => field = value ?? []; } = [];

    /// <summary>
    /// The deployers that have last set or removed variables, by the variable's name. Null instead of an empty map. A response leaves out
    /// the caller.
    /// </summary>
    public IReadOnlyDictionary<string, string>? Authors { get; init; }

    /// <summary>Never in a response. True: no stack has run with these variables, so a new preview may take them.</summary>
    public bool? IsUnused { get; init; }

    /// <summary>Only in a response: the inputs of the stack's present version. Null unless the cluster records inputs.</summary>
    public StackInputs? Inputs { get; init; }

    /// <summary>Only in a response. Null unless the stack is a preview that is deployed.</summary>
    public TimeSpan? ExpireAfter { get; init; }

    /// <summary>Only in a response: the time at which a preview is removed, unless it is deployed again.</summary>
    public DateTimeOffset? ExpiresAt { get; init; }
}

/// <summary>Body of <c>POST /orch/stacks/{name}/env</c>. Variables that it does not name stay as they are.</summary>
public sealed record StackEnvChange
{
    /// <summary>As <c>NAME=VALUE</c>.</summary>
    public IReadOnlyList<string> Set { get; init => field = value ?? []; } = [];

    public IReadOnlyList<string> Remove { get; init => field = value ?? []; } = [];

    /// <summary>No problem repeats a value, or a text that may be one.</summary>
    public IEnumerable<Problem> Check(string stack)
    {
        if (stack.Length > ServiceSpec.MaxNameLength || stack is not [var first, ..] || !char.IsAsciiLetterOrDigit(first)
            || !stack.All(c => char.IsAsciiLetterOrDigit(c) || c is '_' or '-' or '.'))
        {
            yield return new("", $"invalid stack name: '{stack}': use up to {ServiceSpec.MaxNameLength} letters, digits, '.', "
                + "'_' and '-', beginning with a letter or digit");
        }

        if (Set.Count + Remove.Count == 0)
            yield return new("Set", "name at least one variable");
        for (var at = 0; at < Set.Count; at++)
        {
            if (Set[at].Split('=', 2) is not [var name, var value])
                yield return new($"Set[{at}]", "write NAME=VALUE");
            else if (name is "" or [>= '0' and <= '9', ..] || !name.All(c => char.IsAsciiLetterOrDigit(c) || c == '_'))
                yield return new($"Set[{at}]", $"'{name}' is not a variable's name: use letters, digits and '_', and no digit at first");
            else if (value.Contains('\0', StringComparison.Ordinal))
                yield return new($"Set[{at}]", $"the value of {name} has a NUL character");
        }
    }
}
