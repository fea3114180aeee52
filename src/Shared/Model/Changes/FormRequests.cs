namespace Orchestrator.Shared.Model.Changes;

/// <summary>The body of the dashboard's calls for a pasted stack file.</summary>
public sealed record PastedStack
{
    public string Text { get => field ?? ""; init; } = "";

    /// <inheritdoc cref="StackSpec.Variables"/>
    public IReadOnlyList<string> Variables { get; init => field = value ?? []; } = [];

    /// <summary>Without the text and the values.</summary>
    public override string ToString() => "a pasted stack file";
}

/// <summary>The parts of a stack's files that a form asks about.</summary>
public sealed record StackOutline
{
    /// <summary>The keys of the services, those with ports first.</summary>
    public IReadOnlyList<string> Services { get; init => field = value ?? []; } = [];

    /// <summary>The variables that have no stored value and no default.</summary>
    public IReadOnlyList<string> Unset { get; init => field = value ?? []; } = [];

    /// <summary>The stored variables that the files read.</summary>
    public IReadOnlyList<string> Stored { get; init => field = value ?? []; } = [];
}

/// <summary>Body of <c>PUT /orch/watches/{name}</c>, and of its preview.</summary>
public sealed record WatchRequest
{
    /// <inheritdoc cref="BuildWatch.Source"/>
    public string Source { get => field ?? ""; init; } = "";

    /// <inheritdoc cref="BuildWatch.Tag"/>
    public string Tag { get => field ?? ""; init; } = "";

    /// <inheritdoc cref="BuildWatch.Stack"/>
    public string File { get => field ?? ""; init; } = "";

    /// <inheritdoc cref="BuildWatch.Push"/>
    public bool Push { get; init; }

    /// <inheritdoc cref="StackSpec.Variables"/>
    public IReadOnlyList<string> Variables { get; init => field = value ?? []; } = [];

    /// <summary>The commit whose plan the user has seen. The request deploys it first, unless the branch has moved since.</summary>
    public string? Commit { get; init; }

    /// <summary>The <see cref="ChangePlan.Stamp"/> of that plan.</summary>
    public string? Stamp { get; init; }

    /// <summary>The keys or codes of the questions to which the user has said yes. They count for that commit alone.</summary>
    public IReadOnlyList<string> Accepted { get; init => field = value ?? []; } = [];

    /// <summary>The deploy of that commit overrides the stack's protection.</summary>
    public bool IsForced { get; init; }

    /// <summary>The deploy of that commit removes the services, secrets and configs that its files lack.</summary>
    public bool Prunes { get; init; }

    /// <summary>Without the address and the values.</summary>
    public override string ToString() => "a watch";
}

/// <summary>Response of <c>PUT /orch/watches/{name}</c> and of its preview: the deploy of the branch's newest commit.</summary>
public sealed record WatchReply
{
    public string? Commit { get; init; }

    public StackOutline Outline { get => field ?? new(); init; } = new();

    /// <summary>Only for a preview whose deploy would not be refused.</summary>
    public StackDryRun? DryRun { get; init; }

    /// <summary>Only for a deploy.</summary>
    public IReadOnlyList<string> Warnings { get; init => field = value ?? []; } = [];

    /// <summary>The reasons why the deploy is refused.</summary>
    public IReadOnlyList<Problem> Problems { get; init => field = value ?? []; } = [];
}
