namespace Orchestrator.Manager.Routes.State.Certificates;

/// <summary>The cluster's account at one ACME authority. It holds a key, so it is not watched.</summary>
internal sealed record AcmeAccount
{
    public required string Directory { get; init; }

    /// <summary>The log index of the last write; zero for an account that is not stored yet.</summary>
    public ulong Revision { get; init; }

    /// <summary>PEM. It is stored before the registration, which any leader can therefore repeat without making a second account.</summary>
    public required string Key { get; init; }

    /// <summary>Null: not registered.</summary>
    public string? Url { get; init; }

    /// <summary>The contact that the authority has.</summary>
    public string? Email { get; init; }

    /// <summary>Set while the authority is away or refuses the account. Only the registration is tried then, for all names.</summary>
    public AttemptFailure? Failure { get; init; }

    /// <summary>The budget of orders for new names is full again at this time.</summary>
    public DateTimeOffset? BudgetFullAt { get; init; }

    /// <summary>Without its key.</summary>
    public override string ToString() => $"account at {Directory}";
}
