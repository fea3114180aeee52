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

    /// <summary>As <c>NAME=VALUE</c>. They are stored with the watch or not at all.</summary>
    public IReadOnlyList<string> Variables { get; init => field = value ?? []; } = [];

    /// <summary>The commit whose plan the user has seen. The request is refused if the branch has moved since.</summary>
    public string? Commit { get; init; }

    /// <summary>The codes of the questions to which the user has said yes. They count for that commit alone.</summary>
    public IReadOnlyList<string> Accepted { get; init => field = value ?? []; } = [];

    /// <summary>The deploy of that commit overrides the stack's protection.</summary>
    public bool IsForced { get; init; }

    /// <summary>The deploy of that commit removes the services, secrets and configs that its files lack.</summary>
    public bool Prunes { get; init; }

    /// <summary>Without the address and the values.</summary>
    public override string ToString() => "a watch";
}

/// <summary>Response of <c>POST /orch/watches/{name}/preview</c>: the deploy of the branch's newest commit.</summary>
public sealed record WatchPreview
{
    public string? Commit { get; init; }

    public StackOutline Outline { get => field ?? new(); init; } = new();

    /// <summary>Null if the deploy would be refused.</summary>
    public StackDryRun? DryRun { get; init; }

    /// <summary>The reasons of that refusal.</summary>
    public IReadOnlyList<Problem> Problems { get; init => field = value ?? []; } = [];
}
